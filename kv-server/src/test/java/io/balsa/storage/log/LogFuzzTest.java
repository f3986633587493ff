package io.balsa.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import io.balsa.node.StorageException;
import io.balsa.raft.EntryId;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Records of the log, as they are and with right checksums: refused, or entries that are written as the same ones. */
final class LogFuzzTest implements FuzzTest {
    private static final long FIRST = 5;

    private final EntryCodec codec = new EntryCodec(Path.of("log"));

    @Override
    public List<byte[]> examples() {
        LogEntry empty = new LogEntry(FIRST, 1, ByteBuffer.allocate(0));
        LogEntry next = new LogEntry(FIRST + 1, 2, ByteBuffer.wrap(new byte[] {1, 2, 3}));
        byte[] head = new byte[EntryCodec.HEAD_BYTES];
        HardState voted = new HardState(7, new NodeId(1));
        codec.writeHead(ByteBuffer.wrap(head), new EntryCodec.Head(voted, new EntryId(4, 1), 99, 5));
        return List.of(block(List.of(empty)), block(List.of(empty, next)), head);
    }

    private byte[] block(List<LogEntry> entries) {
        byte[] bytes = new byte[(int) EntryCodec.sizeOf(entries)];
        codec.writeBlock(ByteBuffer.wrap(bytes), entries, 0, entries.size(), EntryCodec.Seal.NONE);
        return bytes;
    }

    @Override
    public void check(byte[] input) {
        readBlock(input);
        readHead(input);
        if (input.length >= EntryCodec.BLOCK_HEADER_BYTES) {
            readBlock(withChecksums(input.clone()));
        }
        if (input.length == EntryCodec.HEAD_BYTES) {
            ByteBuffer head = ByteBuffer.wrap(input).order(ByteOrder.LITTLE_ENDIAN);
            int at = EntryCodec.HEAD_BYTES - Integer.BYTES;
            readHead(head.putInt(at, codec.checksum(head, 0, at)).array());
        }
    }

    private void readBlock(byte[] bytes) {
        List<LogEntry> entries = new ArrayList<>();
        BlockReader reader = new BlockReader(codec);
        try {
            reader.open(FIRST, ByteBuffer.wrap(bytes));
            reader.verifyAll();
            reader.open(FIRST, ByteBuffer.wrap(bytes));
            while (reader.next()) {
                entries.add(reader.entry());
            }
            assertThat(reader.lastIndex()).isEqualTo(FIRST + entries.size() - 1);
        } catch (StorageException refused) {
            return;
        }
        reader.open(FIRST, ByteBuffer.wrap(block(entries)));
        for (LogEntry entry : entries) {
            assertThat(reader.next()).isTrue();
            assertThat(reader.entry()).isEqualTo(entry);
        }
    }

    private void readHead(byte[] bytes) {
        try {
            EntryCodec.Head head = codec.readHead(ByteBuffer.wrap(bytes));
            ByteBuffer written = ByteBuffer.allocate(EntryCodec.HEAD_BYTES);
            codec.writeHead(written, head);
            assertThat(codec.readHead(written.clear())).isEqualTo(head);
        } catch (StorageException refused) {
            // As promised.
        }
    }

    private byte[] withChecksums(byte[] bytes) {
        ByteBuffer block = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        EntryCodec.Content content = new EntryCodec.Content();
        int at = EntryCodec.BLOCK_HEADER_BYTES;
        for (long index = FIRST; at + EntryCodec.ENTRY_HEADER_BYTES <= bytes.length; index++) {
            int length = block.getInt(at + 4);
            if (length < 0 || length > bytes.length - at - EntryCodec.ENTRY_HEADER_BYTES) {
                break;
            }
            block.putInt(at, codec.entryChecksum(block, at, index, length));
            content.add(block, at);
            at += EntryCodec.ENTRY_HEADER_BYTES + length;
        }
        block.putLong(8, FIRST).putInt(16, bytes.length).putInt(EntryCodec.CONTENT_AT, content.checksum());
        block.putInt(EntryCodec.BLOCK_CHECKSUM_AT, codec.checksum(block, 0, EntryCodec.BLOCK_CHECKSUM_AT));
        return bytes;
    }
}
