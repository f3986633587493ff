package io.balsa.cli.verify;

import io.balsa.cli.load.ScratchKeyspace;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Chooses the keys of a run. Only a few are in use at a time, so that clients contend for them. They are replaced
 * regularly, so that each key's history stays short enough to check quickly. Thread-safe.
 */
final class Keys {
    private static final int ACTIVE_KEYS = 3;
    private static final int OPERATIONS = 400;

    /** The limit on the operations of a run, chosen so that one request can delete all the keys that they use. */
    static final int OPERATIONS_MAX = (ScratchKeyspace.KEYS_MAX / ACTIVE_KEYS - 1) * OPERATIONS;

    private final ScratchKeyspace keyspace;
    private final AtomicInteger used = new AtomicInteger();

    Keys(ScratchKeyspace keyspace) {
        this.keyspace = keyspace;
    }

    /** Returns the key for the next operation. */
    String next(int randomValue) {
        return name(used.getAndIncrement() / OPERATIONS, Math.floorMod(randomValue, ACTIVE_KEYS));
    }

    private String name(int round, int number) {
        return keyspace.name("r" + round + "/k" + number);
    }

    /** Returns every key used so far. */
    List<String> all() {
        int rounds = used.get() / OPERATIONS + 1;
        return IntStream.range(0, rounds * ACTIVE_KEYS)
                .mapToObj(i -> name(i / ACTIVE_KEYS, i % ACTIVE_KEYS))
                .toList();
    }
}
