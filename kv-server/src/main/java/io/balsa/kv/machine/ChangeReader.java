package io.balsa.kv.machine;

import io.balsa.kv.Change;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a {@link ChangeLog} sequentially from any position. Owned by one thread, which need not be the state machine's.
 */
public final class ChangeReader {
    private static final int COPIED_BYTES = 64 << 10;
    private static final int KEY_LENGTH_AT = 4;
    private static final int KIND_AT = 6;
    private static final int REVISION_AT = 7;

    private final ChangeLog log;

    /** A copy of the log from {@link #copiedFrom} on. Allocated lazily, because most servers have no watches. */
    private byte[] bytes = {};

    private ByteBuffer view = ByteBuffer.wrap(bytes);
    private long copiedFrom;
    private int copied;

    /** The log position of the current change. */
    private long position;

    private int at;
    private long nextPosition;
    private boolean lost;

    public ChangeReader(ChangeLog log) {
        this.log = log;
    }

    /** Seeks to the change at {@code position}, which must come from a reader of the same log. */
    public void moveTo(long position) {
        nextPosition = position;
        copied = 0;
        lost = false;
    }

    /** Seeks to the first change after {@code revision}. Returns false if some of those changes were evicted. */
    public boolean moveAfter(long revision) {
        while (revision >= log.evictedRevision()) {
            moveTo(log.positionNear(revision));
            long end = log.end();
            boolean found = false;
            while (!found && next(end)) {
                found = revision() > revision;
            }
            if (found) {
                nextPosition = position;
            }
            if (!lost) {
                return revision >= log.evictedRevision();
            }
        }
        return false;
    }

    /**
     * Returns the position after the last published change. If the caller reads {@link ChangeLog#revision} first, all
     * changes up to that revision lie before the returned position.
     */
    public long end() {
        return log.end();
    }

    /**
     * Moves to the next change before the position {@code end}.
     *
     * @return false if there is none, or if it was evicted ({@link #isLost})
     */
    public boolean next(long end) {
        if (lost || nextPosition >= end) {
            return false;
        }
        position = nextPosition;
        if (!ensureBuffered(ChangeLog.HEADER_BYTES, end)) {
            return false;
        }
        int length = ChangeLog.HEADER_BYTES + view.getInt(at);
        if (!ensureBuffered(length, end)) {
            return false;
        }
        nextPosition = position + length;
        return true;
    }

    /** Steps back, so that {@link #next} returns the current change again. */
    public void stepBack() {
        nextPosition = position;
    }

    /** Buffers {@code length} bytes of the current change at offset {@link #at}. Returns false if it was evicted. */
    private boolean ensureBuffered(int length, long end) {
        long offset = position - copiedFrom;
        if (offset < 0 || offset + length > copied) {
            int capacity = Math.max(length, COPIED_BYTES);
            if (capacity != bytes.length) {
                bytes = new byte[capacity];
                view = ByteBuffer.wrap(bytes);
            }
            int wanted = (int) Math.min(bytes.length, end - position);
            if (!log.copy(position, bytes, wanted)) {
                copied = 0;
                lost = true;
                return false;
            }
            copiedFrom = position;
            copied = wanted;
            offset = 0;
        }
        at = (int) offset;
        return true;
    }

    /** Returns whether the reader fell so far behind that its next change was evicted. */
    public boolean isLost() {
        return lost;
    }

    public long position() {
        return position;
    }

    /** Returns the log position of the next change, which may not be written yet. */
    public long nextPosition() {
        return nextPosition;
    }

    public long revision() {
        return view.getLong(at + REVISION_AT);
    }

    /** Returns the buffer that holds the current key at {@link #keyFrom}. Valid until the reader moves. */
    public byte[] bytes() {
        return bytes;
    }

    public int keyFrom() {
        return at + ChangeLog.HEADER_BYTES;
    }

    public int keyBytes() {
        return view.getShort(at + KEY_LENGTH_AT);
    }

    /** Returns a copy of the current key with its table prefix. */
    byte[] keyRecord() {
        return Tables.keyRecord(Key.wrap(Arrays.copyOfRange(bytes, keyFrom(), keyFrom() + keyBytes())));
    }

    /** Returns whether the current change concerns a lock. Its key is then the lock's name. */
    public boolean isLockChange() {
        return bytes[at + KIND_AT] == ChangeLog.LOCK;
    }

    /** Decodes the current change into a copy that stays valid after the reader moves. */
    public Change change() {
        int keyTo = keyFrom() + keyBytes();
        Key key = Key.wrap(Arrays.copyOfRange(bytes, keyFrom(), keyTo));
        int kind = bytes[at + KIND_AT] & ~ChangeLog.WITH_PREVIOUS;
        boolean previousKnown = kind != bytes[at + KIND_AT];
        int recordFrom = previousKnown ? keyTo + Integer.BYTES + view.getInt(keyTo) : keyTo;
        int recordTo = (int) (nextPosition - position) + at;
        if (kind == ChangeLog.LOCK) {
            return lockChange(revision(), key, Arrays.copyOfRange(bytes, recordFrom, recordTo));
        }
        KeyValue previous = previousKnown ? keyValue(key, keyTo + Integer.BYTES, recordFrom) : null;
        return new Change(
                revision(),
                key,
                keyValue(key, recordFrom, recordTo),
                kind == ChangeLog.EXPIRED,
                null,
                previous,
                previousKnown);
    }

    private @Nullable KeyValue keyValue(Key key, int from, int to) {
        return from == to ? null : Tables.keyValue(key, Arrays.copyOfRange(bytes, from, to), true);
    }

    /** Decodes a {@link ChangeLog#holderRecord}. */
    static Change lockChange(long revision, Key name, byte[] record) {
        ByteBuffer value = ByteBuffer.wrap(record, 8, record.length - 8).slice();
        return Change.ofLock(revision, name, Tables.number(record, 0), value.asReadOnlyBuffer());
    }
}
