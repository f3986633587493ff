package io.balsa.launch;

import io.balsa.node.CorruptStoreException;
import io.balsa.node.StorageException;
import io.balsa.server.Server;
import io.balsa.server.config.ServerConfig;
import io.balsa.storage.Store;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a server and returns its exit code. Where the store is found to be damaged, at the start or later, it is set
 * aside, and the server begins anew in this process, on an empty store that its peers fill.
 */
final class ServerRunner {
    private static final Logger LOG = LoggerFactory.getLogger(ServerRunner.class);
    static final int EXIT_ENDED = 0;
    static final int EXIT_COULD_NOT_START = 4;

    private final ServerConfig config;
    private int storesSetAside;
    private volatile @Nullable Server serving;

    ServerRunner(ServerConfig config) {
        this.config = config;
    }

    /** Serves until {@link #stop}, or until it cannot; returns the process's exit code. */
    int untilEnd() throws InterruptedException {
        boolean hasServed = false;
        while (true) {
            CorruptStoreException damage;
            try {
                Server server = Server.start(config, storesSetAside);
                serving = server;
                hasServed = true;
                damage = server.awaitEnd();
                if (damage == null) {
                    return EXIT_ENDED;
                }
                server.abandon();
            } catch (CorruptStoreException found) {
                damage = found;
            } catch (IOException | StorageException failure) {
                return cannot(hasServed, failure.getMessage());
            }
            try {
                setAside(damage);
            } catch (StorageException refused) {
                return cannot(hasServed, refused.getMessage());
            }
        }
    }

    private int cannot(boolean hasServed, @Nullable String why) {
        if (hasServed) {
            LOG.error("{} halted: {}", config.id(), why);
            return Server.EXIT_HALTED;
        }
        LOG.error("{} cannot start: {}", config.id(), why);
        return EXIT_COULD_NOT_START;
    }

    private void setAside(CorruptStoreException damage) {
        LOG.error("{} has a corrupt store: {}", config.id(), damage.getMessage(), damage);
        Store.SetAsides setAsides = Store.setAside(
                config.dataDirectory(),
                config.cluster().id(),
                config.id(),
                String.valueOf(damage.getMessage()),
                Instant.now());
        storesSetAside++;
        LOG.error(
                "{} quarantined its corrupt store in {}; resyncing from peers. Quarantined stores use"
                        + " {} MiB; delete them when they are no longer needed",
                config.id(),
                setAsides.directory(),
                setAsides.bytes() >> 20);
    }

    /** Ends it in good order. Any thread. */
    void stop() {
        Server server = serving;
        if (server != null) {
            server.close();
        }
    }
}
