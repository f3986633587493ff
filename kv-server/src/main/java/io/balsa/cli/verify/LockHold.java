package io.balsa.cli.verify;

import java.util.List;

/**
 * One interval during which a client held a lock.
 *
 * @param askedNanos when the client requested the lock
 * @param gotNanos when the client learned that it held the lock
 * @param gaveNanos the last time at which it certainly held the lock; {@code gotNanos} if the lock was lost
 * @param writes the revisions of its successful fenced writes
 */
record LockHold(
        int client, String lock, long fence, long askedNanos, long gotNanos, long gaveNanos, List<Long> writes) {
    LockHold {
        writes = List.copyOf(writes);
    }

    @Override
    public String toString() {
        return "client " + client + " held " + lock + " with fencing token " + fence + " from " + gotNanos / 1_000
                + " to "
                + gaveNanos / 1_000 + " µs, requested it at " + askedNanos / 1_000 + " µs, and wrote at revisions "
                + writes;
    }
}
