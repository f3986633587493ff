package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.routing.Endpoints;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which addresses the client uses when followers forward, and when members change. */
@Timeout(120)
final class RoutingTest {
    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private FakeServer server(FakeServer.Script script) throws IOException {
        FakeServer server = new FakeServer(script).scriptingEverything();
        opened.add(server);
        return server;
    }

    private BalsaClient client(ClientBuilder builder, String url) {
        BalsaClient client =
                builder.endpoints(url).deadline(Duration.ofMinutes(1)).build();
        opened.add(0, client);
        return client;
    }

    private static Response status(String cluster, String role, String memberUrl) {
        return balsa(Response.json(200, """
                {"id":"n1","clusterId":"%s","role":"%s","leader":"n1","memberUrls":["%s"],
                 "term":2,"commitIndex":1,"lastApplied":1,"revision":1}""".formatted(cluster, role, memberUrl)));
    }

    private static Response balsa(Response answer) {
        return answer.with("Raft-Node", "n1").with("Raft-Term", "2");
    }

    /** Its writes have revision 2. */
    private FakeServer leader(String cluster) throws IOException {
        return server(request -> request.method().equals("GET")
                ? status(cluster, "leader", "http://" + request.header("Host"))
                : Response.written(2));
    }

    /** Its writes have revision 1. */
    private FakeServer follower(FakeServer leader) throws IOException {
        return server(request -> request.method().equals("GET")
                ? status("ours", "follower", leader.url())
                : balsa(Response.written(1)).with("Raft-Leader-Url", leader.url()));
    }

    @Test
    void clientSwitchesFromForwardedToDirectWritesOnceItFindsTheLeaderReachable() throws Exception {
        FakeServer follower = follower(leader("ours"));
        BalsaClient client = client(BalsaClient.builder(), follower.url());
        while (client.put("k", "v").modRevision() != 2) {
            Thread.sleep(20);
        }
        assertThat(follower.calls().get(0).header("Raft-Forward")).isEqualTo("true");
    }

    @Test
    void writesStayWithAFollowerWhileTheLeaderIsFull() throws Exception {
        FakeServer full = server(request -> Response.problem(503, "too_many_connections", "not_applied", true));
        FakeServer follower = follower(full);
        BalsaClient client =
                new ManualClock().client(full.url(), follower.url()).build();
        opened.add(0, client);
        for (int i = 0; i < 10; i++) {
            assertThat(client.putAsync("k", "v").get().modRevision()).isEqualTo(1);
        }
        assertThat(full.requests().stream().filter(request -> !request.method().equals("GET")))
                .hasSizeLessThanOrEqualTo(1);
    }

    @Test
    void foreignClusterAtTheLeadersAddressReceivesNoWritesOrAuthToken() throws Exception {
        FakeServer foreign = leader("theirs");
        BalsaClient client =
                client(BalsaClient.builder().token("secret"), follower(foreign).url());
        while (foreign.requests().size() < 2) {
            assertThat(client.put("k", "v").modRevision()).isEqualTo(1);
            Thread.sleep(50);
        }
        assertThat(foreign.requests())
                .extracting(seen -> seen.target() + seen.header("Authorization"))
                .containsOnly("/version");
    }

    @Test
    void withoutDiscoveryOnlyTheGivenEndpointIsUsed() throws Exception {
        FakeServer leader = leader("ours");
        FakeServer follower = follower(leader);
        BalsaClient client = client(BalsaClient.builder().discovery(false), follower.url());
        client.put("k", "v");
        follower.script(request -> Response.redirect(leader.url()));
        assertThatThrownBy(() -> client.put("k", "v", CallOption.deadline(Duration.ofMillis(300))))
                .isInstanceOf(BalsaException.class);
        assertThat(leader.requests()).isEmpty();
    }

    /** A proxy may drop the request to forward, so the load balancer has to pick again. */
    @Test
    void redirectToAnUnreachableAddressReconnectsThroughTheBalancer() throws Exception {
        AtomicInteger connections = new AtomicInteger();
        String unreachable = FakeServer.refusedUrl();
        FakeServer balancer =
                server(request -> connections.get() < 4 ? Response.redirect(unreachable) : Response.written(2));
        ClientObserver counter = new ClientObserver() {
            @Override
            public void connected(String server) {
                connections.incrementAndGet();
            }
        };
        assertThat(client(BalsaClient.builder().observer(counter), balancer.url())
                        .put("k", "v")
                        .modRevision())
                .isEqualTo(2);
    }

    @Test
    void aSlowWriteIsNotAbandonedForAnotherAddressOfTheSameLeader() throws Exception {
        FakeServer direct = leader("ours");
        FakeServer alias = follower(direct);
        alias.script(request ->
                request.method().equals("GET") ? status("ours", "follower", direct.url()) : balsa(Response.written(1)));
        BalsaClient client = client(BalsaClient.builder(), alias.url());
        client.put("k", "v");
        alias.script(request -> {
            if (request.method().equals("GET")) {
                return status("ours", "follower", direct.url());
            }
            while (direct.requests().size() < 4) {
                Thread.sleep(20);
            }
            return balsa(Response.written(1));
        });
        while (direct.requests().isEmpty()) {
            Thread.sleep(20);
        }
        CompletableFuture<PutResult> slow = client.putAsync("k", "v");
        while (!slow.isDone()) {
            client.status(alias.url()); // Any call starts the search for another leader.
            Thread.sleep(200);
        }
        assertThat(slow.get().modRevision()).isPositive();
    }

    @Test
    void formerMembersAreDroppedButConfiguredEndpointsAreKept() {
        Endpoint given = Endpoint.parse("http://given");
        Endpoints endpoints = new Endpoints(List.of(given), true, true, System::nanoTime);
        for (int i = 0; i < 40; i++) {
            endpoints.add(Endpoint.parse("http://member" + i));
            endpoints.routeAround(Objects.requireNonNull(endpoints.choose(false, Set.of())));
        }
        endpoints.recordFailure(given);
        Endpoint member = Endpoint.parse("http://member39");
        endpoints.retain(Set.of(member));
        assertThat(endpoints.all()).containsExactly(given, member);
        assertThat(endpoints.choose(false, Set.of(member))).isEqualTo(given);
    }

    @Test
    void queuedLeaseRenewalsAreSentInOneBatchRequest() throws Exception {
        CountDownLatch batched = new CountDownLatch(1);
        AtomicLong ids = new AtomicLong();
        String renewed = "{\"status\":200,\"lease\":1,\"ttlMillis\":8000}";
        FakeServer server = server(request -> {
            if (request.target().startsWith("/v1/batch")) {
                batched.countDown();
                int count = request.body().split("keepalive", -1).length - 1;
                return Response.json(
                        200, "{\"results\":[" + String.join(",", Collections.nCopies(count, renewed)) + "]}");
            }
            if (request.target().contains("keepalive")) {
                Thread.sleep(500);
                return Response.json(200, renewed);
            }
            return Response.json(201, "{\"lease\":" + ids.incrementAndGet() + ",\"ttlMillis\":8000}");
        });
        BalsaClient client = client(BalsaClient.builder(), server.url());
        LongStream.range(0, 30).forEach(i -> client.lease(Duration.ofMinutes(1)));
        batched.await();
        assertThat(server.requests())
                .extracting(Request::body)
                .anyMatch(body -> body.contains("},{\"op\":\"keepalive\",\"lease\":"));
    }
}
