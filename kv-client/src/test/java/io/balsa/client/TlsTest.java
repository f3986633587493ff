package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Response;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** TLS against servers with good and bad certificates, and what is said when it does not come about. */
@Timeout(120)
final class TlsTest {
    /** Far longer than a failure that cannot pass may take. */
    private static final Duration LONG = Duration.ofMinutes(1);

    @TempDir
    private static Path directory;

    private static TestCertificates certificates;
    private static Path authority;

    @BeforeAll
    static void makeCertificates() throws Exception {
        certificates = new TestCertificates(directory);
        certificates.issue("server", "ip:127.0.0.1,dns:localhost");
        certificates.issue("expired", "ip:127.0.0.1", "-startdate", "-10d", "-validity", "5");
        certificates.issue("elsewhere", "dns:elsewhere.example");
        certificates.issue("client", "dns:client");
        certificates.generate("stranger", "-ext", "san=ip:127.0.0.1");
        authority = certificates.pem("ca");
    }

    private static FakeTls tls(String name, boolean wantsCertificate, String protocol) throws Exception {
        return new FakeTls(certificates.context(name), wantsCertificate, protocol);
    }

    private static FakeTls tls(String name) throws Exception {
        return tls(name, false, "TLSv1.3");
    }

    private static ClientBuilder client(String... urls) {
        return withoutTrust(urls).trust(authority);
    }

    private static ClientBuilder withoutTrust(String... urls) {
        return BalsaClient.builder().endpoints(urls).deadline(LONG).connectTimeout(Duration.ofSeconds(20));
    }

    private static Response found(FakeServer.Request request) {
        return Response.found("k", "v", 57);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void callsAndWatchesGoThroughTls(String protocol) throws Exception {
        try (FakeServer server = new FakeServer(TlsTest::found, tls("server", false, protocol));
                FakeStream stream = new FakeStream(
                        (target, out) -> out.put(58, "a").progress(58).hang(), tls("server", false, protocol));
                BalsaClient calls = client(server.url()).build();
                BalsaClient watches = client(stream.url()).build()) {
            assertThat(server.url()).startsWith("https://");
            assertThat(calls.get("k").orElseThrow().valueText()).isEqualTo("v");
            assertThat(calls.get("k")).isPresent();
            RecordingListener heard = new RecordingListener();
            watches.watch(Watched.prefix("a"), heard);
            heard.expect("58 +a", "progress 58");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "stranger | not signed by a CA in",
                "expired | has expired",
                "elsewhere | is not valid for 127.0.0.1",
            })
    void badCertificateFailsImmediatelyWithTheReason(String name, String reason) throws Exception {
        try (FakeServer server = new FakeServer(TlsTest::found, tls(name));
                BalsaClient client = client(server.url()).build()) {
            assertThatThrownBy(() -> client.put("k", "v"))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining(reason)
                    .hasMessageContaining(server.url())
                    .extracting(failure -> ((BalsaException) failure).code())
                    .isEqualTo("tls_failed");
            assertThatThrownBy(() -> client.get("k")).hasMessageContaining(reason);
            assertThat(server.requests()).isEmpty();
        }
    }

    @Test
    @Tag("extended")
    void caWithTheSameNameButAnotherKeyFailsEveryKindOfCall(@TempDir Path other) throws Exception {
        Duration wait = Duration.ofSeconds(20);
        try (FakeServer server = new FakeServer(TlsTest::found, tls("server"));
                BalsaClient client = withoutTrust(server.url())
                        .trust(new TestCertificates(other).pem("ca"))
                        .build();
                Warnings warnings = new Warnings(BalsaClient.class)) {
            List<Callable<?>> calls = List.of(
                    () -> client.put("k", "v"),
                    () -> client.cached("k"),
                    () -> client.watch(Watched.key("k"), changes -> {}),
                    () -> client.backup(OutputStream.nullOutputStream()),
                    () -> client.lock("k").acquire(wait),
                    () -> client.semaphore("k", 1).acquire(wait));
            for (Callable<?> call : calls) {
                assertThatThrownBy(call::call)
                        .hasMessageContaining("a CA in")
                        .isInstanceOfSatisfying(
                                NotAppliedException.class,
                                failure -> assertThat(failure.code()).isEqualTo("tls_failed"));
            }
            client.watch(Watched.key("k").initial(), changes -> {});
            assertThat(warnings.containing("tls_failed")).isOne();
        }
    }

    @Test
    void callFailsOverFromAServerWithABadCertificate() throws Exception {
        try (FakeServer bad = new FakeServer(TlsTest::found, tls("expired"));
                FakeServer good = new FakeServer(TlsTest::found, tls("server"))) {
            for (int i = 0; i < 4; i++) { // Whichever is asked first.
                try (BalsaClient client = client(bad.url(), good.url()).build()) {
                    assertThat(client.get("k")).isPresent();
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void clientCertificateIsSentWhenTheServerRequiresIt(String protocol) throws Exception {
        String body = found(new FakeServer.Request("GET", "", "", Map.of(), "")).body();
        String answer = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        try (FixedResponseServer server = new FixedResponseServer(answer, tls("server", true, protocol))) {
            String url = "https://127.0.0.1:" + server.port();
            try (BalsaClient without = client(url).build()) {
                assertThatThrownBy(() -> without.put("k", "v"))
                        .isInstanceOf(NotAppliedException.class)
                        .hasMessageContaining("requires a client certificate");
            }
            try (BalsaClient wrong = client(url)
                    .certificate(certificates.pem("stranger"), certificates.key("stranger"))
                    .build()) {
                assertThatThrownBy(() -> wrong.put("k", "v"))
                        .isInstanceOf(NotAppliedException.class)
                        .hasMessageContaining("rejected the client certificate");
            }
            assertThat(server.responseCount()).isZero();
            try (BalsaClient with = client(url)
                    .certificate(certificates.pem("client"), certificates.key("client"))
                    .build()) {
                assertThat(with.get("k")).isPresent();
            }
        }
    }

    @Test
    void keyStoresAndContextsProvideMutualTlsAndVerifyTheHostName() throws Exception {
        try (FakeServer server = new FakeServer(TlsTest::found, tls("server", true, "TLSv1.3"));
                FakeServer misnamed = new FakeServer(TlsTest::found, tls("elsewhere"))) {
            for (ClientBuilder builder : List.of(
                    withoutTrust().sslContext(certificates.context("client")),
                    withoutTrust()
                            .trustStore(certificates.trustStore())
                            .keyStore(certificates.keyStore("client"), TestCertificates.PASSWORD.toCharArray()))) {
                try (BalsaClient right = builder.endpoints(server.url()).build();
                        BalsaClient wrong = builder.endpoints(misnamed.url()).build()) {
                    assertThat(right.get("k")).isPresent();
                    assertThatThrownBy(() -> wrong.get("k")).hasMessageContaining("is not valid for 127.0.0.1");
                }
            }
        }
    }

    @Test
    @Tag("extended")
    void candidateReportsAFailedHandshakeUntilItsContextIsReplaced() throws Exception {
        AtomicReference<SSLContext> context = new AtomicReference<>(SSLContext.getDefault());
        try (FakeServer server = new FakeServer(new FakeLocks(), tls("server"));
                BalsaClient client =
                        withoutTrust(server.url()).sslContext(context::get).build();
                LeaderElection election = client.elect("job", "", held -> new CountDownLatch(1).await())) {
            Await.until(() -> election.lastError().isPresent());
            assertThat(election.lastError().orElseThrow())
                    .hasMessageContainingAll(server.url(), "not signed by a CA in the client's SSLContext");
            context.set(certificates.context("client"));
            Await.until(election::isLeader);
            assertThat(election.lastError()).isEmpty();
        }
    }

    @Test
    void unusableStoresAndContextsAreRejected() throws Exception {
        String url = "https://127.0.0.1:1";
        assertThatIllegalArgumentException()
                .isThrownBy(() -> withoutTrust().keyStore(certificates.keyStore("client"), "wrong".toCharArray()))
                .withMessageContaining("the key store cannot be used");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> withoutTrust().keyStore(certificates.trustStore(), new char[0]))
                .withMessageContaining("no private key");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> withoutTrust().trustStore(KeyStore.getInstance("PKCS12")))
                .withMessageContaining("the trust store cannot be used");
        assertThatIllegalArgumentException()
                .isThrownBy(withoutTrust(url).sslContext(SSLContext.getInstance("TLS"))::build)
                .withMessageContaining("not initialized");
        assertThatIllegalArgumentException()
                .isThrownBy(client(url).trustStore(certificates.trustStore())::build)
                .withMessageContaining("only one of");
    }

    @Test
    void httpsCallToAPlainHttpServerFailsWithAnErrorSayingItIsNotTls() throws Exception {
        try (FixedResponseServer server =
                        new FixedResponseServer("HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n", null);
                BalsaClient client =
                        client("https://127.0.0.1:" + server.port()).build()) {
            assertThatThrownBy(() -> client.put("k", "v"))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("plain HTTP, not TLS");
        }
    }

    @Test
    void redirectsBetweenHttpAndHttpsAreFollowedWhenHttpIsConfigured() throws Exception {
        try (FakeServer plain = new FakeServer(request -> Response.written(57));
                FakeServer secure = new FakeServer(request -> Response.written(58), tls("server"))) {
            plain.script(request -> Response.redirect(secure.url() + request.target()));
            try (BalsaClient client = client(plain.url()).batching(false).build()) {
                assertThat(client.put("k", "v").modRevision()).isEqualTo(58);
            }
            plain.script(request -> Response.written(57));
            secure.leading().script(request -> Response.redirect(plain.url() + request.target()));
            try (BalsaClient client =
                    client(secure.url(), plain.url()).batching(false).build()) {
                assertThat(client.put("k", "v").modRevision()).isEqualTo(57);
                assertThat(secure.calls()).hasSizeGreaterThan(1);
            }
        }
    }

    @Test
    @Tag("extended")
    void httpsOnlyClientSendsNothingToAPlainHttpAddress() throws Exception {
        try (FakeServer plain = new FakeServer(request -> Response.written(57));
                FakeServer secure =
                        new FakeServer(request -> Response.redirect(plain.url() + request.target()), tls("server"));
                BalsaClient client =
                        client(secure.url()).deadline(Duration.ofSeconds(2)).build()) {
            // Its outcome is unknown if it was sent to the server of https once more when the time was over.
            assertThatThrownBy(() -> client.put("k", "v"))
                    .isInstanceOf(BalsaException.class)
                    .hasMessageContaining(plain.url() + " (")
                    .hasMessageContaining("all configured endpoints use https://");
            assertThatThrownBy(() -> client.status(plain.url())).hasMessageContaining("plain HTTP is not allowed");
            assertThat(plain.requests()).isEmpty();
        }
    }

    /** It goes to the plain addresses that the client was given, as it would without TLS beside them. */
    @Test
    void tokenIsNotSentOnARedirectToAnUnconfiguredHttpAddress() throws Exception {
        try (FakeServer given = new FakeServer(request -> Response.written(57));
                FakeServer another = new FakeServer(request -> Response.written(57));
                FakeServer secure = new FakeServer(
                                request -> Response.redirect(another.url() + request.target()), tls("server"))
                        .leading();
                BalsaClient client = client(secure.url(), given.url())
                        .token("balsa_secret")
                        .batching(false)
                        .build()) {
            for (int i = 0; i < 4; i++) {
                assertThat(client.put("k", "v").modRevision()).isEqualTo(57);
            }
            assertThatThrownBy(() -> client.status(another.url()))
                    .hasMessageContaining("sends its token over plain HTTP only to");
            assertThat(another.requests()).isEmpty();
            assertThat(secure.requests())
                    .isNotEmpty()
                    .allMatch(request -> request.header("Authorization").equals("Bearer balsa_secret"));
        }
    }

    @Test
    @Tag("extended")
    void connectTimeoutCoversTheTlsHandshake() throws Exception {
        try (ServerSocket silent = FakeServer.blackHole();
                BalsaClient client = client("https://127.0.0.1:" + silent.getLocalPort())
                        .connectTimeout(Duration.ofMillis(200))
                        .deadline(Duration.ofSeconds(3))
                        .build()) {
            assertThatThrownBy(() -> client.get("k")).hasMessageContaining("the TLS handshake timed out");
        }
    }

    @Test
    @Tag("extended")
    void handshakeThatOutlastsTheConnectTimeoutServesTheNextAttempt() throws Exception {
        try (FakeServer server = new FakeServer(TlsTest::found, tls("server"));
                FakeStream stream =
                        new FakeStream((target, out) -> out.put(58, "a").hang(), tls("server"));
                DelayingRelay slowServer = new DelayingRelay(server.url(), Duration.ofSeconds(1));
                DelayingRelay slowStream = new DelayingRelay(stream.url(), Duration.ofSeconds(1));
                BalsaClient calls = impatient(slowServer).build();
                BalsaClient watches = impatient(slowStream).build()) {
            RecordingListener heard = new RecordingListener();
            watches.watch(Watched.prefix("a"), heard);

            assertThat(calls.get("k")).isPresent();
            String heardLast;
            do {
                heardLast = heard.next();
            } while (heardLast.equals("disconnected") || heardLast.startsWith("reset"));
            assertThat(heardLast).isEqualTo("58 +a");
        }
    }

    private static ClientBuilder impatient(DelayingRelay relay) {
        return client("https://127.0.0.1:" + relay.port()).connectTimeout(Duration.ofMillis(200));
    }

    @Test
    @Tag("extended")
    void changedTrustFileIsReloaded() throws Exception {
        Path trusted = directory.resolve("trusted.pem");
        Files.copy(certificates.pem("stranger"), trusted);
        try (FakeServer server = new FakeServer(TlsTest::found, tls("server"));
                BalsaClient client = client(server.url()).trust(trusted).build()) {
            assertThatThrownBy(() -> client.get("k")).hasMessageContaining("a CA in " + trusted);

            Files.writeString(trusted, "half of a fi");
            TimeUnit.MILLISECONDS.sleep(1_100); // The files are looked at once a second.
            assertThatThrownBy(() -> client.get("k")).hasMessageContaining("could not be reloaded: " + trusted);

            Files.copy(authority, trusted, StandardCopyOption.REPLACE_EXISTING);
            TimeUnit.MILLISECONDS.sleep(1_100);
            assertThat(client.get("k")).isPresent();
        }
    }

    @Test
    void unusableTlsFilesAreRejectedWhenTheClientIsBuilt() throws Exception {
        Path client = certificates.pem("client");
        Path key = certificates.key("client");
        Path old = directory.resolve("old-key.pem");
        Files.writeString(old, Files.readString(key).replace("PRIVATE KEY", "EC PRIVATE KEY"));
        ClientBuilder builder = BalsaClient.builder().endpoints("https://never.asked.example");
        assertThatThrownBy(() -> builder.trust(directory.resolve("none.pem")).build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("none.pem does not exist");
        assertThatThrownBy(() -> builder.trust(key).build())
                .hasMessageContaining("has no certificate, only PRIVATE KEY");
        builder.trust(authority);
        assertThatThrownBy(() -> builder.certificate(client, client).build())
                .hasMessageContaining("has no private key");
        assertThatThrownBy(() -> builder.certificate(authority, key).build())
                .hasMessageContaining("is not the key of the certificate");
        assertThatThrownBy(() -> builder.certificate(client, old).build())
                .hasMessageContaining("old-key.pem has a corrupt private key");
    }
}
