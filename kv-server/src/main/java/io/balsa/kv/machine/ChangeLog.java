package io.balsa.kv.machine;

import io.balsa.kv.ChangeListener;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The recent key changes, kept in memory in a ring of reusable blocks to avoid allocation. It is not a part of the
 * replicated state, and nothing of it is on any disk.
 *
 * <p>The state machine's thread writes, and {@link #publish}es whole entries of the log. Any thread reads, by a {@link
 * ChangeReader} of its own, without a lock: a reader copies, then looks whether the ring has taken the place back meanwhile.
 * So readers cost the writer nothing, however many there are and however slow they are.
 *
 * <pre>
 *   change    length of key and record:4 | length of key:2 | kind:1 | revision:8 | key | record, as the state has it
 *   kind      0: the key is gone, there is no record    1: it was put
 *             2: it is gone as its lease ran out        3: key is the name of a lock, record: fence:8 | value
 *             plus 4: previousLength:4 | previous record (empty: there was none) come between key and record
 * </pre>
 */
public final class ChangeLog implements ChangeListener {
    private static final int BLOCK_BYTES_MAX = 256 << 10;
    /** Of the blocks that {@link #limit} allows at first. */
    private static final int BLOCKS = 16;

    static final int HEADER_BYTES = 15;
    static final byte REMOVED = 0;
    static final byte PUT = 1;
    static final byte EXPIRED = 2;
    static final byte LOCK = 3;
    static final byte WITH_PREVIOUS = 4;

    private static final long NONE = -1;

    private static final class Block {
        final ByteBuffer bytes;
        /** Where the first change is that begins here; {@link #NONE}: all of it is a part of one that began before. */
        long firstAt = NONE;

        long firstRevision;
        /** Of the last change that has a byte here. */
        long lastRevision;

        Block(int length) {
            bytes = ByteBuffer.allocateDirect(length);
        }
    }

    private final int blockBytes;
    /** A position shifted by this is its block's number. */
    private final int blockShift;

    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);

    /** Positions count the bytes ever written. */
    private long written;

    private long oldestBlock;
    private long newestBlock = -1;
    private long lastRevision;
    /** Something has happened that is not published. */
    private boolean isNews;

    /** By number, modulo their count, which is a power of two. */
    private volatile @Nullable Block[] blocks = new Block[BLOCKS];

    private volatile long bytesMax;
    private volatile long forgottenRevision;
    private volatile long start;
    private volatile long end;
    private volatile long revision;

    /** @param bytesMax see {@link #limit} */
    public ChangeLog(long bytesMax) {
        this.bytesMax = bytesMax;
        this.blockBytes = (int) Long.highestOneBit(Math.max(BLOCKS, Math.min(BLOCK_BYTES_MAX, bytesMax / BLOCKS)));
        this.blockShift = Integer.numberOfTrailingZeros(blockBytes);
    }

    /** What is written and forgotten at once; about as much should be read at once. */
    public int blockBytes() {
        return blockBytes;
    }

    /**
     * How much is kept from the next block on, to a block. Changes of the last revision are kept whatever they take. Any thread.
     */
    public void limit(long bytes) {
        bytesMax = bytes;
    }

    /** The changes behind this revision are there. Any thread. */
    public long forgottenRevision() {
        return forgottenRevision;
    }

    /** All changes up to it were published. Any thread. */
    public long revision() {
        return revision;
    }

    /** Behind the last change that was published, and all that were up to {@link #revision} as read before. */
    long end() {
        return end;
    }

    @Override
    public void changed(long ofRevision, byte[] keyRecord, byte @Nullable [] record) {
        append(record == null ? REMOVED : PUT, ofRevision, keyRecord, record);
    }

    @Override
    public void expired(long ofRevision, byte[] keyRecord) {
        append(EXPIRED, ofRevision, keyRecord, null);
    }

    @Override
    public void lockChanged(long ofRevision, byte[] lockRecord, long fence, ByteBuffer value) {
        append(LOCK, ofRevision, lockRecord, holderRecord(fence, value));
    }

    @Override
    public void changedFrom(
            long ofRevision, byte[] keyRecord, byte @Nullable [] previous, byte @Nullable [] record, boolean expired) {
        int previousBytes = previous == null ? 0 : previous.length;
        int recordBytes = record == null ? 0 : record.length;
        beginChange(
                (byte) (kind(record, expired) | WITH_PREVIOUS),
                ofRevision,
                keyRecord,
                Integer.BYTES + previousBytes + recordBytes);
        write(header.putInt(0, previousBytes).array(), 0, Integer.BYTES);
        write(previous);
        write(record);
    }

    static byte kind(byte @Nullable [] record, boolean expired) {
        return expired ? EXPIRED : record == null ? REMOVED : PUT;
    }

    static byte[] holderRecord(long fence, ByteBuffer value) {
        return ByteBuffer.allocate(8 + value.remaining())
                .putLong(fence)
                .put(value.duplicate())
                .array();
    }

    private void append(byte kind, long ofRevision, byte[] keyRecord, byte @Nullable [] record) {
        beginChange(kind, ofRevision, keyRecord, record == null ? 0 : record.length);
        write(record);
    }

    /** Writes the header and the key of a change. */
    private void beginChange(byte kind, long ofRevision, byte[] keyRecord, int recordBytes) {
        lastRevision = ofRevision;
        isNews = true;
        Block first = block();
        if (first.firstAt == NONE) {
            first.firstRevision = ofRevision;
            first.firstAt = written;
        }
        int keyBytes = keyRecord.length - 1; // Without the byte that names the table.
        header.clear()
                .putInt(keyBytes + recordBytes)
                .putShort((short) keyBytes)
                .put(kind)
                .putLong(ofRevision);
        write(header.array(), 0, HEADER_BYTES);
        write(keyRecord, 1, keyBytes);
    }

    private void write(byte @Nullable [] record) {
        if (record != null) {
            write(record, 0, record.length);
        }
    }

    /**
     * Lets readers see all changes so far, and how far the store is: a revision need not have changed a key. Between two entries of the
     * log. Returns false when there was nothing new.
     */
    public boolean publish(long storeRevision) {
        if (!isNews && storeRevision == revision) {
            return false;
        }
        isNews = false;
        end = written; // First: whoever sees the revision finds its changes.
        revision = storeRevision;
        return true;
    }

    @Override
    public void replaced(long storeRevision) {
        if (storeRevision == lastRevision && storeRevision == revision) {
            return; // The same log makes the same state: nothing is missing.
        }
        lastRevision = storeRevision;
        // Not even who has read everything may go on here, so that nobody's place is the new one.
        written = ((written >> blockShift) + 1) << blockShift;
        long before = oldestBlock;
        forget(storeRevision, written);
        for (long number = before; number <= newestBlock; number++) {
            blocks[slot(number)] = null;
        }
        oldestBlock = written >> blockShift;
        newestBlock = oldestBlock - 1;
        end = written;
        revision = storeRevision;
        isNews = true; // Readers are to look, though no change may come for long.
    }

    private int slot(long number) {
        return (int) (number & (blocks.length - 1));
    }

    private void write(byte[] source, int from, int length) {
        int done = 0;
        while (done < length) {
            Block block = block();
            int at = (int) (written & (blockBytes - 1));
            int piece = Math.min(length - done, blockBytes - at);
            block.bytes.put(at, source, from + done, piece);
            block.lastRevision = lastRevision;
            written += piece;
            done += piece;
        }
    }

    /** The one that the next byte belongs to. */
    private Block block() {
        long number = written >> blockShift;
        Block block = number == newestBlock ? blocks[slot(number)] : null;
        return block == null ? begin(number) : block;
    }

    private Block begin(long number) {
        Block free = makeRoom(number);
        if (number - oldestBlock == blocks.length) {
            grow();
        }
        Block block = free == null ? new Block(blockBytes) : free;
        block.firstAt = NONE;
        blocks[slot(number)] = block;
        newestBlock = number;
        return block;
    }

    /** Forgets the oldest blocks where there would be too many, and returns one of them to be used again. */
    private @Nullable Block makeRoom(long number) {
        long kept = oldestBlock;
        long forgotten = 0;
        while (kept < number && ((number - kept + 1) << blockShift) > bytesMax) {
            Block oldest = known(kept);
            if (oldest.lastRevision == lastRevision) {
                break;
            }
            forgotten = oldest.lastRevision;
            kept++;
        }
        if (kept == oldestBlock) {
            return null;
        }
        while (kept < number && known(kept).firstAt == NONE) {
            kept++; // The rest of a change that began in front of it.
        }
        forget(forgotten, kept < number ? known(kept).firstAt : written);
        Block free = known(oldestBlock);
        for (long dropped = oldestBlock; dropped < kept; dropped++) {
            blocks[slot(dropped)] = null;
        }
        oldestBlock = kept;
        return free;
    }

    /** Before a byte of it is overwritten: a reader that has copied one sees this afterwards. */
    private void forget(long throughRevision, long newStart) {
        forgottenRevision = throughRevision;
        start = newStart;
        VarHandle.fullFence();
    }

    private Block known(long number) {
        Block block = blocks[slot(number)];
        if (block == null) {
            throw new AssertionError("block " + number + " of the change log is missing");
        }
        return block;
    }

    private void grow() {
        @Nullable Block[] larger = new Block[blocks.length * 2];
        for (long number = oldestBlock; number <= newestBlock; number++) {
            larger[(int) (number & (larger.length - 1))] = blocks[slot(number)];
        }
        blocks = larger;
    }

    // Readers.

    /** Copies what is published from {@code position} on; false when it is forgotten. */
    boolean copy(long position, byte[] into, int length) {
        @Nullable Block[] all = blocks;
        int done = 0;
        while (done < length) {
            long at = position + done;
            Block block = all[(int) (at >> blockShift & (all.length - 1))];
            if (block == null) {
                return false;
            }
            int offset = (int) (at & (blockBytes - 1));
            int piece = Math.min(length - done, blockBytes - offset);
            block.bytes.get(offset, into, done, piece);
            done += piece;
        }
        VarHandle.acquireFence(); // The copy is complete before the next line looks whether it is good.
        return position >= start;
    }

    /**
     * Where to begin to read for the changes behind {@code ofRevision}: at most a block in front of them, and never behind the first.
     * It may be forgotten by the time that it is read.
     */
    long near(long ofRevision) {
        while (true) {
            long first = start;
            long found = near(ofRevision, first, end);
            VarHandle.acquireFence(); // As in copy.
            if (first == start) {
                return found;
            }
        }
    }

    private long near(long ofRevision, long from, long to) {
        @Nullable Block[] all = blocks;
        for (long number = to == from ? -1 : (to - 1) >> blockShift; number >= from >> blockShift; number--) {
            Block block = all[(int) (number & (all.length - 1))];
            long at = block == null ? NONE : block.firstAt;
            if (block != null && at >= from && at < to && block.firstRevision <= ofRevision) {
                return at;
            }
        }
        return from;
    }
}
