package io.balsa.port.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.equalTo;

import io.balsa.report.metrics.Metrics;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Answers in pieces, over real sockets. */
class ResponseStreamTest {
    private static final int PIECE_BYTES = 32 << 10;
    private static final long PIECES = 8_192;
    /** What the kernel may hold of a connection's two directions, and more. */
    private static final long KERNEL_BYTES_MAX = 32 << 20;

    private final Vertx vertx = Vertx.vertx();
    private final Metrics metrics = new Metrics();
    private final AtomicLong written = new AtomicLong();
    private final AtomicInteger closed = new AtomicInteger();
    private final AtomicReference<Exchange> held = new AtomicReference<>();
    private final HttpServer server = new HttpServer(HttpConfig.localhost(0), metrics, this::register);

    @BeforeEach
    void start() {
        join(server.start(vertx, 1));
    }

    @AfterEach
    void stop() {
        join(vertx.close());
        metrics.close();
    }

    private static <T> T join(Future<T> future) {
        return future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(20, TimeUnit.SECONDS)
                .join();
    }

    private void register(Routes routes) {
        routes.get("/large", exchange -> exchange.response().stream(200, Headers.OCTETS, source(this::writeWhatFits)));
        routes.get(
                "/word",
                exchange -> exchange.response().stream(200, Headers.TEXT, source(stream -> {
                    stream.write(utf8("one "));
                    stream.write(utf8(""));
                    stream.write(utf8("word"));
                    stream.end();
                })));
        routes.get(
                "/later",
                exchange -> exchange.response().stream(200, Headers.TEXT, source(stream -> {
                    stream.write(utf8("now "));
                    new Thread(() -> exchange.resume(() -> {
                                stream.write(utf8("later"));
                                stream.end();
                            }))
                            .start();
                })));
        routes.get(
                "/endless",
                exchange -> exchange.response().stream(200, Headers.TEXT, source(stream -> {
                    stream.write(utf8("begun"));
                })));
        routes.get(
                "/broken",
                exchange -> exchange.response().stream(200, Headers.TEXT, source(stream -> {
                    stream.write(utf8("half"));
                    throw new IllegalStateException("as the test asked");
                })));
        routes.get("/held", held::set);
        routes.get("/whole", exchange -> exchange.response().send(200, Headers.TEXT, "whole"));
    }

    private ResponseStream.Source source(Consumer<ResponseStream> proceed) {
        return new ResponseStream.Source() {
            @Override
            public void proceed(ResponseStream stream) {
                proceed.accept(stream);
            }

            @Override
            public void stopping(ResponseStream stream) {
                stream.write(utf8(" and ended"));
                stream.end();
            }

            @Override
            public void closed() {
                closed.incrementAndGet();
            }
        };
    }

    private void writeWhatFits(ResponseStream stream) {
        while (stream.isWritable()) {
            long number = written.getAndIncrement();
            if (number == PIECES) {
                stream.end();
                return;
            }
            byte[] piece = new byte[PIECE_BYTES];
            ByteBuffer.wrap(piece).putLong(number);
            stream.write(ByteBuffer.wrap(piece));
        }
    }

    private static ByteBuffer utf8(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(64 << 10);
        socket.setSoTimeout(20_000);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()), 10_000);
        return socket;
    }

    private static Socket ask(Socket socket, String... targets) throws IOException {
        StringBuilder requests = new StringBuilder();
        for (String target : targets) {
            requests.append("GET ").append(target).append(" HTTP/1.1\r\nHost: h\r\n\r\n");
        }
        socket.getOutputStream().write(requests.toString().getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    /** What comes up to {@code end}, or the end of the connection. */
    private static String readTo(Socket socket, String end) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf(end) < 0) {
            int b = socket.getInputStream().read();
            if (b < 0) {
                break;
            }
            text.append((char) b);
        }
        return text.toString();
    }

    private HttpResponse<InputStream> get(String target) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + server.port() + target);
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofInputStream());
    }

    @Test
    void stalledClientPausesTheSourceAndReceivesEverythingAfterResuming() throws Exception {
        HttpResponse<InputStream> response = get("/large");
        AtomicLong before = new AtomicLong(-1);
        await().pollInterval(300, TimeUnit.MILLISECONDS)
                .until(() -> written.get() > 0 && before.getAndSet(written.get()) == written.get());
        assertThat(written.get() * PIECE_BYTES).isLessThan(KERNEL_BYTES_MAX);
        try (InputStream body = response.body()) {
            for (long number = 0; number < PIECES; number++) {
                byte[] piece = body.readNBytes(PIECE_BYTES);
                assertThat(piece).hasSize(PIECE_BYTES);
                assertThat(ByteBuffer.wrap(piece).getLong()).isEqualTo(number);
            }
            assertThat(body.read()).isNegative();
        }
        await().untilAtomic(closed, equalTo(1));
    }

    @Test
    void sourceIsNotifiedWhenTheClientDisconnects() throws Exception {
        int gone = 0;
        for (String target : new String[] {"/endless", "/large"}) {
            try (Socket socket = ask(connect(), target)) {
                assertThat(readTo(socket, "\r\n\r\n")).contains("transfer-encoding: chunked");
            }
            await().untilAtomic(closed, equalTo(++gone));
        }
        await().untilAsserted(() -> assertThat(metrics.scrape(null).text())
                .contains("balsa_http_connections 0.0")
                .contains("route=\"/endless\",status=\"499\""));
    }

    @Test
    void pipelinedResponsesStayInOrderAroundAStream() throws Exception {
        try (Socket socket = ask(connect(), "/whole", "/word", "/whole", "/later", "/word", "/whole")) {
            assertThat(readTo(socket, "whole")).startsWith("HTTP/1.1 200 OK").contains("content-length: 5");
            assertThat(readTo(socket, "0\r\n\r\n")).endsWith("\r\n\r\n4\r\none \r\n4\r\nword\r\n0\r\n\r\n");
            assertThat(readTo(socket, "whole")).contains("content-length: 5");
            assertThat(readTo(socket, "0\r\n\r\n")).endsWith("4\r\nnow \r\n5\r\nlater\r\n0\r\n\r\n");
            assertThat(readTo(socket, "0\r\n\r\n")).contains("word");
            assertThat(readTo(socket, "whole")).contains("content-length: 5");
        }
    }

    @Test
    void responseToHttpHeadHasNoBodyAndHttp10StreamEndsByClosingTheConnection() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream()
                    .write("HEAD /word HTTP/1.1\r\nHost: h\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(readTo(socket, "\r\n\r\n")).startsWith("HTTP/1.1 200 OK");
            assertThat(readTo(ask(socket, "/whole"), "whole")).startsWith("HTTP/1.1 200 OK");
            socket.getOutputStream().write("GET /word HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(readTo(socket, "never")).doesNotContain("chunked").endsWith("\r\n\r\none word");
        }
    }

    @Test
    void connectionCloseTakesEffectAfterTheLastChunk() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream()
                    .write("GET /later HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            assertThat(readTo(socket, "never")).contains("connection: close").endsWith("later\r\n0\r\n\r\n");
        }
    }

    @Test
    void sourceFailureClosesTheConnectionWithoutATerminalChunk() throws Exception {
        try (Socket socket = ask(connect(), "/broken")) {
            assertThat(readTo(socket, "never")).doesNotContain("0\r\n\r\n");
        }
        await().untilAtomic(closed, equalTo(1));
    }

    @Test
    void streamStartedDuringShutdownEndsImmediately() throws Exception {
        try (Socket socket = ask(connect(), "/held")) {
            await().until(() -> held.get() != null);
            Future<Void> stopped = server.stop();
            Exchange first = Objects.requireNonNull(held.get());
            ResponseStream.Source endless = source(stream -> stream.write(utf8("begun")));
            vertx.setTimer(100, fired -> first.resume(() -> first.response().stream(200, Headers.TEXT, endless)));
            assertThat(readTo(socket, "never")).contains("begun").endsWith(" and ended\r\n0\r\n\r\n");
            join(stopped);
        }
    }

    @Test
    void shutdownEndsOpenStreamsCleanly() throws Exception {
        try (Socket socket = ask(connect(), "/endless")) {
            assertThat(readTo(socket, "begun")).startsWith("HTTP/1.1 200 OK");
            Future<Void> stopped = server.stop();
            assertThat(readTo(socket, "never")).endsWith(" and ended\r\n0\r\n\r\n");
            join(stopped);
        }
    }
}
