package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.client.BalsaClient;
import io.balsa.client.NotAppliedException;
import io.balsa.port.http.server.HttpConfig;
import io.balsa.tls.TestAuthority;
import io.balsa.tls.TlsConfig;
import io.balsa.tls.TlsPort;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The HTTP port with TLS: who is served, and what is told to whom it is not. */
@Timeout(60)
final class TlsContractTest {
    private static final List<String> LOGGERS = List.of("io.balsa.tls.TlsPort", "io.balsa.http.HttpServer");

    private static final String GET = "GET /v1/limits HTTP/1.1\r\nHost: h\r\n\r\n";
    private static final TestAuthority AUTHORITY = new TestAuthority("Test CA");

    @TempDir
    Path directory;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

    @BeforeEach
    void listen() throws IOException {
        AUTHORITY.issue("n1", "localhost").write(directory, "n1");
        logged.start();
        for (String source : LOGGERS) {
            ((Logger) LoggerFactory.getLogger(source)).addAppender(logged);
        }
    }

    @AfterEach
    void close() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
        for (String source : LOGGERS) {
            ((Logger) LoggerFactory.getLogger(source)).detachAppender(logged);
        }
    }

    private TlsPort tls(boolean asksForCertificates, boolean optional) throws IOException {
        TlsPort tls = new TlsPort(TlsConfig.forClients(
                directory.resolve("n1.crt"),
                directory.resolve("n1.key"),
                asksForCertificates ? directory.resolve("ca.crt") : null,
                optional));
        opened.add(tls);
        return tls;
    }

    private int serve(@Nullable TlsPort tls) {
        TestServer server = new TestServer(HttpConfig.localhost(0), 2, true, tls);
        opened.add(server);
        return server.port;
    }

    private static SocketFactory client(TestAuthority.@Nullable Issued own) {
        return AUTHORITY.client(own).getSocketFactory();
    }

    private static void assertServed(SocketFactory sockets, int port) throws IOException {
        try (RawConnection wire = new RawConnection(sockets, port)) {
            assertThat(wire.send(GET).readResponse()).startsWith("HTTP/1.1 200 ");
        }
    }

    private void awaitLine(String... words) {
        await().untilAsserted(() -> assertThat(List.copyOf(logged.list))
                .extracting(ILoggingEvent::getFormattedMessage)
                .anySatisfy(line -> assertThat(line).contains(words)));
    }

    @Test
    void tls12AndTls13AreSupported() throws IOException {
        int port = serve(tls(false, false));
        for (String version : new String[] {"TLSv1.3", "TLSv1.2"}) {
            try (SSLSocket socket = (SSLSocket) client(null).createSocket("127.0.0.1", port)) {
                socket.setEnabledProtocols(new String[] {version});
                socket.startHandshake();
                assertThat(socket.getSession().getProtocol()).isEqualTo(version);
            }
        }
        assertServed(client(null), port);
    }

    @Test
    void tlsRenegotiationIsRejected() throws IOException {
        int port = serve(tls(false, false));
        try (SSLSocket socket = (SSLSocket) client(null).createSocket("127.0.0.1", port)) {
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            socket.setSoTimeout(60_000);
            byte[] request = "GET /livez HTTP/1.1\r\nHost: h\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
            socket.getOutputStream().write(request);
            assertThat(socket.getInputStream().read()).isEqualTo('H');
            assertThatThrownBy(() -> {
                        socket.startHandshake();
                        socket.getInputStream().readAllBytes();
                    })
                    .isInstanceOf(SSLException.class);
        }
    }

    @Test
    void plainHttpRequestGetsAHintToUseHttps() throws IOException {
        TlsPort tls = tls(false, false);
        int port = serve(tls);
        try (RawConnection wire = new RawConnection(port)) {
            assertThat(wire.send("PUT /v1/kv/a HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\n\r\nx")
                            .readResponse())
                    .startsWith("HTTP/1.1 400 ")
                    .contains("use https:// instead of http://", "\"outcome\":\"not_applied\"");
            assertThat(wire.isClosedByServer()).isTrue();
        }
        assertThat(tls.plainText()).isEqualTo(1);
        awaitLine("127.0.0.1 sent plain HTTP to an HTTPS port");
    }

    @Test
    void optionalTlsServesBothHttpAndHttps() throws IOException {
        TlsPort tls = tls(false, true);
        int port = serve(tls);
        assertServed(client(null), port);
        assertServed(SocketFactory.getDefault(), port);
        assertThat(tls.encrypted()).isEqualTo(1);
        assertThat(tls.plainText()).isEqualTo(1);
    }

    /** Whose bytes look like the beginning of a request that never ends. */
    @Test
    void tlsHandshakeOnAPlainPortFailsImmediatelyAndIsLogged() throws IOException {
        int port = serve(null);
        for (int i = 0; i < 20; i++) {
            try (SSLSocket socket = (SSLSocket) client(null).createSocket("127.0.0.1", port)) {
                socket.setSoTimeout(5_000);
                assertThatThrownBy(socket::startHandshake).isInstanceOf(SSLException.class);
            }
        }
        awaitLine("127.0.0.1 attempted TLS on a plain HTTP port", "--tls-cert");
        assertThat(logged.list).as("once in a while").hasSizeLessThan(10);
    }

    @Test
    void optionalClientCertificateIsVerified() throws IOException {
        int port = serve(tls(true, false));
        assertServed(client(null), port);
        assertServed(client(AUTHORITY.issue("alice")), port);

        Instant now = Instant.now();
        assertRefused(AUTHORITY.issue("EC", now.minus(Duration.ofDays(3)), now.minus(Duration.ofDays(1)), "bob"), port);
        awaitLine("http: rejected a connection from 127.0.0.1:", "the certificate for bob expired at 2");
        assertRefused(new TestAuthority("Test CA").issue("carol"), port);
        awaitLine("the certificate for carol was not issued by a trusted CA", "ca.crt");
    }

    private static void assertRefused(TestAuthority.Issued shown, int port) {
        assertThatThrownBy(() -> assertServed(client(shown), port)).isInstanceOf(IOException.class);
    }

    @Test
    void aClientThatDoesNotTrustTheServerIsLogged() throws IOException {
        int port = serve(tls(false, false));
        assertThatThrownBy(() ->
                        assertServed(new TestAuthority("Another").client(null).getSocketFactory(), port))
                .isInstanceOf(SSLException.class);
        awaitLine("rejected a connection from 127.0.0.1:", "the peer rejected this server's certificate");
    }

    @Test
    void aHealthCheckThatResetsItsConnectionIsNotAFailure() throws IOException {
        TlsPort tls = tls(false, false);
        int port = serve(tls);
        SSLSocketFactory sockets = AUTHORITY.client(null).getSocketFactory();
        for (int i = 0; i < 20; i++) {
            try (Socket tcp = new Socket(InetAddress.getLoopbackAddress(), port)) {
                tcp.setSoLinger(true, 0);
                ((SSLSocket) sockets.createSocket(tcp, "localhost", port, false)).startHandshake();
            }
        }
        assertServed(sockets, port);
        assertThat(List.copyOf(logged.list))
                .noneMatch(line -> line.getFormattedMessage().contains("rejected"));
        assertThat(tls.failed()).isZero();
    }

    @Test
    void aClientThatLeavesDuringTheHandshakeIsNotAFailure() throws IOException {
        TlsPort tls = tls(false, false);
        SSLEngine client = AUTHORITY.client(null).createSSLEngine();
        client.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), hello);
        try (RawConnection wire = new RawConnection(serve(tls))) {
            wire.send(Arrays.copyOf(hello.array(), hello.position())).shutdownOutput();
            var _ = wire.readUntilClosed();
        }
        assertThat(tls.failed()).isZero();
    }

    @Test
    void aClientThatStopsSendingRightAfterTheHandshakeGetsItsResponse() throws IOException {
        int port = serve(tls(false, false));
        SSLSocketFactory sockets = AUTHORITY.client(null).getSocketFactory();
        for (int i = 0; i < 10; i++) {
            try (CorkedSocket tcp = new CorkedSocket(port);
                    Socket client = sockets.createSocket(tcp, "localhost", port, true)) {
                String put = "PUT /v1/kv/k" + i + " HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\n\r\nx";
                client.getOutputStream().write(put.getBytes(StandardCharsets.US_ASCII));
                tcp.shutdownOutput();
                assertThat(client.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 201");
            }
        }
    }

    /** Sends its first write at once, and all later ones together with the end of the output. */
    private static final class CorkedSocket extends Socket {
        private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
        private boolean isCorked;

        CorkedSocket(int port) throws IOException {
            super(InetAddress.getLoopbackAddress(), port);
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                    (isCorked ? unsent : out).write(bytes, from, length);
                    isCorked = true;
                }
            };
        }

        @Override
        public void shutdownOutput() throws IOException {
            unsent.writeTo(super.getOutputStream());
            super.shutdownOutput();
        }
    }

    @Test
    @Tag("extended")
    void stalledHandshakeTimesOut() throws IOException {
        int port = serve(tls(false, false));
        long start = System.nanoTime();
        try (RawConnection silent = new RawConnection(port);
                RawConnection slow = new RawConnection(port)) {
            slow.send(new byte[] {22, 3, 1, 2, 0, 1});
            assertThat(silent.isClosedByServer()).isTrue();
            assertThat(slow.isClosedByServer()).isTrue();
        }
        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isBetween(Duration.ofSeconds(4), Duration.ofSeconds(15));
        awaitLine("the TLS handshake timed out");
    }

    @Test
    @Tag("slow")
    void newCertificatesAreUsedWithoutLosingAConnection() throws Exception {
        int port = serve(tls(false, false));
        AtomicBoolean done = new AtomicBoolean();
        AtomicInteger answers = new AtomicInteger();
        List<CompletableFuture<Void>> clients = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            String put = "PUT /v1/kv/renewal/" + i + " HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\n\r\nx";
            clients.add(CompletableFuture.runAsync(() -> {
                try (RawConnection wire = new RawConnection(client(null), port)) {
                    while (!done.get()) {
                        assertThat(wire.send(put).readResponse()).startsWith("HTTP/1.1 20");
                        answers.incrementAndGet();
                    }
                } catch (IOException lost) {
                    throw new AssertionError(lost);
                }
            }));
        }
        await().until(() -> answers.get() > 100);
        assertThat(certificateAt(port)).contains("CN=n1");
        AUTHORITY.issue("n1-renewed", "localhost").write(directory, "n1");
        await().atMost(Duration.ofSeconds(20)).until(() -> certificateAt(port).contains("CN=n1-renewed"));
        int before = answers.get();
        await().until(() -> answers.get() > before + 100);
        done.set(true);
        clients.forEach(CompletableFuture::join);
    }

    private static String certificateAt(int port) throws IOException {
        try (SSLSocket socket = (SSLSocket) client(null).createSocket("127.0.0.1", port)) {
            socket.startHandshake();
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0])
                    .getSubjectX500Principal()
                    .getName();
        }
    }

    /** In TLS 1.3, the client completes its side of a handshake even if the server has already closed the connection. */
    @Test
    @Tag("slow")
    void clientThatStallsInTheHandshakeSendsItsWriteOnANewConnection() throws Exception {
        TlsPort tls = tls(false, false);
        X509TrustManager stalling = new X509TrustManager() {
            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type) {
                await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1)).until(() -> tls.failed() > 0);
            }

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type) {
                throw new AssertionError("used only by a client");
            }

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        };
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new X509TrustManager[] {stalling}, null);
        try (BalsaClient client = BalsaClient.builder()
                .endpoints("https://localhost:" + serve(tls))
                .sslContext(context)
                .discovery(false)
                .connectTimeout(Duration.ofSeconds(3))
                .deadline(Duration.ofMinutes(2))
                .build()) {
            // This write is never sent twice, so only a response can make its outcome known.
            assertThatThrownBy(() -> client.access().newToken("missing"))
                    .isInstanceOfSatisfying(
                            NotAppliedException.class,
                            rejected -> assertThat(rejected.code()).isEqualTo("user_not_found"));
        }
    }
}
