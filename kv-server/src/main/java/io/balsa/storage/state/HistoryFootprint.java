package io.balsa.storage.state;

import io.balsa.kv.machine.Tables;

/** Measures the records of history, which have their own size limit and do not count against the quota. */
final class HistoryFootprint {
    /** What LMDB's tree needs for a key besides its bytes: the node header, a pointer, a prefix and a checksum. */
    private static final int TREE_OVERHEAD_BYTES = 16;

    /** The tree's pages are assumed to be half full. */
    private static final int TREE_SPACE_FACTOR = 2;

    private HistoryFootprint() {}

    /** Returns what a stored record and its key occupy; 0 unless it belongs to history. */
    static long of(byte[] key, int keyBytes, long recordBytes) {
        return Tables.isHistory(key) ? recordBytes + TREE_SPACE_FACTOR * (keyBytes + (long) TREE_OVERHEAD_BYTES) : 0;
    }
}
