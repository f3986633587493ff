package io.balsa.kv.machine;

import org.jspecify.annotations.Nullable;

/**
 * Counts what history stores in addition to its changes: the tombstones, and the keys and headers of its records. This
 * decides when changes are dropped, so all servers begin at the membership entry that requires command version 8.
 * Earlier tombstones are not counted, because finding them would block the server. Call {@link #reload} first. Owned by
 * the state machine's thread.
 */
final class HistoryOverhead {
    /** A key is stored in its record, and in a sorted list whose pages may be half empty. Part of the replicated format. */
    private static final int KEY_COPIES = 3;

    private static final int HEADER_BYTES = 48;
    private static final int BLOCK_BYTES = ofKey(Tables.historyBlockRecord(0, 0, 0, 0));
    private static final int MARK_BYTES = ofKey(Tables.historyMarkRecord(0)) + Long.BYTES - HistoryTimes.MARK_BYTES;
    private static final long NEVER = Long.MAX_VALUE;

    private final Records records;

    /** The tombstones of all later revisions are counted. */
    private long countedAfter = NEVER;

    private long tombstoneBytes;

    HistoryOverhead(Records records) {
        this.records = records;
    }

    private static int ofKey(byte[] key) {
        return KEY_COPIES * key.length + HEADER_BYTES;
    }

    void reload() {
        byte[] stored = records.get(Tables.HISTORY_OVERHEAD);
        countedAfter = stored == null ? NEVER : Tables.number(stored, 0);
        tombstoneBytes = stored == null ? 0 : Tables.number(stored, Long.BYTES);
    }

    boolean isCounted() {
        return countedAfter != NEVER;
    }

    /** Starts counting from zero, after the current revision. */
    void begin(long revision) {
        countedAfter = revision;
        tombstoneBytes = 0;
        write();
    }

    long bytes(long blocks, long marks) {
        return isCounted() ? tombstoneBytes + blocks * BLOCK_BYTES + marks * MARK_BYTES : 0;
    }

    /** Accounts for a tombstone that was added, replaced or removed; null stands for none. */
    void tombstoneChanged(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
        int growth = ofTombstone(key, after) - ofTombstone(key, before);
        if (growth != 0) {
            tombstoneBytes += growth;
            write();
        }
    }

    private int ofTombstone(byte[] key, byte @Nullable [] tombstone) {
        return tombstone != null && RecordedChange.revisionOf(tombstone) > countedAfter
                ? ofKey(key) + tombstone.length
                : 0;
    }

    private void write() {
        records.put(Tables.HISTORY_OVERHEAD, Tables.numbers(countedAfter, tombstoneBytes));
    }
}
