package io.balsa.cli.verify;

import java.util.List;

/**
 * One interval during which a client held a lock.
 *
 * @param requestedNanos when the client requested the lock
 * @param acquiredNanos when the client learned that it held the lock
 * @param heldUntilNanos the last time at which it certainly held the lock; {@code acquiredNanos} if the lock was lost
 * @param writes the revisions of its successful fenced writes
 */
record LockHold(
        int client,
        String lock,
        long fence,
        long requestedNanos,
        long acquiredNanos,
        long heldUntilNanos,
        List<Long> writes) {
    LockHold {
        writes = List.copyOf(writes);
    }

    @Override
    public String toString() {
        return "client " + client + " held " + lock + " with fencing token " + fence + " from " + acquiredNanos / 1_000
                + " to "
                + heldUntilNanos / 1_000 + " µs, requested it at " + requestedNanos / 1_000
                + " µs, and wrote at revisions "
                + writes;
    }
}
