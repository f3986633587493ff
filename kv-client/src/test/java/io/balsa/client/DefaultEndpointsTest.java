package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.internal.call.Observers;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.NettyTransport;
import io.balsa.client.internal.net.PlaintextPolicy;
import io.balsa.client.internal.net.Tls;
import io.balsa.client.internal.net.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A default endpoint gets the token only if it is a Balsa server. A fake server on a free port stands in for one. */
final class DefaultEndpointsTest {
    private static final Response OTHER_PROGRAM = new Response(200, Map.of(), "{}");

    private static void sendToken(FakeServer server) {
        Endpoint endpoint = Endpoint.parse(server.url());
        Tls tls = new Tls(TlsFiles.NONE, new PlaintextPolicy(List.of(endpoint), true, true));
        try (HttpTransport transport =
                new NettyTransport("test", tls, Duration.ofSeconds(30), 1, InetAddress::getAllByName, Observers.NONE)) {
            HttpTransport.Exchange exchange = transport.open(
                    endpoint,
                    new HttpTransport.Request(
                            "GET", "/v1/kv/k", Map.of("Authorization", "Bearer x"), HttpTransport.Request.NO_BODY));
            exchange.start();
            assertThat(exchange.reply().join().status()).isEqualTo(200);
        }
    }

    @Test
    void anotherProgramGetsOnlyTheProbe() throws IOException {
        try (FakeServer server = new FakeServer(request -> OTHER_PROGRAM).scriptingEverything()) {
            assertThatThrownBy(() -> sendToken(server)).hasMessageContaining("not a Balsa server");

            assertThat(server.requests()).extracting(FakeServer.Request::target).containsExactly("/v1/limits");
        }
    }

    @Test
    void balsaServerGetsTheRequest() throws IOException {
        try (FakeServer server =
                new FakeServer(request -> OTHER_PROGRAM.with("Raft-Node", "n1")).scriptingEverything()) {
            sendToken(server);

            assertThat(server.requests()).extracting(FakeServer.Request::target).endsWith("/v1/kv/k");
        }
    }

    @Test
    void chosenEndpointsAreNotDefaults() {
        List<Endpoint> defaults = Stream.of(PlaintextPolicy.DEFAULT_ENDPOINTS.split(",", -1))
                .map(Endpoint::parse)
                .toList();

        assertThat(new PlaintextPolicy(defaults, true).areDefaults()).isTrue();
        assertThat(new PlaintextPolicy(defaults.subList(0, 1), true).areDefaults())
                .isFalse();
    }
}
