package io.balsa.port.http.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.port.http.EventReader;
import io.balsa.port.http.RawConnection;
import io.balsa.port.http.TestServer;
import io.balsa.port.http.server.HttpConfig;
import io.vertx.core.Future;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Watches whose clients read slowly or leave, and whose server ends. */
class WatchSocketTest {
    private static final String VALUE = "x".repeat(100_000);
    /** More than the kernel and the server take for a connection that nobody reads, and than the log keeps. */
    private static final int CHANGES = 200;

    private final TestServer server = new TestServer(HttpConfig.localhost(0), 1);

    @AfterEach
    void close() {
        server.close();
    }

    private Socket connect(String target) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(16 << 10);
        socket.setSoTimeout(20_000);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port), 10_000);
        String request = "GET " + target + " HTTP/1.0\r\nAccept: application/x-ndjson\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private void put(int number) {
        assertThat(server.put("/v1/kv/slow/" + number % 7, VALUE).status()).isIn(200, 201);
    }

    @Test
    void stalledWatcherDoesNotBlockOthersAndLaterReceivesACompactedEvent() throws Exception {
        try (Socket slow = connect("/v1/watch?prefix=slow/");
                EventReader other = new EventReader(server, "/v1/watch?prefix=slow/")) {
            other.next();
            await().until(() -> server.node.watches.size() == 2 && server.node.watches.behind() == 0);
            for (int i = 1; i <= CHANGES; i++) {
                put(i);
                assertThat(other.next(1).get(0)).startsWith("put " + i + " ");
            }
            await().until(() -> server.node.watches.behind() == 1);
            assertThat(server.node.watches.oldestRevision()).isGreaterThan(CHANGES / 2);
            InputStream late = new BufferedInputStream(slow.getInputStream());
            String told = readUntil(late, "\"compacted\"");
            assertThat(told).contains("\"revision\":1,").endsWith("{\"type\":\"compacted\"");
            assertThat(readUntil(late, "\"progress\",\"revision\":" + CHANGES + "}"))
                    .doesNotContain("\"put\"");
            await().until(() -> server.node.watches.behind() == 0);
        }
        await().until(() -> server.node.watches.size() == 0);
    }

    @Test
    void slowClientReceivesEveryEvent() throws Exception {
        try (Socket slow = connect("/v1/watch?prefix=slow/")) {
            InputStream in = new BufferedInputStream(slow.getInputStream());
            readUntil(in, "\"progress\"");
            for (int i = 1; i <= 100; i++) {
                put(i);
                if (i % 5 == 0) {
                    readUntil(in, "\"revision\":" + i + ",");
                }
            }
        }
    }

    private static String readUntil(InputStream in, String end) throws IOException {
        StringBuilder read = new StringBuilder();
        while (read.length() < end.length() || read.indexOf(end, read.length() - end.length()) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException(
                        "the stream has ended behind " + read.substring(Math.max(0, read.length() - 200)));
            }
            read.append((char) next);
        }
        return read.toString();
    }

    @Test
    void shutdownSendsAFinalProgressEvent() throws Exception {
        try (EventReader events = new EventReader(server, "/v1/watch?key=a");
                RawConnection poll = new RawConnection(server.port)) {
            assertThat(events.next(1)).containsExactly("progress 0");
            server.put("/v1/kv/b", "x");
            poll.send("GET /v1/watch?key=a&wait=60s HTTP/1.1\r\nHost: h\r\n\r\n");
            await().until(() -> server.node.watches.size() == 2 && server.node.watches.behind() == 0);
            Future<Void> stopped = server.api.stop();
            assertThat(events.next(1)).containsExactly("progress 1");
            assertThat(events.next()).isNull();
            assertThat(poll.readResponse()).endsWith("{\"events\":[],\"next\":2}\n");
            stopped.toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
        }
    }

    @Test
    void longPollIsClosedWhenItsClientDisconnects() throws Exception {
        try (RawConnection poll = new RawConnection(server.port)) {
            poll.send("GET /v1/watch?wait=60s HTTP/1.1\r\nHost: h\r\n\r\n");
            await().until(() -> server.node.watches.size() == 1);
        }
        await().until(() -> server.node.watches.size() == 0);
    }
}
