package io.balsa.storage.log;

import io.balsa.node.StorageException;
import io.balsa.raft.EntryId;
import io.balsa.raft.LogEntry;
import io.balsa.storage.lmdb.Corruption;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;

/**
 * Iterates over and validates the entries of one log block; {@link EntryCodec} describes the format. Blocks from LMDB
 * are read in place, so they are valid only within the transaction, but returned entries are copies. A reader is reused
 * for many blocks and is not thread-safe.
 */
public final class BlockReader {
    private static final int[] EARLIER_CHECKSUMS_AT = {20, 48};

    private final EntryCodec codec;
    private ByteBuffer block = ByteBuffer.allocate(0);
    private long firstIndex;
    private int count;
    private int at;
    private int position;
    private int length;
    private long term;

    public BlockReader(EntryCodec codec) {
        this.codec = codec;
    }

    /** Validates the header of the block stored under {@code key} and positions the reader before its first entry. */
    public void open(long key, ByteBuffer value) {
        block = value.order(ByteOrder.LITTLE_ENDIAN);
        firstIndex = key;
        int size = value.remaining();
        if (size < EntryCodec.BLOCK_HEADER_BYTES) {
            rejectEarlierFormat(value);
            throw corruptBlock("invalid size of " + size + " bytes");
        }
        int stored = value.getInt(EntryCodec.BLOCK_CHECKSUM_AT);
        int computed = codec.checksum(value, 0, EntryCodec.BLOCK_CHECKSUM_AT);
        if (stored != computed) {
            rejectEarlierFormat(value);
            throw corruptBlock(Corruption.checksums(stored, computed));
        }
        if (value.get(0) != EntryCodec.VERSION) {
            throw Corruption.version(codec.file(), value.get(0), EntryCodec.VERSION);
        }
        count = value.getInt(4);
        if (value.getLong(8) != key || value.getInt(16) != size || count < 1) {
            throw corruptBlock("invalid header: first index " + value.getLong(8) + ", " + count + " entries, "
                    + value.getInt(16) + " bytes; the actual size is " + size + " bytes");
        }
        at = EntryCodec.BLOCK_HEADER_BYTES;
        position = -1;
        length = 0;
        term = 0;
    }

    /** Throws a version error for a block of format 1 or 2, whose 24- or 52-byte header ends in a checksum. */
    private void rejectEarlierFormat(ByteBuffer value) {
        int version = value.remaining() < EARLIER_CHECKSUMS_AT[0] + Integer.BYTES ? 0 : value.get(0);
        if (version < 1 || version > EARLIER_CHECKSUMS_AT.length) {
            return;
        }
        int at = EARLIER_CHECKSUMS_AT[version - 1];
        if (value.remaining() >= at + Integer.BYTES && value.getInt(at) == codec.checksum(value, 0, at)) {
            throw Corruption.version(codec.file(), version, EntryCodec.VERSION);
        }
    }

    private StorageException corruptBlock(String found) {
        return Corruption.found(codec.file(), "the block starting at entry " + firstIndex, found);
    }

    long firstIndex() {
        return firstIndex;
    }

    public long lastIndex() {
        return firstIndex + count - 1;
    }

    /** Advances to the next entry and checks its bounds, but not its checksum. Returns false after the last entry. */
    public boolean next() {
        if (position >= 0) {
            at += EntryCodec.ENTRY_HEADER_BYTES + length;
        }
        position++;
        if (position == count) {
            if (at != block.limit()) {
                throw corruptBlock("its entries end at byte " + at + " of " + block.limit());
            }
            return false;
        }
        int available = block.limit() - at - EntryCodec.ENTRY_HEADER_BYTES;
        int claimed = available < 0 ? -1 : block.getInt(at + 4);
        if (claimed < 0 || claimed > available) {
            throw Corruption.found(
                    codec.file(),
                    "entry " + index(),
                    "invalid length " + claimed + "; the block has " + available + " bytes left");
        }
        length = claimed;
        term = block.getLong(at + 8);
        return true;
    }

    /** Advances to the entry at {@code index}, which must be in this block, verifying it and all entries before it. */
    void seek(long index) {
        while (next()) {
            verify(); // Verify skipped entries too, or a corrupt length would be blamed on a later entry.
            if (index() == index) {
                return;
            }
        }
        throw corruptBlock("entry " + index + " is not in it");
    }

    /** Checks the current entry's checksum and kind. */
    public void verify() {
        int stored = block.getInt(at);
        int computed = codec.entryChecksum(block, at, index(), length);
        if (stored != computed) {
            String what = "entry " + index() + " (term " + term + ", " + length + " bytes)";
            throw Corruption.found(codec.file(), what, Corruption.checksums(stored, computed));
        }
        byte kind = block.get(at + 16);
        if (LogEntry.Kind.of(kind) == null) {
            throw new StorageException(codec.file() + ": entry " + index() + " has unknown type " + kind
                    + ". Run the version of Balsa that wrote it, or a newer one.");
        }
    }

    /** Verifies every entry of a newly opened block, and the content checksum that ties them to its header. */
    void verifyAll() {
        EntryCodec.Content content = new EntryCodec.Content();
        while (next()) {
            verify();
            content.add(block, at);
        }
        if (content.checksum() != block.getInt(EntryCodec.CONTENT_AT)) {
            throw corruptBlock(Corruption.checksums(block.getInt(EntryCodec.CONTENT_AT), content.checksum()));
        }
    }

    public long index() {
        return firstIndex + position;
    }

    public EntryId id() {
        return new EntryId(index(), term);
    }

    public boolean isMembership() {
        return block.get(at + 16) == LogEntry.Kind.MEMBERSHIP.code;
    }

    public LogEntry entry() {
        byte[] command = new byte[length];
        block.get(at + EntryCodec.ENTRY_HEADER_BYTES, command, 0, length);
        LogEntry.Kind kind = Objects.requireNonNull(LogEntry.Kind.of(block.get(at + 16)), "verified");
        return new LogEntry(index(), term, kind, ByteBuffer.wrap(command).asReadOnlyBuffer());
    }
}
