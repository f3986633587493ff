package io.balsa.kv.machine;

import io.balsa.kv.State;
import java.util.function.Predicate;

/**
 * Removes any number of records in bounded memory, for a restore or recovery. The state can be flushed only between log
 * entries, so each slice of removals takes a log index.
 */
final class BulkRemoval {
    static final int SLICE_BYTES = 4 << 20;

    /** The memory that an unflushed removal needs in addition to its key. */
    private static final int OVERHEAD_BYTES = 128;

    private final State state;
    private final Records records;
    private final Runnable flush;
    private long sliceBytes;

    BulkRemoval(State state, Records records, Runnable flush) {
        this.state = state;
        this.records = records;
        this.flush = flush;
    }

    void removeAll(byte[] start, byte[] end) {
        removeIf(start, end, record -> true);
    }

    void removeIf(byte[] start, byte[] end, Predicate<byte[]> matchesRecord) {
        for (byte[] key : RecordKeys.between(state, start, end)) {
            byte[] record = records.get(key);
            if (record != null && matchesRecord.test(record)) {
                records.remove(key, record);
                sliceBytes += key.length + OVERHEAD_BYTES;
            }
            if (sliceBytes >= SLICE_BYTES) {
                sliceBytes = 0;
                records.applied(state.lastApplied() + 1);
                flush.run();
            }
        }
    }
}
