package io.balsa.cli.verify;

import io.balsa.cli.load.ScratchKeyspace;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Which keys are in use: a few at a time, so that clients meet, and new ones after a while, so that the history of each stays short enough to be
 * judged in moments. Thread-safe.
 */
final class Keys {
    private static final int AT_A_TIME = 3;
    private static final int OPERATIONS = 400;

    /** Of all runs together: so many keys are removed in one step. */
    static final int OPERATIONS_MAX = (ScratchKeyspace.KEYS_MAX / AT_A_TIME - 1) * OPERATIONS;

    private final ScratchKeyspace keyspace;
    private final AtomicInteger used = new AtomicInteger();

    Keys(ScratchKeyspace keyspace) {
        this.keyspace = keyspace;
    }

    /** The key for the next operation. */
    String next(int drawn) {
        return name(used.getAndIncrement() / OPERATIONS, Math.floorMod(drawn, AT_A_TIME));
    }

    private String name(int round, int number) {
        return keyspace.name("r" + round + "/k" + number);
    }

    /** Every key that was in use. */
    List<String> all() {
        int rounds = used.get() / OPERATIONS + 1;
        return IntStream.range(0, rounds * AT_A_TIME)
                .mapToObj(i -> name(i / AT_A_TIME, i % AT_A_TIME))
                .toList();
    }
}
