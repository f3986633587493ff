package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A write goes to nobody who may be standing still: nobody else could have it then. */
@Timeout(60)
final class LeaderSearchTest {
    /** Which server a new client would ask first is chance. */
    private static final int CLIENTS = 8;

    private static final CallOption PATIENT = CallOption.deadline(Duration.ofSeconds(20));

    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void firstWriteReachesTheLeaderWhileAnotherServerIsUnresponsive() throws Exception {
        ServerSocket still = stands();
        FakeServer leader = server(request -> isQuestion(request) ? status("leader", null) : Response.written(57));
        for (int i = 0; i < CLIENTS; i++) {
            BalsaClient client = client(FakeServer.url(still), leader.url());
            assertThat(client.put("k", "v", PATIENT).modRevision()).isEqualTo(57);
        }
    }

    @Test
    void leaderIsFoundOutsideTheConfiguredEndpoints() throws Exception {
        ServerSocket still = stands();
        FakeServer leader = server(request -> isQuestion(request) ? status("leader", null) : Response.written(57));
        FakeServer follower = server(request -> status("follower", leader.url()));
        for (int i = 0; i < CLIENTS; i++) {
            BalsaClient client = client(FakeServer.url(still), follower.url());
            assertThat(client.put("k", "v", PATIENT).modRevision()).isEqualTo(57);
        }
        assertThat(follower.requests()).allMatch(LeaderSearchTest::isQuestion);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ours", "theirs"})
    void advertisedAddressGetsTheTokenOnlyAfterItHasNamedTheCluster(String cluster) throws Exception {
        FakeServer advertised = server(request -> request.target().equals("/version")
                ? Response.json(200, "{\"clusterId\":\"" + cluster + "\"}")
                : isQuestion(request) ? status("leader", null) : Response.written(57));
        FakeServer follower =
                server(request -> isQuestion(request) ? status("follower", advertised.url()) : Response.written(58));
        try (BalsaClient client = new ManualClock()
                .client(FakeServer.refusedUrl(), follower.url())
                .token("secret")
                .build()) {
            assertThat(client.put("k", "v", PATIENT).modRevision()).isEqualTo(cluster.equals("ours") ? 57 : 58);
        }
        assertThat(advertised.requests().get(0).header("Authorization")).isEmpty();
        assertThat(advertised.requests()).hasSize(cluster.equals("ours") ? 3 : 1);
    }

    @Test
    void writeWaitsForTheSuccessorOfAnUnresponsiveLeader() throws Exception {
        ServerSocket still = stands();
        Semaphore questions = new Semaphore(0);
        FakeServer successor = server(request -> {
            questions.release();
            return status("follower", FakeServer.url(still));
        });
        BalsaClient client = client(FakeServer.url(still), successor.url());
        CompletableFuture<PutResult> write = client.putAsync("k", "v", PATIENT);
        questions.acquire(3);
        assertThat(write).isNotDone();
        successor.script(request -> isQuestion(request) ? status("leader", null) : Response.written(58));
        assertThat(write.get(15, TimeUnit.SECONDS).modRevision()).isEqualTo(58);
    }

    /** It keeps the write until there is a leader. */
    @Test
    void writeGoesToAResponsiveServerWhenThereIsNoLeader() throws Exception {
        FakeServer follower = server(request -> isQuestion(request) ? status("candidate", null) : Response.written(57));
        for (int i = 0; i < CLIENTS; i++) {
            BalsaClient client = client(FakeServer.refusedUrl(), follower.url());
            assertThat(client.put("k", "v", PATIENT).modRevision()).isEqualTo(57);
        }
    }

    @Test
    void writeFailsAsNotAppliedWithAnErrorListingAllEndpointsWhenNoneResponds() throws Exception {
        ServerSocket one = stands();
        ServerSocket two = stands();
        BalsaClient client = client(FakeServer.url(one), FakeServer.url(two));
        assertThatThrownBy(() -> client.put("k", "v", CallOption.deadline(Duration.ofSeconds(2))))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining(FakeServer.url(one) + " (no response yet)")
                .hasMessageContaining(FakeServer.url(two) + " (no response yet)");
    }

    private static boolean isQuestion(Request request) {
        return request.isStatus();
    }

    private static Response status(String role, @Nullable String leaderUrl) {
        return Response.json(
                200,
                "{\"id\":\"n2\",\"clusterId\":\"ours\",\"role\":\"" + role
                        + "\",\"term\":2,\"commitIndex\":1,\"lastApplied\":1,\"revision\":1,"
                        + "\"version\":\"x\",\"leaderUrl\":" + (leaderUrl == null ? "null" : '"' + leaderUrl + '"')
                        + "}");
    }

    /** Its kernel accepts connections, and nobody answers. */
    private ServerSocket stands() throws Exception {
        ServerSocket still = FakeServer.blackHole();
        opened.add(still);
        return still;
    }

    private FakeServer server(FakeServer.Script script) throws Exception {
        FakeServer server = new FakeServer(script).scriptingEverything();
        opened.add(server);
        return server;
    }

    private BalsaClient client(String... urls) {
        BalsaClient client = BalsaClient.connect(urls);
        opened.add(0, client);
        return client;
    }
}
