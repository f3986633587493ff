package io.balsa.cli.load;

import io.balsa.cli.keys.BatchedDelete;
import io.balsa.cli.plan.Values;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.client.Key;
import io.balsa.client.ListQuery;
import io.balsa.client.NotAppliedException;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The temporary keys of one load run, under a dedicated prefix. {@link #remove} deletes them, and each run first
 * deletes any keys left by a killed run. A lock named after the tool allows only one run at a time.
 */
public final class ScratchKeyspace {
    /** The maximum number of keys that the servers delete in one request. */
    public static final int KEYS_MAX = 10_000;

    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(15);

    /** How long to wait before the cleanup, so that writes with unknown outcomes can finish. */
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
     * Acquires the tool's lock and deletes any keys under its prefix.
     *
     * @param tool the name of the prefix and of the lock
     * @param allowOtherData whether the cluster may contain other data
     * @throws IllegalStateException if another run holds the lock, or the cluster contains other data although that is
     *     not allowed
     */
    public static ScratchKeyspace acquire(BalsaClient client, String tool, boolean allowOtherData) {
        Optional<Held> held = client.lock(tool).tryAcquire();
        if (held.isEmpty()) {
            throw new IllegalStateException("another run of " + tool.replace('-', ' ')
                    + " is in progress on this cluster, or was" + " killed within the last 15 s");
        }
        ScratchKeyspace keyspace = new ScratchKeyspace(client, tool + "/", held.get());
        try {
            keyspace.deleteKeys();
            if (!allowOtherData) {
                keyspace.requireNoOtherData(tool);
            }
            return keyspace;
        } catch (RuntimeException refused) {
            held.get().close();
            throw refused;
        }
    }

    private void requireNoOtherData(String tool) {
        long keys = client.count(ListQuery.all()).keys();
        Optional<Holder> lock = client.locks("").stream()
                .filter(holder -> !holder.name().equals(tool))
                .findFirst();
        if (keys > 0 || lock.isPresent()) {
            throw new IllegalStateException("this cluster is in use: it has "
                    + (keys > 0
                            ? Values.count(keys, "key")
                            : "the lock " + lock.get().name())
                    + ". Pass --yes to run anyway; the command writes only keys under " + prefix);
        }
    }

    private void deleteKeys() {
        CallOption deadline = CallOption.deadline(CLEANUP_TIMEOUT);
        try {
            client.deletePrefix(prefix, deadline, CallOption.exactlyOnce());
        } catch (NotAppliedException rejected) {
            if (!rejected.code().equals("too_large")) {
                throw rejected;
            }
            // One request would discard the history.
            new BatchedDelete(client, List.of(deadline), new PrintWriter(Writer.nullWriter())).run(Key.of(prefix));
        }
    }

    /** Returns the full name of a key or lock of this run. */
    public String name(String name) {
        return prefix + name;
    }

    /**
     * Deletes the keys and releases the lock. Call it after all clients have stopped writing.
     *
     * @param unknownWrites whether any write had an unknown outcome
     * @return a warning if the keys could not be deleted, otherwise empty
     */
    public Optional<String> remove(boolean unknownWrites) throws InterruptedException {
        try {
            if (unknownWrites) {
                TimeUnit.MILLISECONDS.sleep(LATE_WRITE_MILLIS);
            }
            deleteKeys();
            return Optional.empty();
        } catch (BalsaException failure) {
            return Optional.of("could not delete the keys under " + prefix + " (the next run will delete them): "
                    + failure.getMessage());
        } finally {
            held.close();
        }
    }
}
