package io.balsa.server;

import io.balsa.node.CorruptStoreException;
import io.balsa.node.StorageException;
import io.balsa.server.config.ServerConfig;
import io.balsa.storage.Store;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a server until it is stopped or fails. A store that is found to be corrupt, at the start or later, is
 * quarantined, and the server restarts in this process, on an empty store that its peers fill. One thread calls
 * {@link #start} and {@link #awaitEnd}; any thread may call the other methods.
 */
public final class ServerRunner {
    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.launch.ServerRunner");
    public static final int EXIT_OK = 0;
    public static final int EXIT_COULD_NOT_START = 4;
    /** EX_SOFTWARE in sysexits.h: an internal software error. */
    public static final int EXIT_HALTED = 70;

    private final Host host;
    private ServerConfig config;
    private int quarantineCount;
    private volatile @Nullable Server serving;
    private volatile boolean stopped;

    public ServerRunner(ServerConfig config, Host host) {
        this.config = config;
        this.host = host;
    }

    /** Runs the server until {@link #stop} or a fatal error, and returns the exit code for the process. */
    public int runUntilStopped() throws InterruptedException {
        try {
            start();
        } catch (IOException | StorageException failure) {
            LOG.error("{} cannot start: {}", config.id(), failure.getMessage());
            return EXIT_COULD_NOT_START;
        }
        return awaitEnd() == null ? EXIT_OK : EXIT_HALTED;
    }

    /**
     * Starts the server. If the store is corrupt and can be quarantined (moved aside), retries with an empty one. Other
     * failures of {@link Server#start} are rethrown.
     */
    public void start() throws IOException, InterruptedException {
        while (true) {
            try {
                Server server = Server.start(config, host, quarantineCount);
                // Keep the port for a restart after a quarantine, even if the operating system chose it.
                config = config.withHttpPort(server.httpPort());
                serving = server;
                if (stopped) {
                    server.close();
                }
                return;
            } catch (CorruptStoreException corruption) {
                quarantine(corruption);
            }
        }
    }

    /** Blocks until the server has closed. Returns null after {@link #stop}, or else the fatal error. */
    public @Nullable Throwable awaitEnd() throws InterruptedException {
        while (true) {
            Server server = server();
            Throwable failure = server.awaitEnd();
            server.abandon();
            if (!(failure instanceof CorruptStoreException corruption)) {
                return failure;
            }
            try {
                quarantine(corruption);
                if (stopped) {
                    return null;
                }
                start();
            } catch (IOException | StorageException fatal) {
                LOG.error("{} halted: {}", config.id(), fatal.getMessage());
                return fatal;
            }
        }
    }

    /** Returns the server that was started last. */
    public Server server() {
        return Objects.requireNonNull(serving, "not started");
    }

    private void quarantine(CorruptStoreException corruption) {
        LOG.error("{} has a corrupt store: {}", config.id(), corruption.getMessage());
        LOG.debug("the corruption was detected here", corruption);
        Store.QuarantinedStores quarantined = Store.quarantine(
                config.dataDirectory(),
                config.cluster().id(),
                config.id(),
                String.valueOf(corruption.getMessage()),
                Instant.now());
        quarantineCount++;
        LOG.error(
                "{} quarantined its corrupt store in {}; resyncing from peers. Quarantined stores use"
                        + " {} MiB, and may be the only copy of some writes. Keep them until this server has caught"
                        + " up. If it does not, run balsa doctor",
                config.id(),
                quarantined
                        .directory()
                        .resolve(quarantined
                                .stores()
                                .get(quarantined.stores().size() - 1)
                                .name()),
                quarantined.bytes() >> 20);
    }

    /** Shuts the server down gracefully. Thread-safe. */
    public void stop() {
        stopped = true;
        Server server = serving;
        if (server != null) {
            server.close();
        }
    }

    /** Stops the server without transferring leadership or writing to the store. */
    public void abandon() {
        stopped = true;
        server().abandon();
    }
}
