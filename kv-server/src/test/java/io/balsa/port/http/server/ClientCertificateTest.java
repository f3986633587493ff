package io.balsa.port.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.report.metrics.Metrics;
import io.balsa.tls.PeerCertificate;
import io.balsa.tls.TestAuthority;
import io.balsa.tls.TlsConfig;
import io.balsa.tls.TlsPort;
import io.vertx.core.Vertx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A service may ask whom the client's certificate is for. */
final class ClientCertificateTest {
    private final TestAuthority authority = new TestAuthority("Test CA");

    @TempDir
    Path directory;

    private static void register(Routes routes) {
        routes.get("/who", exchange -> {
            PeerCertificate client = exchange.clientCertificate();
            exchange.response().send(200, Headers.TEXT, client == null ? "nobody" : client.toString());
        });
    }

    @Test
    void certificateIdentityIsAvailableToEveryRequestOnTheConnection() throws Exception {
        authority.issue("n1", "127.0.0.1").write(directory, "n1");
        Vertx vertx = Vertx.vertx();
        try (Metrics metrics = new Metrics();
                TlsPort tls = new TlsPort(TlsConfig.forClients(
                        directory.resolve("n1.crt"),
                        directory.resolve("n1.key"),
                        directory.resolve("ca.crt"),
                        false))) {
            HttpServer server = new HttpServer(HttpConfig.localhost(0), metrics, ClientCertificateTest::register);
            server.useTls(tls);
            int port = server.start(vertx, 1)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(20, TimeUnit.SECONDS);
            HttpClient alice = client(authority.issue("alice", "alice.example"));
            assertThat(ask(alice, port)).isEqualTo("alice, alice.example");
            assertThat(ask(alice, port)).isEqualTo("alice, alice.example");
            assertThat(ask(client(authority.issue("", "bob.example", "b.example")), port))
                    .as("without a common name")
                    .isEqualTo("bob.example, b.example");
            assertThat(ask(client(null), port)).isEqualTo("nobody");
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
        }
    }

    private HttpClient client(TestAuthority.@Nullable Issued own) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(authority.client(own))
                .build();
    }

    private static String ask(HttpClient client, int port) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/who"))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
}
