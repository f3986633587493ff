package io.balsa.cli.load;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.client.ListQuery;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The temporary keys of one load run, under a dedicated prefix in an otherwise empty cluster. They are gone when it is
 * closed; what a killed run has left, the next one removes. A lock of the tool's name sees to it that there is one run
 * at a time.
 */
public final class ScratchKeyspace {
    /** As many as the servers delete in one step. */
    public static final int KEYS_MAX = 10_000;

    private static final Duration PATIENCE = Duration.ofSeconds(15);

    /** A write that nobody knows the outcome of may still be under way for so long. */
    private static final long LATE_WRITE_MILLIS = 500;

    private final BalsaClient client;
    private final String prefix;
    private final Held held;

    private ScratchKeyspace(BalsaClient client, String prefix, Held held) {
        this.client = client;
        this.prefix = prefix;
        this.held = held;
    }

    /**
     * Takes it, or says why not.
     *
     * @param tool names the prefix and the lock
     * @param amongOthers whether the cluster may hold other data
     * @throws IllegalStateException when it does, or when the tool is at work already
     */
    public static ScratchKeyspace take(BalsaClient client, String tool, boolean amongOthers) {
        Optional<Held> held = client.lock(tool).tryAcquire();
        if (held.isEmpty()) {
            throw new IllegalStateException("another run of " + tool.replace('-', ' ')
                    + " is in progress on this cluster, or was" + " killed within the last 15 s");
        }
        ScratchKeyspace keyspace = new ScratchKeyspace(client, tool + "/", held.get());
        try {
            keyspace.empty();
            if (!amongOthers) {
                keyspace.refuseOthers(tool);
            }
            return keyspace;
        } catch (RuntimeException refused) {
            held.get().close();
            throw refused;
        }
    }

    private void refuseOthers(String tool) {
        long keys = client.count(ListQuery.all()).keys();
        Optional<Holder> lock = client.locks("").stream()
                .filter(holder -> !holder.name().equals(tool))
                .findFirst();
        if (keys > 0 || lock.isPresent()) {
            throw new IllegalStateException("this cluster is in use: it has "
                    + (keys > 0
                            ? keys + (keys == 1 ? " key" : " keys")
                            : "the lock " + lock.get().name())
                    + ". Pass --yes to run anyway; the command writes only keys under " + prefix);
        }
    }

    private void empty() {
        client.deletePrefix(prefix, CallOption.deadline(PATIENCE), CallOption.exactlyOnce());
    }

    /** A key, or a lock, of this run. */
    public String name(String name) {
        return prefix + name;
    }

    /**
     * Removes everything, once nobody writes any more.
     *
     * @param unknownWrites whether there were writes with unknown outcomes
     * @return empty, or why something may be left
     */
    public Optional<String> remove(boolean unknownWrites) throws InterruptedException {
        try {
            if (unknownWrites) {
                TimeUnit.MILLISECONDS.sleep(LATE_WRITE_MILLIS);
            }
            empty();
            return Optional.empty();
        } catch (BalsaException failure) {
            return Optional.of("could not delete the keys under " + prefix + " (the next run will delete them): "
                    + failure.getMessage());
        } finally {
            held.close();
        }
    }
}
