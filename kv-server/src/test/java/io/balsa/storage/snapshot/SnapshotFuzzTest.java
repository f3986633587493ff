package io.balsa.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The stream of a snapshot, in chunks with right checksums: refused, or records that are sent on as the same bytes. A chunk as the input
 * has it is tried, too.
 */
final class SnapshotFuzzTest implements FuzzTest {
    private static final long INDEX = 57;

    /** Sends records that a decoder has read. */
    private static final class Records implements SnapshotEncoder.Source {
        private final Iterator<Map.Entry<byte[], byte[]>> left;
        private byte[] value = new byte[0];

        Records(List<Map.Entry<byte[], byte[]>> records) {
            left = records.iterator();
        }

        @Override
        public byte @Nullable [] nextKey() {
            if (!left.hasNext()) {
                return null;
            }
            Map.Entry<byte[], byte[]> next = left.next();
            value = next.getValue();
            return next.getKey();
        }

        @Override
        public byte[] value() {
            return value;
        }
    }

    private static byte[] stream(List<Map.Entry<byte[], byte[]>> records) {
        SnapshotEncoder encoder = new SnapshotEncoder(new Records(records), INDEX, 1 << 20);
        ByteBuffer chunk = encoder.next().position(SnapshotEncoder.CHUNK_HEADER_BYTES);
        assertThat(encoder.done()).isTrue();
        byte[] stream = new byte[chunk.remaining()];
        chunk.get(stream);
        return stream;
    }

    @Override
    public List<byte[]> examples() {
        return List.of(
                stream(List.of()),
                stream(List.of(Map.entry(new byte[] {1}, new byte[0]), Map.entry(new byte[] {2, 3}, new byte[300]))));
    }

    @Override
    public void check(byte[] input) {
        List<Map.Entry<byte[], byte[]>> records = new ArrayList<>();
        SnapshotDecoder decoder = new SnapshotDecoder(INDEX, (key, value) -> records.add(Map.entry(key, value)));
        try {
            add(input, decoder);
        } catch (SnapshotDecoder.RefusedException refused) {
            assertThat(refused).hasMessageNotContaining("checksum");
            return;
        }
        assertThat(records).hasSize((int) decoder.records());
        if (decoder.complete()) {
            assertThat(stream(records)).isEqualTo(input);
        }
        try {
            new SnapshotDecoder(INDEX, (key, value) -> {}).add(ByteBuffer.wrap(input));
        } catch (SnapshotDecoder.RefusedException refused) {
            // As promised.
        }
    }

    private static void add(byte[] stream, SnapshotDecoder decoder) throws SnapshotDecoder.RefusedException {
        int partBytes = 1 + stream.length / 3;
        int checksum = 0;
        for (int at = 0; at < stream.length; at += partBytes) {
            byte[] part = Arrays.copyOfRange(stream, at, Math.min(stream.length, at + partBytes));
            ByteBuffer chunk = ByteBuffer.allocate(SnapshotEncoder.CHUNK_HEADER_BYTES + part.length);
            chunk.putInt(0).putLong(at).put(part).flip();
            checksum = SnapshotEncoder.checksum(checksum, chunk);
            decoder.add(chunk.putInt(0, checksum));
        }
    }
}
