package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.client.FakeServer.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** What is repeated, what is not, and where the next attempt goes. */
@ParameterizedClass(name = "write sessions: {0}")
@ValueSource(booleans = {true, false})
final class RetryTest {
    private static final String NO_ROOM = """
            {"status":507,"code":"space_quota","outcome":"not_applied","retryable":false,"limit":100,"actual":120}""";

    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final CallOption PATIENT = CallOption.deadline(DEADLINE);

    private final ManualClock clock = new ManualClock();
    private final List<AutoCloseable> opened = new ArrayList<>();

    @Parameter
    boolean usesSessions;

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void writeFollowsTheRedirectWithMethodBodyAndConditionAndRemembersTheLeader() throws Exception {
        FakeServer leader = server(request -> Response.written(57));
        FakeServer follower = server(request -> Response.redirect(leader.url() + request.target()));
        BalsaClient client = client(follower.url());
        client.compareAndSet("k", "first", 3);
        client.put("k", "second");
        assertThat(follower.calls()).hasSize(1);
        assertThat(leader.calls()).extracting(FakeServer.Request::body).containsExactly("first", "second");
        assertThat(leader.calls().get(0).method()).isEqualTo("PUT");
        assertThat(leader.calls().get(0).header("If-Match")).isEqualTo("\"3\"");
    }

    @Test
    void leaderLeaseReadsGoToTheLeaderWhileDefaultReadsStayOnTheFollower() throws Exception {
        FakeServer leader = server(
                request -> request.method().equals("PUT") ? Response.written(57) : Response.found("k", "leader's", 57));
        FakeServer follower = server(request -> request.method().equals("PUT")
                ? Response.redirect(leader.url() + request.target())
                : Response.found("k", "follower's", 57));
        BalsaClient client = client(follower.url());
        client.put("k", "v");
        assertThat(client.get("k").orElseThrow().valueText()).isEqualTo("follower's");
        assertThat(client.get("k", CallOption.consistency(Consistency.LEASE))
                        .orElseThrow()
                        .valueText())
                .isEqualTo("leader's");
    }

    @Test
    void spaceQuotaErrorIsNotRetriedAndReportsTheLimit() throws Exception {
        FakeServer full = server(request -> Response.json(507, NO_ROOM));
        SpaceQuotaException failure = catchThrowableOfType(
                SpaceQuotaException.class, () -> client(full.url()).put("k", "v"));
        assertThat(failure.code()).isEqualTo("space_quota");
        assertThat(failure).hasMessageContaining("not applied");
        assertThat(failure.limit()).isEqualTo(100);
        assertThat(failure.actual()).isEqualTo(120);
        assertThat(full.calls()).hasSize(1);
    }

    @Test
    void writeOutcomeIsUnknownIfAQuotaErrorFollowsALostResponse() throws Exception {
        AtomicInteger count = new AtomicInteger();
        FakeServer full =
                server(request -> count.getAndIncrement() == 0 ? Response.drop() : Response.json(507, NO_ROOM));
        UnknownOutcomeException failure = catchThrowableOfType(
                UnknownOutcomeException.class, () -> client(full.url()).put("k", "v", CallOption.exactlyOnce()));
        assertThat(failure.code()).isEqualTo("space_quota");
        assertThat(full.calls()).hasSize(2);
    }

    @Test
    void readsFailOverToADiscoveredServerWhenTheConfiguredOneDies() throws Exception {
        FakeServer leader =
                server(request -> request.method().equals("GET") ? Response.found("k", "v", 57) : Response.written(57));
        FakeServer only = server(request -> Response.redirect(leader.url() + request.target()));
        BalsaClient client = client(only.url());
        client.put("k", "v");
        only.close();
        assertThat(client.get("k", PATIENT)).isPresent();
        assertThat(client.get("k", CallOption.consistency(Consistency.STALE))).isPresent();
    }

    /** Which server is asked first is chance. */
    @Test
    @Tag("extended")
    void nonBalsaEndpointIsSkipped() throws Exception {
        // A redirect to TLS is followed, so it leads to a server of this test.
        FakeServer plain = server(request -> Response.html(404)).scriptingEverything();
        FakeServer balsa =
                server(request -> request.method().equals("GET") ? Response.found("k", "v", 57) : Response.written(57));
        for (Response odd : List.of(
                Response.html(404),
                Response.html(401),
                Response.html(200),
                Response.html(302).with("Location", "http://login.example/"),
                Response.html(308).with("Location", "https://127.0.0.1:" + plain.port() + "/"),
                Response.json(404, "{\"error\":\"no such route\"}"),
                Response.json(200, "{\"ok\":true}"))) {
            FakeServer other = server(request -> odd).scriptingEverything();
            for (int i = 0; i < 8; i++) {
                BalsaClient client = client(other.url(), balsa.url());
                assertThat(client.get("k", PATIENT)).as(odd.toString()).isPresent();
                assertThat(client.put("k", "v", PATIENT).modRevision()).isEqualTo(57);
                client.close();
            }
        }
    }

    @Test
    void callFailsImmediatelyWhenNoEndpointIsABalsaServer() throws Exception {
        FakeServer one = server(request -> Response.html(404));
        FakeServer two = server(request -> Response.html(401));
        BalsaClient client = client(one.url(), two.url());
        assertThatThrownBy(() -> client.get("k", PATIENT))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining(
                        one.url() + " (404 from an endpoint that is not a Balsa server: <html>odd</html>)")
                .hasMessageContaining(
                        two.url() + " (401 from an endpoint that is not a Balsa server: <html>odd</html>)");
        assertThatThrownBy(() -> client.put("k", "v", PATIENT))
                .isInstanceOf(UnknownOutcomeException.class)
                .hasMessageContaining("not a Balsa server");
        assertThat(one.calls().size() + two.calls().size()).isLessThanOrEqualTo(7);
    }

    @Test
    void clientSwitchesToTheNewLeaderAfterTheCachedLeaderDies() throws Exception {
        FakeServer next = server(request -> Response.written(58));
        FakeServer old = server(request -> Response.written(57));
        FakeServer follower = server(request -> Response.redirect(old.url() + request.target()));
        BalsaClient client = client(follower.url());
        assertThat(client.put("k", "v").modRevision()).isEqualTo(57);
        old.close();
        follower.script(request -> Response.redirect(next.url() + request.target()));
        // Idempotent, since the connection may die after the request left.
        assertThat(client.put("k", "v", CallOption.exactlyOnce()).modRevision()).isEqualTo(58);
        assertThat(client.put("k", "v").modRevision()).isEqualTo(58);
        assertThat(follower.calls()).hasSize(2);
    }

    @Test
    void clientStopsUsingTheCachedLeaderAfterANoLeaderError() throws Exception {
        FakeServer old = server(request -> Response.written(57));
        FakeServer follower = server(request -> Response.redirect(old.url() + request.target()));
        BalsaClient client = client(follower.url());
        client.put("k", "v");
        old.script(request -> {
            follower.leading().script(write -> Response.written(58));
            return Response.problem(503, "no_leader", "not_applied", true);
        });
        assertThat(client.put("k", "v").modRevision()).isEqualTo(58);
        assertThat(old.calls()).hasSize(2);
    }

    @Test
    void redirectLoopIsRetriedWithBackoff() throws Exception {
        FakeServer one = server(request -> Response.written(1));
        FakeServer two = server(request -> Response.redirect(one.url() + request.target()));
        CountDownLatch started = new CountDownLatch(1);
        one.script(request -> {
            started.await(); // A call that starts with only one known server schedules no leader check.
            return Response.redirect(two.url() + request.target());
        });
        var write = clientOnManualClock(one.url()).putAsync("k", "v", PATIENT);
        started.countDown();
        for (int round = 1; round <= 5; round++) {
            Duration backoff = clock.awaitBackoff();
            assertThat(backoff).isPositive();
            assertThat(one.calls().size() + two.calls().size())
                    .as("each round has one request and three redirects")
                    .isEqualTo(4 * round);
            clock.advance(round < 5 ? backoff : Duration.ZERO);
        }
        // The last backoff ends just before the deadline. A response between the two would replace the recorded errors.
        CountDownLatch timedOut = new CountDownLatch(1);
        for (FakeServer server : List.of(one, two)) {
            server.script(request -> {
                timedOut.await();
                return Response.drop();
            });
        }
        clock.advance(DEADLINE);
        timedOut.countDown();
        assertThatThrownBy(write::join)
                .cause()
                .isInstanceOf(BalsaException.class)
                .hasMessageContaining("redirected to");
    }

    @Test
    void refusedConnectionGoesToTheNextEndpoint() throws Exception {
        FakeServer alive = server(request -> Response.written(57));
        for (int i = 0; i < 6; i++) {
            // A fresh client each time: the first endpoint is chosen at random.
            BalsaClient client = client(FakeServer.refusedUrl(), FakeServer.refusedUrl(), alive.url());
            assertThat(client.put("k", "v").modRevision()).isEqualTo(57);
        }
        assertThat(alive.calls())
                .filteredOn(seen -> seen.method().equals("PUT"))
                .hasSize(6);
    }

    @Test
    void writeIsRetriedAfterNoLeaderAndBusyRejections() throws Exception {
        AtomicInteger count = new AtomicInteger();
        FakeServer server = server(request -> switch (count.getAndIncrement()) {
            case 0 -> Response.problem(503, "no_leader", "not_applied", true);
            case 1 -> Response.problem(429, "busy", "not_applied", true);
            default -> Response.written(57);
        });
        assertThat(client(server.url()).put("k", "v").modRevision()).isEqualTo(57);
        assertThat(server.calls()).hasSize(3);
    }

    @Test
    void retryAfterOfABusyServerIsHonouredUpToACap() throws Exception {
        assertThat(retryDelayAfter(Response.problem(429, "busy", "not_applied", true)))
                .isBetween(Duration.ofMillis(250), Duration.ofMillis(500));
    }

    /** An election takes a tenth of a second, and Retry-After cannot say less than a whole one. */
    @Test
    void noLeaderErrorIsRetriedSoonerThanRetryAfter() throws Exception {
        assertThat(retryDelayAfter(Response.problem(503, "no_leader", "not_applied", true)))
                .isLessThanOrEqualTo(Duration.ofMillis(5));
    }

    private Duration retryDelayAfter(Response refusal) throws Exception {
        AtomicInteger count = new AtomicInteger();
        FakeServer server = server(request -> switch (count.getAndIncrement()) {
            case 0 -> refusal.with("Retry-After", "3600");
            default -> Response.written(57);
        });
        var write = clientOnManualClock(server.url()).putAsync("k", "v");
        Duration delay = clock.awaitBackoff();
        assertThat(server.calls()).hasSize(1);
        clock.advance(delay);
        assertThat(write.get().modRevision()).isEqualTo(57);
        assertThat(server.calls()).hasSize(2);
        return delay;
    }

    @Test
    void permanentRejectionIsNotRetried() throws Exception {
        FakeServer server = server(request -> Response.problem(413, "too_large", "not_applied", false));
        BalsaClient client = client(server.url());
        var failure = catchThrowableOfType(NotAppliedException.class, () -> client.put("k", "v"));
        assertThat(failure.code()).isEqualTo("too_large");
        assertThat(server.calls()).hasSize(1);
    }

    @Test
    void unknownOutcomeIsNeverRetriedWithoutAnIdempotencyKey() throws Exception {
        for (Response answer : List.of(
                Response.problem(504, "commit_timeout", "unknown", true),
                Response.problem(503, "leader_changed", "unknown", true),
                Response.json(503, "<html>from a proxy</html>"),
                Response.json(502, ""),
                Response.drop())) {
            FakeServer server = server(request -> answer);
            BalsaClient client = BalsaClient.builder()
                    .endpoints(server.url())
                    .writeSessions(false)
                    .build();
            opened.add(0, client);
            assertThatThrownBy(() -> client.put("k", "v")).isInstanceOf(UnknownOutcomeException.class);
            assertThatThrownBy(() -> client.delete("k")).isInstanceOf(UnknownOutcomeException.class);
            assertThatThrownBy(() -> client.compareAndSet("k", "v", 3)).isInstanceOf(UnknownOutcomeException.class);
            assertThat(server.calls()).as(answer.toString()).hasSize(3);
        }
    }

    @Test
    void outcomeStaysUnknownWhenLaterAttemptsAreRejected() throws Exception {
        AtomicInteger count = new AtomicInteger();
        FakeServer server = server(request -> count.getAndIncrement() == 0
                ? Response.problem(504, "commit_timeout", "unknown", true)
                : Response.problem(503, "no_leader", "not_applied", true));
        var write = clientOnManualClock(server.url()).putAsync("k", "v", CallOption.idempotencyKey("mine"), PATIENT);
        clock.advance(clock.awaitBackoff());
        clock.awaitBackoff();
        assertThat(server.calls()).hasSize(2);
        clock.advance(DEADLINE);
        assertThatThrownBy(write::join).hasCauseInstanceOf(UnknownOutcomeException.class);
    }

    @Test
    void readIsRetriedAfterEveryTransientFailure() throws Exception {
        AtomicInteger count = new AtomicInteger();
        FakeServer server = server(request -> switch (count.getAndIncrement()) {
            case 0 -> Response.drop();
            case 1 -> Response.json(502, "");
            case 2 -> Response.problem(504, "read_timeout", "not_applied", true);
            default -> Response.found("k", "v", 57);
        });
        assertThat(client(server.url()).get("k")).isPresent();
    }

    private FakeServer server(FakeServer.Script script) throws Exception {
        FakeServer server = new FakeServer(script);
        opened.add(server);
        return server;
    }

    private BalsaClient client(String... urls) {
        BalsaClient client = BalsaClient.builder()
                .endpoints(urls)
                .writeSessions(usesSessions)
                .build();
        opened.add(0, client);
        return client;
    }

    private BalsaClient clientOnManualClock(String url) {
        BalsaClient client = clock.client(url).writeSessions(usesSessions).build();
        opened.add(0, client);
        return client;
    }
}
