package io.balsa.proxies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.proxies.ProxyProcess.Setup;
import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.LocalNode;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** nginx loses the response to an applied write, and sends an {@code error_page} that resembles a rejection. */
@Tag("on-demand")
final class ErrorPagesTest {
    @TempDir
    Path directory;

    static List<Setup> pages() {
        return List.of(
                Setup.NGINX_WITH_PROXIED_PAGE,
                Setup.NGINX_WITH_MISSING_PAGE,
                Setup.NGINX_WITH_PAGE_URL,
                Setup.NGINX_WITH_RATE_LIMIT_PAGE);
    }

    @ParameterizedTest
    @MethodSource("pages")
    void writeWithASessionReturnsItsResult(Setup setup) throws Exception {
        checkAppliedOnce(
                setup, true, client -> assertThat(client.counter("key").add(1)).isEqualTo(1));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void writeWithoutASessionHasAnUnknownOutcome(Setup setup) throws Exception {
        checkAppliedOnce(
                setup,
                false,
                client -> assertThatThrownBy(() -> client.put("key", "")).isInstanceOf(UnknownOutcomeException.class));
    }

    private void checkAppliedOnce(Setup setup, boolean hasSessions, Consumer<BalsaClient> write) throws Exception {
        AtomicBoolean hasLostResponse = new AtomicBoolean();
        try (LocalNode server = new LocalNode(directory, "n1");
                HttpProxy lossy = new HttpProxy((request, nginx) -> {
                    if (request.method().equals("POST") && !hasLostResponse.getAndSet(true)) {
                        nginx.send(server.httpPort, request).close();
                        nginx.close();
                    } else {
                        nginx.forward(server.httpPort, request);
                    }
                });
                ProxyProcess proxy = new ProxyProcess(
                        setup, directory, List.of(URI.create(lossy.url()).getAuthority()));
                BalsaClient client = server.client()
                        .endpoints(proxy.url())
                        .discovery(false)
                        .writeSessions(hasSessions)
                        .build()) {
            server.start(LocalNode.SOLE_VOTER);
            server.awaitReady();

            write.accept(client);

            assertThat(hasLostResponse).isTrue();
            assertThat(client.get("key").orElseThrow().version()).isEqualTo(1);
        }
    }
}
