package io.balsa.kv.machine;

import io.balsa.kv.Change;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A view of one encoded change in history.
 *
 * <pre>
 *   change     revision:8 | kind:1 | keyLength:2 | afterLength:4 | beforeLength:4 | key | after | before
 *   kind       as in ChangeLog, or PUT_WITHOUT_VALUE
 *   after      the key's new record; empty for a delete; fence:8 | value for a lock
 *              for PUT_WITHOUT_VALUE, the new record's metadata | length of its value:4
 *   before     the key's previous version: its record, its tombstone, or empty if there is neither
 *              beyond the limit for one log entry, the record lacks its value (Tables.unrecorded)
 *   tombstone  revision of the delete:8 | position of its change:8
 * </pre>
 *
 * <p>A key's versions thus form a chain from its current record or tombstone back through history. A record is always
 * longer than a tombstone, so the length distinguishes them. The chain needs only {@code before}, so a put of a large
 * value omits that value from {@code after}; {@link OmittedValues} finds it.
 *
 * @param at where the change begins in {@code bytes}
 * @param position identifies the change within history; see {@link HistoryBlocks#position}
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared with equals().
record RecordedChange(byte[] bytes, int at, long position) {
    /** The version of a key that has neither a record nor a tombstone. */
    static final byte[] NO_VERSION = {};

    /** The kind of a put that omits its value. It is distinct from all kinds of {@link ChangeLog}. */
    static final byte PUT_WITHOUT_VALUE = 0x10 | ChangeLog.PUT;

    /** The size from which a value is omitted. It is part of the replicated format. */
    static final int LARGE_VALUE_BYTES = 1 << 10;

    static final int HEADER_BYTES = 19;

    private static final int TOMBSTONE_BYTES = 16;
    private static final int KIND_AT = 8;
    private static final int KEY_LENGTH_AT = 9;
    private static final int AFTER_LENGTH_AT = 11;
    private static final int BEFORE_LENGTH_AT = 15;

    static int size(byte[] keyRecord, byte[] after, byte[] before) {
        return HEADER_BYTES + keyRecord.length - 1 + after.length + before.length;
    }

    static void write(ByteBuffer out, long revision, byte kind, byte[] keyRecord, byte[] after, byte[] before) {
        out.putLong(revision).put(kind).putShort((short) (keyRecord.length - 1));
        out.putInt(after.length).putInt(before.length);
        out.put(keyRecord, 1, keyRecord.length - 1).put(after).put(before);
    }

    /** Returns the {@code after} of a {@link #PUT_WITHOUT_VALUE} that writes this record. */
    static byte[] withoutValue(byte[] record) {
        int valueBytes = Tables.valueBytes(record);
        int metadataBytes = record.length - valueBytes;
        return ByteBuffer.allocate(metadataBytes + Integer.BYTES)
                .put(record, 0, metadataBytes)
                .putInt(valueBytes)
                .array();
    }

    /** Returns whether a version is a key's record (possibly without its value) rather than a tombstone or empty. */
    static boolean isRecord(byte[] version) {
        return version.length > TOMBSTONE_BYTES;
    }

    /** Returns the revision that wrote a version; 0 for {@link #NO_VERSION}. */
    static long revisionOf(byte[] version) {
        if (version.length == 0) {
            return 0;
        }
        return isRecord(version) ? Tables.modRevision(version) : Tables.number(version, 0);
    }

    static long positionOf(byte[] tombstone) {
        return Tables.number(tombstone, Long.BYTES);
    }

    long revision() {
        return Tables.number(bytes, at);
    }

    boolean isLockChange() {
        return bytes[at + KIND_AT] == ChangeLog.LOCK;
    }

    boolean isDelete() {
        return bytes[at + KIND_AT] == ChangeLog.REMOVED || isExpiry();
    }

    boolean isExpiry() {
        return bytes[at + KIND_AT] == ChangeLog.EXPIRED;
    }

    boolean isCreation() {
        return !isLockChange() && !isDelete() && end() - beforeAt() <= TOMBSTONE_BYTES;
    }

    boolean omitsValue() {
        return bytes[at + KIND_AT] == PUT_WITHOUT_VALUE;
    }

    /** Returns the revision that wrote the previous version, or 0 if that cannot have had a large value. */
    long revisionOfLargePrevious() {
        return end() - beforeAt() >= LARGE_VALUE_BYTES || lacksPreviousValue()
                ? Tables.modRevision(bytes, beforeAt())
                : 0;
    }

    private boolean lacksPreviousValue() {
        return end() - beforeAt() > TOMBSTONE_BYTES && Tables.isUnrecorded(bytes, beforeAt());
    }

    /** Returns whether this change concerns the given key, as opposed to another key or a lock. */
    boolean isChangeOf(Key key) {
        return !isLockChange() && Arrays.equals(bytes, keyAt(), afterAt(), key.sharedBytes(), 0, key.length());
    }

    boolean isIn(KeyRange range) {
        byte[] end = range.end();
        return compareKeyTo(range.start()) >= 0 && (end == null || compareKeyTo(end) < 0);
    }

    private int compareKeyTo(byte[] bound) {
        return Arrays.compareUnsigned(bytes, keyAt(), afterAt(), bound, 0, bound.length);
    }

    Key key() {
        return Key.wrap(Arrays.copyOfRange(bytes, keyAt(), afterAt()));
    }

    /** Returns the version that this change wrote: a tombstone, or a record, which lacks an omitted value. */
    byte[] after() {
        return isDelete()
                ? Tables.numbers(revision(), position)
                : Arrays.copyOfRange(bytes, afterAt(), omitsValue() ? valueLengthAt() : beforeAt());
    }

    byte[] before() {
        return Arrays.copyOfRange(bytes, beforeAt(), end());
    }

    /** Returns the size of the key and records that {@link #decode} copies. */
    int decodedBytes(boolean withPrevious) {
        int omitted = omitsValue() ? ByteBuffer.wrap(bytes).getInt(valueLengthAt()) - Integer.BYTES : 0;
        return (withPrevious ? end() : beforeAt()) - keyAt() + omitted;
    }

    /** Decodes this change; {@code after} is the version that it wrote, including the value. */
    Change decode(byte[] after, boolean withPrevious) {
        Key key = key();
        if (isLockChange()) {
            return ChangeReader.lockChange(revision(), key, after);
        }
        boolean previousKnown = withPrevious && !lacksPreviousValue();
        byte[] before = previousKnown ? before() : NO_VERSION;
        KeyValue previous = isRecord(before) ? Tables.keyValue(key, before, true) : null;
        KeyValue now = isDelete() ? null : Tables.keyValue(key, after, true);
        return new Change(revision(), key, now, isExpiry(), null, previous, previousKnown);
    }

    private int keyAt() {
        return at + HEADER_BYTES;
    }

    private int afterAt() {
        return keyAt() + ByteBuffer.wrap(bytes).getShort(at + KEY_LENGTH_AT);
    }

    private int valueLengthAt() {
        return beforeAt() - Integer.BYTES;
    }

    private int beforeAt() {
        return afterAt() + ByteBuffer.wrap(bytes).getInt(at + AFTER_LENGTH_AT);
    }

    /** Returns where the next change of the block begins. */
    int end() {
        return beforeAt() + ByteBuffer.wrap(bytes).getInt(at + BEFORE_LENGTH_AT);
    }
}
