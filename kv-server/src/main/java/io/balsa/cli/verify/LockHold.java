package io.balsa.cli.verify;

import java.util.List;

/**
 * One interval during which a client held a lock.
 *
 * @param askedNanos when it asked for the lock
 * @param gotNanos when it was told that it holds it
 * @param gaveNanos until when it was sure to hold it; the same as {@code gotNanos} if it had lost it by then
 * @param writes revisions of those under its fence that took place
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
