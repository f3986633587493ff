package io.balsa.port.http.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.report.metrics.Metrics;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** A burst of new connections must not lengthen the passes of an event loop, for which all responses wait. */
final class NewConnectionsTest {
    /** More than the port accepts at once. */
    private static final int BURST = 300;

    private static final int PER_PASS_MAX = 48;

    private final CompletableFuture<Void> blocked = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final List<Integer> requestsPerPass = new CopyOnWriteArrayList<>();
    private final List<Socket> clients = new ArrayList<>();
    private final CompletableFuture<Integer> servedAheadOfTask = new CompletableFuture<>();
    private volatile Executor arrivalQueue = Runnable::run;
    private int requestsInThisPass;
    private int served;

    @Test
    void burstIsServedCompletelyButFewInEachPass() throws IOException {
        Vertx vertx = Vertx.vertx();
        try (Metrics metrics = new Metrics()) {
            HttpServer server = new HttpServer(HttpConfig.localhost(0), metrics, this::register);
            int port = server.start(vertx, 1).await();
            arrivalQueue = server.arrivalQueues().getFirst();
            send(port, "/block");
            blocked.join();
            for (int i = 0; i < BURST; i++) {
                send(port, "/count");
            }
            released.complete(null);

            for (Socket client : clients) {
                assertThat(client.getInputStream().readNBytes(4))
                        .asString(US_ASCII)
                        .isEqualTo("HTTP");
            }
            await().until(() ->
                    requestsPerPass.stream().mapToInt(count -> count).sum() == BURST);
            assertThat(requestsPerPass).allMatch(count -> count <= PER_PASS_MAX);
            // Short passes must not hide from the lease clock that new connections wait.
            assertThat(servedAheadOfTask.join()).isGreaterThan(PER_PASS_MAX);
        } finally {
            released.complete(null);
            for (Socket client : clients) {
                client.close();
            }
            vertx.close().await();
        }
    }

    private void register(Routes routes) {
        routes.get("/block", exchange -> {
            blocked.complete(null);
            released.join();
            exchange.response().send(Problem.badRequest("blocked"));
        });
        routes.get("/count", exchange -> {
            if (served++ == 0) {
                arrivalQueue.execute(() -> servedAheadOfTask.complete(served));
            }
            if (requestsInThisPass++ == 0) {
                Vertx.currentContext().runOnContext(_ -> {
                    requestsPerPass.add(requestsInThisPass);
                    requestsInThisPass = 0;
                });
            }
            exchange.response().send(Problem.badRequest("counted"));
        });
    }

    private void send(int port, String target) throws IOException {
        Socket client = new Socket(InetAddress.getLoopbackAddress(), port);
        clients.add(client);
        client.getOutputStream().write(("GET " + target + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(US_ASCII));
    }
}
