package io.balsa.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** What comes from another server: frames with right checksums, and the bytes as they are. */
final class FrameFuzzTest implements FuzzTest {
    @Override
    public List<byte[]> examples() {
        List<byte[]> examples = new ArrayList<>();
        Hello hello = new Hello(
                new NodeId(1), new NodeId(2), "home", "d-1", "h:1", "http://h:2", "d-2", 5, true, 3, "no", "", null);
        examples.add(content(hello(hello)));
        RandomMessages messages = new RandomMessages(new SplittableRandom(1));
        for (int kind = 0; kind < RandomMessages.KINDS; kind++) {
            examples.add(content(message(messages.next(kind))));
        }
        return examples;
    }

    /** Version, kind and body. */
    private static byte[] content(ByteBuf frame) {
        byte[] bytes = new byte[frame.readableBytes() - Frame.PREFIX_BYTES];
        frame.getBytes(Frame.PREFIX_BYTES, bytes);
        return bytes;
    }

    private static ByteBuf hello(Hello hello) {
        ByteBuf out = Unpooled.buffer();
        hello.encode(out);
        return out;
    }

    private static ByteBuf message(Message message) {
        ByteBuf out = Unpooled.buffer();
        MessageCodec.encode(RandomMessages.fromFirstToSecond(message), out);
        assertThat(out.readableBytes()).isLessThanOrEqualTo(MessageCodec.frameBytesMax(message));
        return out;
    }

    @Override
    public void check(byte[] input) {
        try {
            Message message = MessageCodec.decode(ByteBuffer.wrap(input));
            assertThat(content(message(message))).isEqualTo(input);
        } catch (MalformedFrameException refused) {
            assertThat(refused).hasMessageNotContaining("checksum");
        }
        try {
            Hello hello = Hello.decode(ByteBuffer.wrap(input));
            assertThat(Hello.decode(ByteBuffer.wrap(content(hello(hello))))).isEqualTo(hello);
            var _ = TransportConfig.parse(hello.raftAddress()); // Looks nothing up.
        } catch (MalformedFrameException | HandshakeRejectedException refused) {
            // As promised.
        }
        try {
            new PendingRequests().onResponse(ByteBuffer.wrap(input));
        } catch (MalformedFrameException refused) {
            assertThat(input.length).isLessThan(Long.BYTES);
        }
        List<String> whole = frames(input, input.length + 1);
        assertThat(frames(input, 3)).isEqualTo(whole);
        if (input.length >= 2) {
            assertThat(frames(framed(input), 7)).containsExactly(Arrays.toString(input));
        }
    }

    private static byte[] framed(byte[] content) {
        return ByteBuffer.allocate(Frame.PREFIX_BYTES + content.length)
                .putInt(content.length)
                .putInt(Frame.checksum(content.length, ByteBuffer.wrap(content)))
                .put(content)
                .array();
    }

    /** Those in front of the first that is malformed. */
    private static List<String> frames(byte[] stream, int partBytes) {
        List<String> read = new ArrayList<>();
        FrameReader reader = new FrameReader(Frame.LENGTH_MAX);
        try {
            for (int at = 0; at < stream.length; at += partBytes) {
                reader.add(Buffer.buffer(Arrays.copyOfRange(stream, at, Math.min(stream.length, at + partBytes))));
                for (ByteBuffer frame = reader.next(); frame != null; frame = reader.next()) {
                    byte[] bytes = new byte[frame.remaining()];
                    frame.get(bytes);
                    read.add(Arrays.toString(bytes));
                }
            }
        } catch (MalformedFrameException refused) {
            read.add("malformed");
        }
        return read;
    }
}
