package io.balsa.port.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PacedReadsTest {
    private final Queue<Runnable> passes = new ArrayDeque<>();
    private long nanos;
    private int socketReads;
    private final LoopPacer pacer = new LoopPacer(passes::add, () -> nanos);
    private final EmbeddedChannel channel = new EmbeddedChannel(
            new ChannelOutboundHandlerAdapter() {
                @Override
                public void read(ChannelHandlerContext context) {
                    socketReads++;
                }
            },
            new PacedReads(pacer));

    @AfterEach
    void closeChannel() {
        channel.finishAndReleaseAll();
    }

    @Test
    void largeReadPausesTheConnectionOnlyAfterTheTimeSliceIsSpent() {
        receive(LoopPacer.SMALL_BODY_BYTES);
        assertThat(channel.config().isAutoRead()).isTrue();

        nanos += LoopPacer.ROUND_NANOS;
        receive(LoopPacer.SMALL_BODY_BYTES);
        int readsBefore = socketReads;
        channel.read();
        assertThat(channel.config().isAutoRead()).isFalse();
        assertThat(socketReads).as("after the codec asked for more").isEqualTo(readsBefore);

        passes.remove().run();
        assertThat(channel.config().isAutoRead()).isTrue();
        assertThat(socketReads).isGreaterThan(readsBefore);
    }

    @Test
    void newConnectionWaitsForItsTurnBeforeTheFirstRead() {
        nanos += LoopPacer.ROUND_NANOS;
        EmbeddedChannel late = new EmbeddedChannel(new PacedReads(pacer));
        assertThat(late.config().isAutoRead()).isFalse();

        passes.remove().run();
        assertThat(late.config().isAutoRead()).isTrue();
        late.finishAndReleaseAll();
    }

    @Test
    void smallReadsNeverPauseTheConnection() {
        receive(LoopPacer.SMALL_BODY_BYTES);
        nanos += LoopPacer.ROUND_NANOS;
        receive(LoopPacer.SMALL_BODY_BYTES - 1);
        receive(LoopPacer.SMALL_BODY_BYTES - 1);
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void closedConnectionLeavesTheQueue() {
        receive(LoopPacer.SMALL_BODY_BYTES);
        nanos += LoopPacer.ROUND_NANOS;
        receive(LoopPacer.SMALL_BODY_BYTES);
        channel.finishAndReleaseAll();

        passes.remove().run();
        assertThat(passes).as("further time slices").isEmpty();
    }

    private void receive(int bytes) {
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
    }
}
