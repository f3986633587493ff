package io.balsa.node;

import java.util.ArrayDeque;

/**
 * Bounds the bytes that are proposed in one turn, since that turn must also write and flush them. Later writes wait in their order.
 * Owned by the Raft thread.
 */
final class WritePacer {
    private final long turnBytesMax;
    private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
    private long turnBytes;

    WritePacer(long turnBytesMax) {
        this.turnBytesMax = turnBytesMax;
    }

    /** Counts a write towards this turn; returns false if it must be {@link #defer deferred}. */
    boolean admits(int bytes) {
        if (turnBytes >= turnBytesMax) {
            return false;
        }
        turnBytes += bytes;
        return true;
    }

    /** Runs {@code retry} in the first turn that admits it. */
    void defer(Runnable retry) {
        deferred.add(retry);
    }

    void beginTurn() {
        turnBytes = 0;
        while (turnBytes < turnBytesMax && !deferred.isEmpty()) {
            deferred.remove().run();
        }
    }

    int size() {
        return deferred.size();
    }
}
