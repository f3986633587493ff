package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.port.http.server.ConnectionClass;
import io.balsa.port.http.server.HttpConfig;
import io.balsa.tls.TlsPort;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.management.ObjectName;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The life of a connection: fragmented input, slow readers, half-closed sockets and shutdown. */
class ConnectionTest {
    private static final String HOST = "Host: h\r\n";
    private static final String BATCH = "{\"operations\":[{\"op\":\"put\",\"key\":\"batch\",\"value\":\"x\"}]}";

    private TestServer server;

    /** Else the JDK's, where the native ones cannot be loaded. */
    boolean nativeSockets() {
        return true;
    }

    /** Null: connections are in plain text. */
    @Nullable
    TlsPort tls() {
        return null;
    }

    SocketFactory sockets() {
        return SocketFactory.getDefault();
    }

    @BeforeEach
    void start() {
        server = new TestServer(HttpConfig.localhost(0), 2, nativeSockets(), tls());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private RawConnection wire() throws IOException {
        return new RawConnection(sockets(), server.port);
    }

    private static String put(String key, String value) {
        return "PUT /v1/kv/" + key + " HTTP/1.1\r\n" + HOST + "Content-Length: " + value.length() + "\r\n\r\n" + value;
    }

    private static String get(String target) {
        return "GET " + target + " HTTP/1.1\r\n" + HOST + "\r\n";
    }

    private static String batch() {
        return "POST /v1/batch HTTP/1.1\r\n" + HOST + "Content-Type: application/json\r\nContent-Length: "
                + BATCH.length() + "\r\n\r\n" + BATCH;
    }

    private void awaitNoConnection() {
        await().untilAsserted(() -> assertThat(server.metrics.scrape(null).text())
                .contains("balsa_http_connections 0.0")
                .contains("balsa_http_in_flight_requests 0.0"));
    }

    @Test
    void fragmentedRequestsGetResponsesInOrder() throws IOException {
        String requests = get("/v1/kv/pieces")
                + put("pieces", "one")
                + put("pieces", "two")
                + get("/v1/kv/pieces?raw")
                + batch()
                + put("pieces", "y".repeat(70_000))
                + get("/v1/kv/pieces?raw");
        for (int piece : new int[] {requests.length(), 1_000, 97, 40}) {
            try (RawConnection wire = wire()) {
                CompletableFuture<Void> sent = CompletableFuture.runAsync(() -> {
                    try {
                        for (int at = 0; at < requests.length(); at += piece) {
                            wire.send(requests.substring(at, Math.min(requests.length(), at + piece)));
                        }
                    } catch (IOException broken) {
                        throw new AssertionError(broken);
                    }
                });
                assertThat(wire.readResponse()).contains("HTTP/1.1 ");
                assertThat(wire.readResponse()).contains("\"key\":\"pieces\"");
                assertThat(wire.readResponse()).contains("\"key\":\"pieces\"");
                assertThat(wire.readResponse()).endsWith("\r\n\r\ntwo");
                assertThat(wire.readResponse()).contains("\"results\":[");
                assertThat(wire.readResponse()).contains("\"key\":\"pieces\"");
                assertThat(wire.readResponse()).endsWith("y".repeat(70_000));
                sent.join();
                assertThat(wire.send(put("pieces", "z")).readResponse()).startsWith("HTTP/1.1 200 ");
            }
        }
        awaitNoConnection();
    }

    @Test
    void shutdownClosesIdleConnectionsAtOnceAndBusyOnesAfterTheirResponse() throws Exception {
        try (RawConnection idle = wire();
                RawConnection busy = wire()) {
            assertThat(idle.send(put("idle", "x")).readResponse()).startsWith("HTTP/1.1 201 ");
            assertThat(busy.send(put("busy", "x")).readResponse()).startsWith("HTTP/1.1 201 ");
            server.node.hold();
            busy.send(put("busy", "y"));
            await().until(() -> server.node.writes() == 3);
            CompletableFuture<Void> stopped =
                    server.api.stop().toCompletionStage().toCompletableFuture();
            assertThat(idle.isClosedByServer()).isTrue();
            server.node.release();
            assertThat(busy.readResponse()).startsWith("HTTP/1.1 200 ");
            assertThat(busy.isClosedByServer()).isTrue();
            stopped.get(5, TimeUnit.SECONDS);
        }
        awaitNoConnection();
    }

    /** More than the kernel takes at once: the rest goes when the client has read. */
    @Test
    @Tag("extended")
    void slowReaderReceivesAllOfItsResponses() throws IOException {
        String value = "v".repeat(1_000_000);
        try (RawConnection wire = wire()) {
            assertThat(wire.send(put("late", value)).readResponse()).startsWith("HTTP/1.1 201 ");
            long reads = server.node.reads();
            for (int i = 0; i < 7; i++) {
                wire.send(get("/v1/kv/late?raw"));
            }
            await().until(() -> server.node.reads() == reads + 7);
            for (int i = 0; i < 7; i++) {
                assertThat(wire.readResponse()).endsWith(value);
            }
        }
    }

    @Test
    @Tag("extended")
    void closedConnectionsDoNotLeakMemory() throws Exception {
        long before = connectionsInMemory();
        for (int i = 0; i < 100; i++) {
            try (RawConnection wire = wire()) {
                assertThat(wire.send(put("forgotten", "x")).readResponse()).startsWith("HTTP/1.1 20");
            }
        }
        awaitNoConnection();
        assertThat(connectionsInMemory()).isLessThan(before + 50);
    }

    private static long connectionsInMemory() throws Exception {
        String histogram = (String) ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {new String[0]},
                        new String[] {String[].class.getName()});
        return histogram
                .lines()
                .map(line -> line.trim().split("\\s+", -1))
                .filter(line -> line.length > 3 && line[3].equals(ConnectionClass.NAME))
                .mapToLong(line -> Long.parseLong(line[1]))
                .sum();
    }

    @Test
    void disconnectAtAnyPointOfARequestReleasesItsBudgets() throws IOException {
        for (int i = 0; i < 40; i++) {
            try (RawConnection wire = wire()) {
                wire.send(put("half/" + i, "x").substring(0, 20 + i));
            }
            try (RawConnection wire = wire()) {
                wire.send(put("gone/" + i, "x"));
            }
        }
        awaitNoConnection();
    }

    @Test
    void shutdownDoesNotTruncateAResponseThatIsStillBeingSent() throws Exception {
        try (RawConnection wire = wire()) {
            assertThat(wire.send(put("zeros", "\0".repeat(1 << 20))).readResponse())
                    .startsWith("HTTP/1.1 201 ");
            wire.send(get("/v1/kv/zeros")); // As JSON, this is more than the kernel buffers.
            await().until(() -> !server.metrics.scrape(null).text().contains("balsa_http_unsent_bytes 0.0"));
            CompletableFuture<Void> stopped =
                    server.api.stop().toCompletionStage().toCompletableFuture();
            assertThat(wire.readResponse()).hasSizeGreaterThan(6 << 20).endsWith("}\n");
            stopped.get(5, TimeUnit.SECONDS);
        }
    }

    @Test
    void clientThatClosesItsSendingSideGetsTheResponsesToItsCompleteRequests() throws IOException {
        String large = "y".repeat(70_000);
        for (String incomplete : new String[] {"", put("third", "xx").replaceFirst("x$", "")}) {
            try (RawConnection wire = wire()) {
                server.node.hold();
                long writes = server.node.writes();
                wire.send(put("half", large) + get("/v1/kv/half?raw") + incomplete)
                        .shutdownOutput();
                await().during(Duration.ofMillis(100)).until(() -> server.node.writes() == writes + 1);
                server.node.release();
                assertThat(wire.readResponse()).startsWith("HTTP/1.1 20");
                assertThat(wire.readResponse()).endsWith(large);
                assertThat(wire.isClosedByServer()).isTrue();
                assertThat(server.node.writes()).isEqualTo(writes + 1);
            }
        }
        awaitNoConnection();
    }

    /** The server cannot tell these from clients that have left. */
    @Test
    void watchesAndLockWaitsEndWhenTheClientClosesItsSendingSide() throws IOException {
        String lock = "POST /v1/locks/a?wait=60s HTTP/1.1\r\n" + HOST + "Content-Length: 13\r\n\r\n{\"ttl\":\"60s\"}";
        try (RawConnection holder = wire()) {
            assertThat(holder.send(lock).readResponse()).startsWith("HTTP/1.1 20");
        }
        for (String request : new String[] {lock, get("/v1/watch?prefix=w"), get("/v1/watch?prefix=w&wait=60s")}) {
            for (boolean isAtOnce : new boolean[] {false, true}) {
                try (RawConnection wire = wire()) {
                    int before = waits();
                    wire.send(request);
                    await().until(() -> isAtOnce || waits() == before + 1);
                    wire.shutdownOutput();
                    assertThat(wire.readUntilClosed()).doesNotContain("HTTP/1.1 4", "fence");
                    awaitNoConnection();
                    await().until(() -> server.node.watches.size() == 0);
                }
            }
        }
        try (RawConnection wire = wire()) {
            await().untilAsserted(
                            () -> assertThat(wire.send(get("/v1/locks/a?queue")).readResponse())
                                    .contains("\"queue\":[]"));
        }
    }

    @Test
    void requestsThatBeginAfterTheClientHasStoppedSendingNeitherLockNorWait() throws IOException {
        String lock = "POST /v1/locks/b HTTP/1.1\r\n" + HOST + "Content-Length: 13\r\n\r\n{\"ttl\":\"60s\"}";
        try (RawConnection wire = wire()) {
            server.node.hold();
            wire.send(put("early", "x") + lock + get("/v1/watch?prefix=w&wait=60s"))
                    .shutdownOutput();
            await().during(Duration.ofMillis(500)).until(() -> server.node.writes() == 1);
            server.node.release();
            assertThat(wire.readResponse()).startsWith("HTTP/1.1 201 ");
            // Only epoll reports the end of the input while a socket is not being read.
            String locked = server.vertx.isNativeTransportEnabled() ? "both directions" : "fence";
            assertThat(wire.readResponse()).contains(locked);
            assertThat(wire.isClosedByServer()).isTrue();
        }
    }

    @Test
    void backupIsCompleteForAClientThatClosesItsSendingSide() throws IOException {
        try (RawConnection wire = wire()) {
            wire.send(get("/v1/snapshot")).shutdownOutput();
            assertThat(wire.readUntilClosed()).startsWith("HTTP/1.1 200 ").endsWith("\r\n0\r\n\r\n");
        }
    }

    private int waits() {
        return server.node.lockWaits() + server.node.watches.size();
    }
}
