package io.balsa.node.read;

/** Remembers the store's revision as of each recently applied log entry. Used only by the Raft thread. */
final class RecentRevisions {
    private static final int ENTRIES = 4_096;

    private final long[] indexes = new long[ENTRIES];
    private final long[] revisions = new long[ENTRIES];

    void record(long index, long revision) {
        indexes[slot(index)] = index;
        revisions[slot(index)] = revision;
    }

    /** Returns the revision as of this entry, or {@code otherwise} if it is not known. */
    long at(long index, long otherwise) {
        return index > 0 && indexes[slot(index)] == index ? revisions[slot(index)] : otherwise;
    }

    private static int slot(long index) {
        return Math.floorMod(index, ENTRIES);
    }
}
