package io.balsa.storage.state;

import io.balsa.kv.machine.Tables;

/**
 * Measures the disk space of history and of the stored results of retries. They do not count against the quota, because
 * they have their own limits, and deleting keys does not free them.
 */
final class QuotaExemption {
    /** The overhead of a key in LMDB's tree: the node header, a pointer, a prefix and a checksum. */
    private static final int TREE_OVERHEAD_BYTES = 16;

    /** A key in LMDB's tree takes this many times its size, assuming that pages are half full and that long keys share no chunks. */
    private static final int TREE_SPACE_FACTOR = 2;

    private long bytes;

    void add(byte[] key, int keyBytes, long recordBytes) {
        change(key, footprint(keyBytes, recordBytes));
    }

    void remove(byte[] key, int keyBytes, long recordBytes) {
        change(key, -footprint(keyBytes, recordBytes));
    }

    private void change(byte[] key, long growth) {
        if (Tables.isHistory(key) || Tables.isForRetries(key)) {
            bytes += growth;
        }
    }

    private static long footprint(int keyBytes, long recordBytes) {
        return recordBytes + TREE_SPACE_FACTOR * (keyBytes + (long) TREE_OVERHEAD_BYTES);
    }

    long bytes() {
        return bytes;
    }

    QuotaExemption copy() {
        QuotaExemption copy = new QuotaExemption();
        copy.bytes = bytes;
        return copy;
    }
}
