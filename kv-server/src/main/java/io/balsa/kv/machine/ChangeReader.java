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

    /** A copy of the log from {@link #copiedFrom} on. None before something is read, as most servers have no watches. */
    private byte[] bytes = {};

    private ByteBuffer numbers = ByteBuffer.wrap(bytes);
    private long copiedFrom;
    private int copied;

    /** Of the change that {@link #next} found. */
    private long position;

    private int at;
    private long following;
    private boolean lost;

    public ChangeReader(ChangeLog log) {
        this.log = log;
    }

    /** Goes on with the change at {@code position}, which this or another reader of the log has told. */
    public void moveTo(long position) {
        following = position;
        copied = 0;
        lost = false;
    }

    /** Goes on with the first change behind {@code revision}. Returns false when the log has forgotten some of those. */
    public boolean moveBehind(long revision) {
        while (revision >= log.forgottenRevision()) {
            moveTo(log.near(revision));
            long end = log.end();
            boolean found = false;
            while (!found && next(end)) {
                found = revision() > revision;
            }
            if (found) {
                following = position;
            }
            if (!lost) {
                return revision >= log.forgottenRevision();
            }
        }
        return false;
    }

    /** Where the changes end that are published by now; all of them up to {@link ChangeLog#revision}, if that was read before. */
    public long end() {
        return log.end();
    }

    /**
     * Moves to the next change in front of {@code end}.
     *
     * @return false when there is none, or {@link #isLost}
     */
    public boolean next(long end) {
        if (lost || following >= end) {
            return false;
        }
        position = following;
        if (!has(ChangeLog.HEADER_BYTES, end)) {
            return false;
        }
        int length = ChangeLog.HEADER_BYTES + numbers.getInt(at);
        if (!has(length, end)) {
            return false;
        }
        following = position + length;
        return true;
    }

    /** The change that {@link #next} found comes again. */
    public void back() {
        following = position;
    }

    /** Has {@code length} bytes from {@link #position} on at {@link #at}. */
    private boolean has(int length, long end) {
        long offset = position - copiedFrom;
        if (offset < 0 || offset + length > copied) {
            int room = Math.max(length, COPIED_BYTES);
            if (room != bytes.length) {
                bytes = new byte[room];
                numbers = ByteBuffer.wrap(bytes);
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

    /** The log has forgotten what comes next: it went on too fast. */
    public boolean isLost() {
        return lost;
    }

    /** Where the change begins that {@link #next} found. */
    public long position() {
        return position;
    }

    /** Where the one behind it begins, or will. */
    public long following() {
        return following;
    }

    public long revision() {
        return numbers.getLong(at + REVISION_AT);
    }

    /** The array that the key is in, from {@link #keyFrom} on. Good until the next move. */
    public byte[] bytes() {
        return bytes;
    }

    public int keyFrom() {
        return at + ChangeLog.HEADER_BYTES;
    }

    public int keyBytes() {
        return numbers.getShort(at + KEY_LENGTH_AT);
    }

    /** It is about a lock, whose name is where else a key is. */
    public boolean isOfLock() {
        return bytes[at + KIND_AT] == ChangeLog.LOCK;
    }

    /** A copy of the whole change. */
    public Change change() {
        int keyTo = keyFrom() + keyBytes();
        Key key = Key.owning(Arrays.copyOfRange(bytes, keyFrom(), keyTo));
        int kind = bytes[at + KIND_AT] & ~ChangeLog.WITH_PREVIOUS;
        boolean previousKnown = kind != bytes[at + KIND_AT];
        int recordFrom = previousKnown ? keyTo + Integer.BYTES + numbers.getInt(keyTo) : keyTo;
        int recordTo = (int) (following - position) + at;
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
