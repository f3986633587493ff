package io.balsa.port.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.base.platform.VertxInternals;
import io.netty.channel.Channel;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ListeningSocketTest {
    private static final int RESERVE = 128;
    private static final int CLIENTS = 200;
    private static final ConditionFactory SOON = await().pollInSameThread().pollInterval(Duration.ofMillis(1));

    private final ListeningSocket listening = new ListeningSocket(RESERVE);
    private final List<Channel> accepted = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void burstWaitsInTheBacklogUntilEarlierConnectionsAreAdmittedOrClosed(boolean nativeSockets) throws IOException {
        Vertx vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(nativeSockets));
        List<Socket> clients = new ArrayList<>();
        try {
            int port = listen(vertx);
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(new Socket(InetAddress.getLoopbackAddress(), port));
                SOON.until(() -> !accepted.isEmpty());
            }
            await().during(Duration.ofMillis(200)).until(() -> accepted.size() >= 128);
            assertThat(accepted)
                    .as("connections that wait for their event loop")
                    .hasSizeLessThanOrEqualTo(1 + 128 + 16);

            await().during(Duration.ofMillis(200)).until(() -> {
                accepted.forEach(listening::reserved);
                return accepted.size() >= RESERVE + 32;
            });
            assertThat(accepted).hasSizeLessThanOrEqualTo(1 + RESERVE + 32 + 16); // NIO accepts up to 16 at once.

            for (int i = 0; i < CLIENTS; i++) {
                int next = i;
                SOON.until(() -> accepted.size() > next);
                if (next % 2 == 0) {
                    listening.admitted(accepted.get(next));
                } else {
                    var _ = accepted.get(next).close();
                }
            }
        } finally {
            for (Socket client : clients) {
                client.close();
            }
            vertx.close().await();
        }
    }

    private int listen(Vertx vertx) {
        return vertx.createNetServer()
                .connectHandler(socket -> {
                    Channel channel = VertxInternals.channel(socket);
                    listening.discoverFrom(channel);
                    accepted.add(channel);
                })
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
    }
}
