package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.balsa.fuzz.FuzzTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.slf4j.LoggerFactory;

/**
 * All that one connection sends to a server whose node is within this process and dials nobody. It answers or hangs up, and has no
 * failure of its own to log.
 */
final class ServerFuzzTest implements FuzzTest {
    private static final String HOST = " HTTP/1.1\r\nHost: h\r\n";

    private final TestServer server = new TestServer();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.http");
    private final Failures failures = new Failures();

    ServerFuzzTest() {
        failures.start();
        logger.addAppender(failures);
    }

    /** What the server logs as a failure of its own, on any thread. */
    private static final class Failures extends AppenderBase<ILoggingEvent> {
        private final Queue<String> seen = new ConcurrentLinkedQueue<>();

        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel().isGreaterOrEqual(Level.ERROR)) {
                seen.add(event.getFormattedMessage());
            }
        }
    }

    @AfterEach
    void close() {
        logger.detachAppender(failures);
        server.close();
    }

    @Override
    public List<byte[]> examples() {
        return Stream.of(
                        "PUT /v1/kv/a?ttl=15s&prev" + HOST
                                + "If-None-Match: *\r\nIdempotency-Key: \"k\"\r\nContent-Length: 1\r\n\r\nx"
                                + "GET /v1/kv/a?raw&consistency=stale" + HOST + "If-None-Match: \"1\", \"2\"\r\n\r\n",
                        "GET /v1/kv?prefix=a&limit=1&reverse" + HOST + "Accept: application/json\r\n\r\n"
                                + "DELETE /v1/kv?start=a&end=b" + HOST + "\r\n",
                        post("/v1/locks/job?wait=10ms", "{\"ttl\":\"15s\",\"value\":\"me\"}"),
                        "GET /v1/locks?prefix=j" + HOST + "\r\nDELETE /v1/locks/job?fence=1" + HOST + "\r\n",
                        post("/v1/leases", "{\"ttl\":\"15s\"}") + post("/v1/leases/1/keepalive", ""),
                        post("/v1/txn", "{\"then\":[{\"incr\":{\"key\":\"n\"}}]}"),
                        post(
                                "/v1/batch",
                                "{\"operations\":[{\"op\":\"put\",\"key\":\"a\",\"value\":\"x\",\"ttl\":\"2s\"}]}"),
                        post(
                                "/v1/cluster/members",
                                "{\"id\":\"n4\",\"raftAddress\":\"127.0.0.1:1\",\"promote\":false}"),
                        post("/v1/cluster/leader", "{\"target\":\"n2\"}") + "GET /v1/cluster/elections?limit=5" + HOST
                                + "\r\n",
                        "GET /v1/watch?prefix=a&key=b&from=1&initial" + HOST + "Last-Event-ID: 5\r\n\r\n",
                        "GET /v1/status" + HOST + "\r\nGET /metrics" + HOST + "\r\nHEAD /openapi.yaml" + HOST + "\r\n")
                .map(text -> text.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    private static String post(String target, String body) {
        return "POST " + target + HOST + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    @Override
    public void check(byte[] input) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port)) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(input);
            socket.shutdownOutput();
            var _ = socket.getInputStream().readAllBytes();
        } catch (SocketException reset) {
            // It has hung up with some of the bytes unread.
        }
        assertThat(failures.seen).isEmpty();
    }
}
