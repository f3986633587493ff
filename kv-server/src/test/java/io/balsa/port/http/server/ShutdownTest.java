package io.balsa.port.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.report.metrics.Metrics;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** A server stops while its clients wait, and reconnect as soon as they are dismissed. */
@Timeout(120)
final class ShutdownTest {
    private static final int WAITERS = 50;
    private static final int ROUNDS = 10;

    @Test
    void shutdownWithReconnectingClientsLogsNoStackTraces() throws Exception {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        root.addAppender(logged);
        Vertx vertx = Vertx.vertx();
        try (Metrics metrics = new Metrics()) {
            for (int round = 0; round < ROUNDS; round++) {
                stopWithWaiters(vertx, metrics);
            }
        } finally {
            vertx.close().await();
            root.detachAppender(logged);
        }
        assertThat(logged.list)
                .filteredOn(event -> event.getThrowableProxy() != null)
                .isEmpty();
    }

    private static void stopWithWaiters(Vertx vertx, Metrics metrics) throws InterruptedException {
        CountDownLatch waiting = new CountDownLatch(WAITERS);
        HttpServer server = new HttpServer(
                HttpConfig.localhost(0),
                metrics,
                routes -> routes.get("/wait", exchange -> {
                    exchange.beginLongWait(() -> exchange.response().send(Problem.stopping()));
                    waiting.countDown();
                }));
        int port = server.start(vertx, 2).await();
        AtomicBoolean stopped = new AtomicBoolean();
        List<Thread> clients = new ArrayList<>();
        for (int i = 0; i < WAITERS; i++) {
            clients.add(new Thread(() -> reconnect(port, "/wait", stopped)));
        }
        // These keep connections arriving at the moment of the stop.
        for (int i = 0; i < 8; i++) {
            clients.add(new Thread(() -> reconnect(port, "/other", stopped)));
        }
        clients.forEach(Thread::start);
        waiting.await();
        server.stop().await();
        stopped.set(true);
        for (Thread client : clients) {
            client.join();
        }
        await().until(() -> server.budgets().connections() == 0);
    }

    private static void reconnect(int port, String target, AtomicBoolean stopped) {
        String request = "GET " + target + " HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n";
        while (!stopped.get()) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                if (socket.getInputStream().read() < 0) {
                    return;
                }
            } catch (IOException portClosed) {
                return;
            }
        }
    }
}
