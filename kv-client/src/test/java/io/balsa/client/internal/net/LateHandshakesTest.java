package io.balsa.client.internal.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Promise;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

/** When a caller waits for an unfinished handshake instead of starting another. */
final class LateHandshakesTest {
    private static final int WAIT_MILLIS = 1_000;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final LateHandshakes handshakes = new LateHandshakes();

    @Test
    void secondLateHandshakeShowsThatTheServerIsSlow() throws Exception {
        Promise<Channel> first = start();
        timeOut();
        assertThat(first.cause()).hasMessage("the TLS handshake timed out");
        assertThat(takesOver()).isFalse();

        var _ = start();
        timeOut();
        assertThat(takesOver()).isTrue();
    }

    @Test
    void overtakenHandshakesAreLeftToTheirHungServer() throws Exception {
        var _ = start();
        var _ = start();
        start().setSuccess(channel);
        timeOut();

        assertThat(takesOver()).isFalse();
    }

    @Test
    void unusedChannelIsClosedBeforeItsServerWouldCloseIt() throws Exception {
        var _ = start();
        timeOut();
        assertThat(channel.isOpen()).isTrue();

        advance(8_000);
        assertThat(channel.isOpen()).isFalse();
    }

    private Promise<Channel> start() throws Exception {
        Promise<Channel> result = channel.eventLoop().newPromise();
        TlsHandshake handshake = new TlsHandshake(
                channel, SSLContext.getDefault().createSSLEngine(), WAIT_MILLIS, UnaryOperator.identity());
        handshakes.awaitNew(handshake, result, WAIT_MILLIS);
        return result;
    }

    private boolean takesOver() {
        return handshakes.awaitLate(channel.remoteAddress(), channel.eventLoop().newPromise(), WAIT_MILLIS);
    }

    private void timeOut() {
        advance(WAIT_MILLIS);
    }

    private void advance(long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
    }
}
