package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.port.http.server.HttpConfig;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests whose client gave up while the server's only event loop was blocked. */
@Timeout(120)
final class PausedServerTest {
    @Test
    void lockIsNotGrantedToAClientThatHasLeft() throws IOException {
        Vertx vertx =
                Vertx.vertx(new VertxOptions().setPreferNativeTransport(true).setEventLoopPoolSize(1));
        try (TestServer server = new TestServer(vertx, HttpConfig.localhost(0), 1, null)) {
            assumeTrue(server.vertx.isNativeTransportEnabled(), "only epoll reports the end together with the data");
            Semaphore paused = new Semaphore(0);
            Semaphore resumed = new Semaphore(0);
            server.vertx.runOnContext(_ -> {
                paused.release();
                resumed.acquireUninterruptibly();
            });
            paused.acquireUninterruptibly();
            try (RawConnection wire = new RawConnection(server.port)) {
                wire.send("POST /v1/locks/a HTTP/1.1\r\nHost: h\r\nContent-Length: 13\r\n\r\n{\"ttl\":\"60s\"}")
                        .shutdownOutput();
                resumed.release();
                assertThat(wire.readResponse()).startsWith("HTTP/1.1 400 ").contains("both directions");
            } finally {
                resumed.release();
            }
            assertThat(server.node.writes()).isZero();
        }
    }
}
