package io.balsa.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.fuzz.RandomInputs;
import io.balsa.fuzz.Randomized;
import io.balsa.raft.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class HelloTest {
    private static final Hello HELLO = new Hello(
            new NodeId(1), new NodeId(2), "home", "d-17", "", "http://127.0.0.1:8081", "", 0, false, 1, "", "", null);

    private static ByteBuffer frame(Hello hello) {
        ByteBuf out = Unpooled.buffer();
        hello.encode(out);
        return out.nioBuffer(Frame.PREFIX_BYTES, out.readableBytes() - Frame.PREFIX_BYTES);
    }

    @Test
    void helloRoundTrips() throws Exception {
        assertThat(Hello.decode(frame(HELLO))).isEqualTo(HELLO);
        Hello refusing = HELLO.rejecting(new NodeId(3), "wrong cluster: ¿qué?");
        assertThat(Hello.decode(frame(refusing))).isEqualTo(refusing);
    }

    @Test
    void commandVersionAndDialsBackShareAByte() throws Exception {
        for (boolean dialsBack : new boolean[] {false, true}) {
            for (int version : new int[] {1, 2, Hello.COMMAND_VERSION_MAX}) {
                Hello hello = new Hello(
                        new NodeId(1), new NodeId(2), "home", "d", "", "", "", 0, dialsBack, version, "", "", null);
                assertThat(Hello.decode(frame(hello))).isEqualTo(hello);
            }
        }
    }

    @Test
    void overlongRejectionReasonIsTruncatedAtACharacterBoundary() throws Exception {
        Hello refusing = HELLO.rejecting(new NodeId(2), "x" + "é".repeat(Hello.TEXT_BYTES_MAX));
        String refusal = Hello.decode(frame(refusing)).rejection();
        assertThat(refusal).isEqualTo("x" + "é".repeat((Hello.TEXT_BYTES_MAX - 1) / 2));
    }

    @Test
    void helloWithMaximumLengthFieldsFitsTheFrameSizeLimit() {
        String longest = "x".repeat(Hello.TEXT_BYTES_MAX);
        Hello hello = new Hello(
                new NodeId(1),
                new NodeId(2),
                longest,
                longest,
                longest,
                longest,
                longest,
                0,
                false,
                1,
                longest,
                "",
                null);
        assertThat(frame(hello).remaining()).isLessThanOrEqualTo(Hello.LENGTH_MAX);
    }

    @Test
    void otherProtocolVersionIsRejectedWithBothVersionsAndThePeersReason() {
        ByteBuffer frame = ByteBuffer.allocate(4096)
                .put(frame(HELLO.rejecting(new NodeId(2), "too old")))
                .flip();
        frame.put(0, (byte) 2);
        assertThatThrownBy(() -> Hello.decode(frame))
                .isInstanceOf(HandshakeRejectedException.class)
                .hasMessage(
                        "the peer uses protocol version 2, but this server uses version 1; the peer reports: too old");
    }

    @Test
    void handshakeMessageTruncatedAtAnyLengthIsRejectedAsMalformed() {
        ByteBuffer whole = frame(HELLO);
        for (int length = 0; length < whole.remaining(); length++) {
            ByteBuffer cut = whole.slice(0, length);
            assertThatThrownBy(() -> Hello.decode(cut)).isInstanceOf(MalformedFrameException.class);
        }
    }

    @Test
    @Randomized
    void decodingACorruptedHelloThrowsOnlyProtocolExceptions() {
        long seed = RandomInputs.seed();
        System.out.println("decodingACorruptedHelloThrowsOnlyProtocolExceptions -Dbalsa.seed=" + seed);
        SplittableRandom random = new SplittableRandom(seed);
        int refused = 0;
        for (int i = 0; i < 5_000; i++) {
            ByteBuffer damaged = ByteBuffer.allocate(4096).put(frame(HELLO)).flip();
            for (int n = 0; n < 3; n++) {
                damaged.put(random.nextInt(damaged.remaining()), (byte) random.nextInt(256));
            }
            try {
                Hello hello = Hello.decode(damaged);
                assertThat(hello.clusterId()).doesNotContain("\n", "\u0000");
            } catch (MalformedFrameException | HandshakeRejectedException expected) {
                refused++;
            }
        }
        assertThat(refused).isPositive();
    }

    @Test
    void handshakeWithAWrongClusterOrNodeIdReportsExpectedAndActualValues() {
        Hello stranger = new Hello(new NodeId(2), new NodeId(1), "away", "d-2", "", "", "", 0, false, 1, "", "", null);
        assertThat(HELLO.mismatch(stranger)).isEqualTo("n2 belongs to cluster 'away', n1 to cluster 'home'");
        Hello lost = new Hello(new NodeId(2), new NodeId(5), "home", "d-2", "", "", "", 0, false, 1, "", "", null);
        assertThat(HELLO.mismatch(lost)).startsWith("n2 expected n5 at this address but found n1");
        assertThat(HELLO.mismatch(
                        new Hello(new NodeId(2), new NodeId(1), "home", "d-2", "", "", "", 0, false, 1, "", "", null)))
                .isNull();
    }

    @Test
    void overlongOrMultilineFieldsAreRejected() {
        NodeId first = new NodeId(1);
        assertThatThrownBy(() -> new Hello(first, first, "a\nb", "", "", "", "", 0, false, 1, "", "", null))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Hello(
                        first, first, "x".repeat(Hello.TEXT_BYTES_MAX + 1), "", "", "", "", 0, false, 1, "", "", null))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void fieldsOfALaterReleaseAreIgnored() throws Exception {
        Hello hello = new Hello(new NodeId(1), new NodeId(2), "home", "d", "", "", "", 0, false, 9, "", "p", "uuid");
        ByteBuffer extended = ByteBuffer.allocate(Hello.LENGTH_MAX)
                .put(frame(hello))
                .putLong(-1)
                .flip();
        assertThat(Hello.decode(extended)).isEqualTo(hello);
    }
}
