package io.balsa.client.internal.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

final class LateHandshakesTest {
    @Test
    void unfinishedHandshakeIsNotTakenAndItsChannelIsClosedInTheEnd() throws Exception {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        LateHandshakes handshakes = new LateHandshakes();
        var engine = SSLContext.getDefault().createSSLEngine();

        handshakes.keep(new TlsHandshake(channel, engine, 1_000, UnaryOperator.identity()));
        assertThat(handshakes.take(channel.remoteAddress())).isEmpty();
        assertThat(channel.isOpen()).isTrue();

        channel.advanceTimeBy(8, TimeUnit.SECONDS);
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
    }
}
