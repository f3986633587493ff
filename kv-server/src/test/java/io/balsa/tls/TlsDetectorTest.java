package io.balsa.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TlsDetectorTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @Test
    void handshakeTimeoutStartsWhenTheServerStartsToRead(@TempDir Path directory) throws IOException {
        Path token = Files.writeString(Files.createTempFile(directory, "operator", ".token"), "word".repeat(32));
        try (TlsPort port = new TlsPort(TlsConfig.forPeersWithToken(token, false))) {
            channel.freezeTime();
            channel.config().setAutoRead(false);
            port.accept(channel, _ -> {});
            assertThat(isOpenAfter(2 * TlsPort.HANDSHAKE_MILLIS_MAX)).isTrue();

            channel.config().setAutoRead(true);
            assertThat(isOpenAfter(TlsPort.HANDSHAKE_MILLIS_MAX - 1)).isTrue();
            assertThat(isOpenAfter(1)).isFalse();
        }
    }

    private boolean isOpenAfter(long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        return channel.isOpen();
    }
}
