package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.internal.net.ConnectionListener;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.ExpectedCluster;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.NettyTransport;
import io.balsa.client.internal.net.PlaintextPolicy;
import io.balsa.client.internal.net.Tls;
import io.balsa.client.internal.net.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host name's previous address while a lookup hangs or fails. The cluster has served there, and has then stopped. */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs further loopback addresses")
final class SlowLookupTest {
    private static final String HOST = "balsa.invalid";
    private static final String OLD = "127.0.0.2";
    private static final String NEW = "127.0.0.3";
    private static final String BRIEF = "127.0.0.4";
    private static final String UNKNOWN = "";
    private static final Response FROM_CLUSTER = from("ours");

    private static final ExpectedCluster OURS = new ExpectedCluster() {
        @Override
        public String uuid() {
            return "ours";
        }

        @Override
        public @Nullable String check(Endpoint server, String actualUuid, boolean hasLeader) {
            return actualUuid.equals(uuid()) ? null : "another cluster";
        }
    };

    private final List<FakeServer> servers = new ArrayList<>();
    private final List<String> connections = new CopyOnWriteArrayList<>();
    private final CompletableFuture<String> stuck = new CompletableFuture<>();
    private volatile boolean isFirstLookupStuck;
    private volatile CompletableFuture<String> dns = new CompletableFuture<>();
    private HttpTransport transport = transport(true);
    private int port;

    private HttpTransport transport(boolean hasToken) {
        return new NettyTransport(
                "test",
                new Tls(TlsFiles.NONE, new PlaintextPolicy(List.of(), hasToken)),
                Duration.ofSeconds(30),
                1,
                this::resolve,
                new ConnectionListener() {
                    @Override
                    public boolean isEmpty() {
                        return false;
                    }

                    @Override
                    public void connected(Endpoint server) {
                        connections.add(server.toString());
                    }

                    @Override
                    public void disconnected(Endpoint server) {}
                });
    }

    /** The last connection went to another address, because the client would reuse a recent one without a lookup. */
    @BeforeEach
    void learnTheOldAddress() throws IOException {
        dns = CompletableFuture.completedFuture(BRIEF);
        try (FakeServer first =
                new FakeServer(request -> FROM_CLUSTER.with("Connection", "close"), new InetSocketAddress(BRIEF, 0))) {
            port = first.port();
            put().join();
        }
        dns = CompletableFuture.completedFuture(OLD);
        assertThatThrownBy(put()::join).hasMessageContaining("connection refused");
        dns = new CompletableFuture<>();
    }

    @AfterEach
    void close() {
        dns.complete(UNKNOWN);
        stuck.complete(UNKNOWN);
        transport.close();
        servers.forEach(FakeServer::close);
    }

    private static Response from(String cluster) {
        return Response.json(200, "{}").with("Raft-Node", "n1").with("Raft-Cluster", cluster);
    }

    private InetAddress[] resolve(String host) throws UnknownHostException {
        String address = (isFirstLookupStuck && host.equals(HOST) ? stuck : dns).join();
        if (address.equals(UNKNOWN)) {
            throw new UnknownHostException(host);
        }
        return InetAddress.getAllByName(address);
    }

    private FakeServer serve(String address, Response response) throws IOException {
        FakeServer server = new FakeServer(request -> response, new InetSocketAddress(address, port));
        servers.add(server);
        return server;
    }

    private CompletableFuture<HttpTransport.Reply> put() {
        HttpTransport.Exchange exchange = transport.open(
                Endpoint.parse("http://" + HOST + ":" + port),
                new HttpTransport.Request(
                                "PUT", "/k", Map.of("Authorization", "Bearer secret"), HttpTransport.Request.NO_BODY)
                        .expecting(OURS));
        exchange.start();
        return exchange.reply();
    }

    private static long tokensAt(FakeServer server) {
        return server.requests().stream()
                .filter(request -> request.target().equals("/k"))
                .count();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void previousAddressIsUsedIfTheClusterRespondsThere(boolean lookupFails) throws IOException {
        FakeServer old = serve(OLD, FROM_CLUSTER);
        if (lookupFails) {
            dns.complete(UNKNOWN);
        }
        assertThat(put().join().status()).isEqualTo(200);
        assertThat(tokensAt(old)).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherServiceOrClusterAtThePreviousAddressGetsNoToken(boolean isBalsa) throws IOException {
        FakeServer old = serve(OLD, isBalsa ? from("theirs") : Response.html(404));
        FakeServer moved = serve(NEW, FROM_CLUSTER);
        CompletableFuture<HttpTransport.Reply> reply = put();
        Await.until(() -> !old.requests().isEmpty());

        dns.complete(NEW);

        assertThat(reply.join().status()).isEqualTo(200);
        assertThat(tokensAt(moved)).isOne();
        assertThat(old.requests())
                .singleElement()
                .matches(probe -> !probe.headers().toString().contains("secret"));
    }

    @Test
    void otherServiceGetsNoTokenAfterAFailedLookup() throws IOException {
        FakeServer old = serve(OLD, Response.html(404));
        dns.complete(UNKNOWN);
        assertThatThrownBy(put()::join).isNotNull();
        assertThat(tokensAt(old)).isZero();
    }

    @Test
    void gatewayThatDemandsATokenIsUsedOnceTheLookupListsIt() throws IOException {
        FakeServer old = serve(OLD, Response.html(401));
        CompletableFuture<HttpTransport.Reply> reply = put();
        Await.until(() -> !old.requests().isEmpty());
        dns.complete(OLD);
        assertThat(reply.join().status()).isEqualTo(401);
    }

    @Test
    void connectionGoesOnceALookupNoLongerListsItsAddress() throws IOException {
        serve(OLD, FROM_CLUSTER);
        FakeServer moved = serve(NEW, FROM_CLUSTER);
        put().join();

        dns.complete(NEW);

        Await.until(() -> put().join().status() == 200 && tokensAt(moved) > 0);
    }

    @Test
    void lookupThatFinishesLateOpensNoSecondConnection() throws IOException {
        connections.clear();
        CompletableFuture<Response> response = new CompletableFuture<>();
        FakeServer old = serve(OLD, FROM_CLUSTER);
        old.script(request -> request.target().equals("/k") ? response.join() : FROM_CLUSTER);
        serve(NEW, FROM_CLUSTER);
        CompletableFuture<HttpTransport.Reply> reply = put();
        Await.until(() -> tokensAt(old) == 1);

        dns.complete(NEW);
        // This request takes the other event loop, and gives a second connection on the first one time to appear.
        HttpTransport.Exchange later = transport.openUrgent(
                Endpoint.parse("http://other.invalid:" + port),
                new HttpTransport.Request("GET", "/later", Map.of(), HttpTransport.Request.NO_BODY));
        later.start();
        later.reply().join();
        response.complete(FROM_CLUSTER);

        assertThat(reply.join().status()).isEqualTo(200);
        assertThat(connections).containsOnlyOnce("http://" + HOST + ":" + port);
    }

    @Test
    void secondLookupOvertakesOneThatIsStuck() throws IOException {
        serve(NEW, FROM_CLUSTER);
        isFirstLookupStuck = true;
        dns.complete(NEW);
        assertThat(put().join().status()).isEqualTo(200);
    }

    @Test
    void clientWithoutATokenNeedsNoProofAfterAFailedLookup() throws IOException {
        transport.close();
        transport = transport(false);
        learnTheOldAddress();
        serve(OLD, Response.json(200, "{}"));
        dns.complete(UNKNOWN);
        assertThat(put().join().status()).isEqualTo(200);
    }
}
