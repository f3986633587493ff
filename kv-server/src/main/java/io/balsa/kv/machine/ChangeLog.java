package io.balsa.kv.machine;

import io.balsa.kv.ChangeListener;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory ring buffer of recent changes, from which watches are served. Its blocks are reused to avoid allocation.
 * It is neither replicated nor stored on disk.
 *
 * <p>The state machine's thread writes, and calls {@link #publish} between log entries. Any thread may read through
 * its own {@link ChangeReader}: a reader copies the bytes and then checks that they were not evicted meanwhile. The
 * writer waits for a reader only to free a block that is being copied.
 *
 * <pre>
 *   change    length of key and record:4 | length of key:2 | kind:1 | revision:8 | key | stored record
 *   kind      0: deleted, no record          1: put
 *             2: lease expired, no record    3: lock; the key is its name, and the record is fence:8 | value
 *             plus 4: previousLength:4 | previous record (empty for a new key) come between key and record
 * </pre>
 */
public final class ChangeLog implements ChangeListener, AutoCloseable {
    private static final int BLOCK_BYTES_MAX = 256 << 10;
    /**
     * The initial number of slots in the ring buffer of blocks. The block size is chosen so that at least this many
     * blocks fit within the log's initial size limit.
     */
    private static final int BLOCKS = 16;

    static final int HEADER_BYTES = 15;
    static final byte REMOVED = 0;
    static final byte PUT = 1;
    static final byte EXPIRED = 2;
    static final byte LOCK = 3;
    static final byte WITH_PREVIOUS = 4;

    private static final long NONE = -1;

    /** Allocates the blocks, and frees them immediately. */
    public record Memory(IntFunction<ByteBuffer> allocate, Consumer<ByteBuffer> free) {
        /** Leaves the blocks to the garbage collector. */
        public static final Memory COLLECTED = new Memory(ByteBuffer::allocateDirect, _ -> {});
    }

    private static final class Block {
        final ByteBuffer bytes;
        /** The position of the first change that starts in this block; {@link #NONE} if no change starts here. */
        long firstChangePosition = NONE;

        long firstRevision;
        /** The revision of the last change that is at least partly in this block. */
        long lastRevision;

        private boolean isFreed;

        Block(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        /** Copies bytes and returns true, unless the block was freed. Reading freed memory could crash the process. */
        synchronized boolean copy(int offset, byte[] into, int at, int length) {
            if (!isFreed) {
                bytes.get(offset, into, at, length);
            }
            return !isFreed;
        }

        synchronized void free(Memory memory) {
            isFreed = true;
            memory.free().accept(bytes);
        }
    }

    private final int blockBytes;
    /** The base-2 logarithm of the block size: {@code position >> blockShift} is a block number. */
    private final int blockShift;

    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    private final Memory memory;

    /** Evicted blocks that await reuse. They count toward the size limit. */
    private final ArrayDeque<Block> spareBlocks = new ArrayDeque<>();

    /** The write position. A position is the total number of bytes written before it, and never wraps. */
    private long written;

    private long oldestBlock;
    private long newestBlock = -1;
    private long lastRevision;
    /** Whether readers must be notified at the next {@link #publish}. */
    private boolean hasUnpublished;

    /** The ring, indexed by block number modulo its length, which is a power of two. */
    private volatile @Nullable Block[] blocks = new Block[BLOCKS];

    private volatile long bytesMax;
    private volatile long evictedRevision;
    private volatile long start;
    private volatile long end;
    private volatile long revision;

    /** Creates a log that leaves its surplus blocks to the garbage collector, which is not suitable for a server. */
    public ChangeLog(long bytesMax) {
        this(bytesMax, Memory.COLLECTED);
    }

    /**
     * Creates an empty log that retains about {@code bytesMax} bytes; see {@link #setBytesMax}.
     */
    public ChangeLog(long bytesMax, Memory memory) {
        this.memory = memory;
        this.bytesMax = bytesMax;
        this.blockBytes = Integer.highestOneBit(Math.clamp(bytesMax / BLOCKS, BLOCKS, BLOCK_BYTES_MAX));
        this.blockShift = Integer.numberOfTrailingZeros(blockBytes);
    }

    /** Returns the block size, which is the unit of eviction and a good amount to read in one batch. */
    public int blockBytes() {
        return blockBytes;
    }

    /**
     * Sets the size limit, which is enforced in whole blocks when the next block is started. The changes of the latest
     * revision are kept even if they exceed it. Thread-safe.
     */
    public void setBytesMax(long bytes) {
        bytesMax = bytes;
    }

    /** Returns the revision after which all changes are still retained. Thread-safe. */
    public long evictedRevision() {
        return evictedRevision;
    }

    /** Returns the revision up to which all changes are published. Thread-safe. */
    public long revision() {
        return revision;
    }

    /**
     * Returns the position after the last published change. If the caller reads {@link #revision()} first and then
     * calls this method, all changes up to that revision lie before the returned position.
     */
    long end() {
        return end;
    }

    /** Returns the position after the last change, even if that is not published. Only for the writer's thread. */
    long written() {
        return written;
    }

    /**
     * Returns a revision after which all changes are retained, and take at most about {@code bytes}. Only for the
     * writer's thread.
     */
    long revisionBeforeLast(long bytes) {
        long number = (written - bytes) >> blockShift;
        return number <= oldestBlock ? evictedRevision : requireBlock(number - 1).lastRevision;
    }

    @Override
    public void changed(long changeRevision, byte[] keyRecord, byte @Nullable [] record) {
        append(record == null ? REMOVED : PUT, changeRevision, keyRecord, record);
    }

    @Override
    public void expired(long changeRevision, byte[] keyRecord) {
        append(EXPIRED, changeRevision, keyRecord, null);
    }

    @Override
    public void lockChanged(long changeRevision, byte[] lockRecord, long fence, ByteBuffer value) {
        append(LOCK, changeRevision, lockRecord, holderRecord(fence, value));
    }

    @Override
    public void changedFrom(
            long changeRevision,
            byte[] keyRecord,
            byte @Nullable [] previous,
            byte @Nullable [] record,
            boolean expired) {
        int previousBytes = previous == null ? 0 : previous.length;
        int recordBytes = record == null ? 0 : record.length;
        beginChange(
                (byte) (kind(record, expired) | WITH_PREVIOUS),
                changeRevision,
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

    private void append(byte kind, long changeRevision, byte[] keyRecord, byte @Nullable [] record) {
        beginChange(kind, changeRevision, keyRecord, record == null ? 0 : record.length);
        write(record);
    }

    /** Writes the header and the key of a change. */
    private void beginChange(byte kind, long changeRevision, byte[] keyRecord, int recordBytes) {
        lastRevision = changeRevision;
        hasUnpublished = true;
        Block first = block();
        if (first.firstChangePosition == NONE) {
            first.firstRevision = changeRevision;
            first.firstChangePosition = written;
        }
        int keyBytes = keyRecord.length - 1; // Without the table prefix.
        header.clear()
                .putInt(keyBytes + recordBytes)
                .putShort((short) keyBytes)
                .put(kind)
                .putLong(changeRevision);
        write(header.array(), 0, HEADER_BYTES);
        write(keyRecord, 1, keyBytes);
    }

    private void write(byte @Nullable [] record) {
        if (record != null) {
            write(record, 0, record.length);
        }
    }

    /**
     * Makes all changes so far visible to readers, along with the store's revision, which can advance without a change.
     * Must be called between two log entries. Returns whether anything was new.
     */
    public boolean publish(long storeRevision) {
        if (!hasUnpublished && storeRevision == revision) {
            return false;
        }
        hasUnpublished = false;
        end = written; // Set before the revision, so that a reader that sees the revision also sees its changes.
        revision = storeRevision;
        return true;
    }

    @Override
    public void replaced(long storeRevision) {
        if (storeRevision == lastRevision && storeRevision == revision) {
            return; // An equal revision means equal keys, so no change was missed.
        }
        lastRevision = storeRevision;
        // Skips to a new block, so that even a reader that is fully caught up notices the gap.
        written = ((written >> blockShift) + 1) << blockShift;
        advanceStart(storeRevision, written);
        recycleBefore(newestBlock + 1);
        oldestBlock = written >> blockShift;
        newestBlock = oldestBlock - 1;
        end = written;
        revision = storeRevision;
        hasUnpublished = true; // Makes the next publish wake the readers, even without a change.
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

    /** Returns the block for the next byte to write, and starts a new one if necessary. */
    private Block block() {
        long number = written >> blockShift;
        Block block = number == newestBlock ? blocks[slot(number)] : null;
        return block == null ? startBlock(number) : block;
    }

    private Block startBlock(long number) {
        evictOldBlocks(number);
        if (number - oldestBlock == blocks.length) {
            grow();
        }
        Block block = spareBlocks.isEmpty() ? new Block(memory.allocate().apply(blockBytes)) : spareBlocks.pop();
        freeSpareBlocks((bytesMax >> blockShift) - (number - oldestBlock + 1));
        block.firstChangePosition = NONE;
        blocks[slot(number)] = block;
        newestBlock = number;
        return block;
    }

    /** Evicts the oldest blocks to stay within the limit. */
    private void evictOldBlocks(long number) {
        long kept = oldestBlock;
        long evictedThrough = 0;
        while (kept < number && ((number - kept + 1) << blockShift) > bytesMax) {
            Block oldest = requireBlock(kept);
            if (oldest.lastRevision == lastRevision) {
                break;
            }
            evictedThrough = oldest.lastRevision;
            kept++;
        }
        if (kept == oldestBlock) {
            return;
        }
        while (kept < number && requireBlock(kept).firstChangePosition == NONE) {
            kept++; // This block holds only the remainder of an evicted change.
        }
        advanceStart(evictedThrough, kept < number ? requireBlock(kept).firstChangePosition : written);
        recycleBefore(kept);
    }

    private void recycleBefore(long number) {
        for (; oldestBlock < number; oldestBlock++) {
            spareBlocks.push(requireBlock(oldestBlock));
            blocks[slot(oldestBlock)] = null;
        }
    }

    private void freeSpareBlocks(long keptMax) {
        while (spareBlocks.size() > Math.max(0, keptMax)) {
            spareBlocks.pop().free(memory);
        }
    }

    /** Evicts all changes and frees their memory. The writer must have stopped; readers need not have. */
    @Override
    public void close() {
        advanceStart(lastRevision, end);
        recycleBefore(newestBlock + 1);
        freeSpareBlocks(0);
    }

    /** Advances the start of the log. Call before overwriting data, so that readers can detect an invalid copy. */
    private void advanceStart(long throughRevision, long newStart) {
        evictedRevision = throughRevision;
        start = newStart;
        VarHandle.fullFence();
    }

    private Block requireBlock(long number) {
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

    // The methods below are called by reader threads.

    /** Copies published bytes from {@code position} on. Returns false if they have been evicted. */
    boolean copy(long position, byte[] into, int length) {
        @Nullable Block[] all = blocks;
        int done = 0;
        while (done < length) {
            long at = position + done;
            Block block = all[(int) (at >> blockShift & (all.length - 1))];
            int offset = (int) (at & (blockBytes - 1));
            int piece = Math.min(length - done, blockBytes - offset);
            if (block == null || !block.copy(offset, into, done, piece)) {
                return false;
            }
            done += piece;
        }
        VarHandle.acquireFence(); // Completes the copy before validating it.
        return position >= start;
    }

    /**
     * Returns a position from which to search for the first change after {@code changeRevision}: at that change, or at
     * most one block before it. The data there may be evicted before it is read.
     */
    long positionNear(long changeRevision) {
        while (true) {
            long first = start;
            long found = positionNear(changeRevision, first, end);
            VarHandle.acquireFence(); // Completes the search before validating it.
            if (first == start) {
                return found;
            }
        }
    }

    private long positionNear(long changeRevision, long from, long to) {
        @Nullable Block[] all = blocks;
        for (long number = to == from ? -1 : (to - 1) >> blockShift; number >= from >> blockShift; number--) {
            Block block = all[(int) (number & (all.length - 1))];
            long at = block == null ? NONE : block.firstChangePosition;
            if (block != null && at >= from && at < to && block.firstRevision <= changeRevision) {
                return at;
            }
        }
        return from;
    }
}
