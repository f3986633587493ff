package io.balsa.client.internal.lease;

import static io.balsa.client.Txn.put;
import static io.balsa.client.Txn.when;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.client.Await;
import io.balsa.client.BalsaClient;
import io.balsa.client.BatchFixture;
import io.balsa.client.CallOption;
import io.balsa.client.ClientInternals;
import io.balsa.client.FakeServer;
import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import io.balsa.client.Key;
import io.balsa.client.Lease;
import io.balsa.client.LeaseInfo;
import io.balsa.client.ManualClock;
import io.balsa.client.NotAppliedException;
import io.balsa.client.PutResult;
import io.balsa.client.ScriptedCalls;
import io.balsa.client.internal.request.LeaseCalls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A lease is renewed whatever happens, until it is closed or lost, and lost is final. */
@Timeout(60)
final class LeaseTest {
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final Response GRANTED = Response.json(201, "{\"lease\":1233,\"ttlMillis\":3000}");
    private static final Response ENDED = Response.json(200, "{\"deleted\":2,\"revision\":60}");
    private static final Response NOT_FOUND = Response.problem(404, "lease_not_found", "not_applied", false);

    private final ManualClock clock = new ManualClock();
    /** The number of requests to which a server deliberately does not respond. */
    private final AtomicInteger withheld = new AtomicInteger();

    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void leaseIsRenewedUntilClosedAndClosingTwiceRevokesItOnce() throws Exception {
        FakeServer server = server(LeaseTest::good);
        Lease lease = client(server).lease(TTL);
        assertThat(lease.id()).isEqualTo(1233);
        assertThat(lease.isAlive()).isTrue();
        assertThat(lease.remaining()).isBetween(Duration.ofMillis(1), Duration.ofSeconds(2));
        runUntil(() -> renewals(server) >= 2);
        assertThat(lease.isAlive()).isTrue();
        lease.close();
        lease.close();
        assertThat(lease.isAlive()).isFalse();
        assertThat(lease.remaining()).isZero();
        Await.until(() -> ends(server) == 1);
        long renewals = renewals(server);
        runFor(Duration.ofMillis(1_200));
        assertThat(renewals(server)).isEqualTo(renewals);
        assertThat(ends(server)).isEqualTo(1);
        assertThat(lease.lost()).isNotDone();
        Request grant = server.requests().get(0);
        assertThat(grant.method() + " " + grant.target().replaceAll("\\?.*", "") + " " + grant.body())
                .isEqualTo("POST /v1/leases {\"ttl\":\"3s\"}");
        assertThat(grant.header("Idempotency-Key")).hasSize(32);
        assertThat(server.requests().get(1).target()).startsWith("/v1/leases/1233/keepalive");
        assertThat(server.requests().get(1).header("Idempotency-Key")).isEmpty();
    }

    @Test
    void oneRevocationProbesInALongOutageAndTheOthersFollow() {
        try (ScriptedCalls client = ScriptedCalls.warm(true)) {
            for (int id = 1; id <= 3; id++) {
                RenewingLease lease = client.parts
                        .leases()
                        .startRenewing(new LeaseCalls.Granted(id, TTL), client.calls.cluster(), -TTL.toNanos())
                        .forLock("job");
                if (id == 1) {
                    lease.markHeld();
                }
                lease.close();
            }
            for (int second = 0; second < 60; second++) {
                client.rest().forEach(request -> request.respond(Response.drop()));
                client.advanceMillis(1_000);
            }
            client.rest().forEach(request -> request.respond(Response.drop()));
            ScriptedCalls.Sent probe = client.awaitNext("/v1/leases/");
            List<ScriptedCalls.Sent> sent = new ArrayList<>(List.of(probe));
            assertThat(client.rest()).isEmpty();

            probe.respond(NOT_FOUND);
            client.advanceMillis(10);
            for (int others = 0; others < 2; others++) {
                sent.add(client.next("/v1/leases/"));
                sent.getLast().respond(NOT_FOUND);
            }
            assertThat(sent).map(LeaseTest::reportedCause).containsOnly("not_renewed", "resigned");
        }
    }

    @Test
    void releaseOmitsItsReasonAfterAProxyDeniesIt() {
        try (ScriptedCalls client = ScriptedCalls.warm(true)) {
            client.parts
                    .leases()
                    .startRenewing(new LeaseCalls.Granted(1, TTL), client.calls.cluster(), -TTL.toNanos())
                    .forLock("job")
                    .close();
            ScriptedCalls.Sent release = client.next("/v1/leases/1");
            for (int i = 0; i < 4; i++) {
                assertThat(reportedCause(release)).isEqualTo("resigned");
                release.respond(Response.html(403));
                client.advanceMillis(100);
                release = client.next("/v1/leases/1");
            }
            assertThat(release.request.headers().values()).noneMatch(value -> value.startsWith("reason/"));
            release.respond(NOT_FOUND);
        }
    }

    private static String reportedCause(ScriptedCalls.Sent release) {
        return release.request.headers().getOrDefault("Idempotency-Key", "").split("/", -1)[2];
    }

    /** Among them are answers that end any other call. */
    @Test
    void renewalContinuesAfterEveryKindOfFailure() throws Exception {
        List<Response> failures = List.of(
                Response.problem(503, "no_leader", "not_applied", true),
                Response.problem(504, "commit_timeout", "unknown", true),
                Response.problem(400, "bad_request", "not_applied", false),
                Response.html(502),
                Response.html(404),
                Response.json(200, "{}"),
                Response.drop());
        AtomicInteger count = new AtomicInteger();
        FakeServer server = server(request -> {
            int next = request.target().contains("keepalive") ? count.getAndIncrement() : failures.size();
            return next < failures.size() ? failures.get(next) : good(request);
        });
        Lease lease = client(server).lease(TTL);
        runUntil(() -> renewals(server) >= failures.size() + 3);
        assertThat(lease.isAlive()).isTrue();
        assertThat(lease.lost()).isNotDone();
    }

    /** As in an overloaded cluster, where a retry takes as long as the attempt before it. */
    @Test
    void renewalAcceptsALateResponseToTheFirstAttemptAfterRetrying() throws Exception {
        AtomicInteger count = new AtomicInteger();
        CountDownLatch retried = new CountDownLatch(1);
        FakeServer server = server(request -> {
            if (!request.target().contains("keepalive")) {
                return good(request);
            }
            if (count.getAndIncrement() > 0) {
                retried.countDown();
                return Response.problem(429, "busy", "not_applied", true);
            }
            try {
                withheld.incrementAndGet();
                retried.await();
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
            return good(request);
        });
        CompletableFuture<Lease> kept = client(server).keepAliveAsync(1233, CallOption.deadline(Duration.ofSeconds(4)));
        runUntil(() -> count.get() > 1);
        assertThat(kept.join().id()).isEqualTo(1233);
        assertThat(count).hasValueGreaterThan(1);
    }

    @Test
    void renewalContinuesAfterRefusedConnections() throws Exception {
        FakeServer first = server(LeaseTest::good);
        Lease lease = client(first).lease(TTL);
        first.close();
        runFor(Duration.ofMillis(1_200));
        FakeServer second =
                new FakeServer(LeaseTest::good, new InetSocketAddress(InetAddress.getLoopbackAddress(), first.port()));
        opened.add(second);
        runUntil(() -> renewals(second) >= 2);
        assertThat(lease.isAlive()).isTrue();
    }

    @Test
    void leaseLossIsFinalAndReportsItsCause() throws Exception {
        FakeServer server = server(request -> request.target().contains("keepalive")
                ? Response.problem(503, "no_leader", "not_applied", true)
                : good(request));
        BalsaClient client = client(server);
        Lease lease = client.lease(TTL);
        runUntil(() -> !lease.isAlive());
        String why = lease.lost().get(30, TimeUnit.SECONDS);
        assertThat(clock.nanoTime()).isEqualTo(TimeUnit.SECONDS.toNanos(2));
        assertThat(why)
                .startsWith("the lease was not renewed within 2000 ms; last error: keepAlive 1233: ")
                .contains("503 no_leader");
        assertThat(lease.isAlive()).isFalse();
        server.script(LeaseTest::good);
        long renewals = renewals(server);
        runFor(Duration.ofMillis(1_200));
        assertThat(lease.isAlive()).isFalse();
        assertThat(renewals(server)).isEqualTo(renewals);

        long before = server.requests().size();
        var refused =
                catchThrowableOfType(NotAppliedException.class, () -> client.put("k", "v", CallOption.lease(lease)));
        assertThat(refused.code()).isEqualTo("lease_lost");
        assertThat(refused)
                .hasMessageStartingWith(
                        "put k: not applied: lease 1233 is no longer valid: the lease was not renewed within");
        assertThatThrownBy(() -> client.append("q/", "v", CallOption.lease(lease)))
                .hasMessageContaining("lease 1233");
        assertThatThrownBy(() -> client.commit(when().then(put("k", "v", lease))))
                .hasMessageContaining("lease 1233");
        assertThat(server.requests()).hasSize((int) before);
        lease.close();
        Await.until(() -> ends(server) == 1);
    }

    /** The answer to a renewal that was sent in time comes when somebody was told already that the lease is lost. */
    @Test
    void lateRenewalResponseDoesNotReviveALostLease() throws Exception {
        CountDownLatch mayAnswer = new CountDownLatch(1);
        FakeServer server = server(request -> {
            if (request.target().contains("keepalive")) {
                withheld.incrementAndGet();
                mayAnswer.await();
            }
            return good(request);
        });
        Lease lease = client(server).lease(Duration.ofSeconds(3));
        runUntil(() -> renewals(server) == 1);
        clock.advance(Duration.ofSeconds(2));
        assertThat(lease.isAlive()).isFalse();
        mayAnswer.countDown();
        withheld.set(0);
        runFor(TTL);
        assertThat(lease.isAlive()).isFalse();
        assertThat(lease.lost().get(30, TimeUnit.SECONDS)).startsWith("the lease was not renewed within 2000 ms");
    }

    @Test
    void leaseIsLostImmediatelyOnLeaseNotFound() throws Exception {
        FakeServer server = server(request -> request.target().contains("keepalive") ? NOT_FOUND : good(request));
        Lease lease = client(server).lease(TTL);
        runUntil(() -> renewals(server) == 1);
        assertThat(lease.lost().get(30, TimeUnit.SECONDS)).contains("404 lease_not_found");
        assertThat(renewals(server)).isEqualTo(1);
        lease.close();
        runFor(TTL);
        assertThat(ends(server)).isZero();
    }

    @Test
    void closingTheClientAwaitsRevocationsAndMarksOpenLeasesLost() throws Exception {
        FakeServer server = server(request -> {
            if (request.method().equals("DELETE")) {
                Await.gracePeriod();
            }
            return good(request);
        });
        BalsaClient client = client(server);
        Lease open = client.lease(TTL);
        client.lease(TTL).close();
        CompletableFuture<String> lost = open.lost();
        client.close();
        assertThat(ends(server)).isEqualTo(1);
        assertThat(lost.get(30, TimeUnit.SECONDS)).isEqualTo("the client was closed");
        assertThat(open.isAlive()).isFalse();
        assertThatThrownBy(() -> client.lease(TTL)).hasMessageContaining("closed");
    }

    /** Other calls may use up all that a client may have under way. */
    @Test
    void renewalsBypassTheInFlightLimit() throws Exception {
        CountDownLatch mayAnswer = new CountDownLatch(1);
        FakeServer server = server(request -> {
            if (request.target().startsWith("/v1/kv")) {
                withheld.incrementAndGet();
                mayAnswer.await();
            }
            return good(request);
        });
        BalsaClient client = clock.client(server.url()).inFlightMax(1).build();
        opened.add(0, client);
        Lease lease = client.lease(TTL);
        CompletableFuture<PutResult> slow = client.putAsync("k", "v");
        assertThatThrownBy(client.putAsync("k", "v")::join).hasMessageContaining("inFlightMax");
        runUntil(() -> renewals(server) >= 2);
        assertThat(slow).isNotDone();
        assertThat(lease.isAlive()).isTrue();
        mayAnswer.countDown();
    }

    /** It is a mistake to block there, but not one that should cost a lock. */
    @Test
    void blockedCallbacksDoNotDelayRenewals() throws Exception {
        CountDownLatch attached = new CountDownLatch(1);
        FakeServer server = server(request -> {
            if (request.target().startsWith("/v1/kv")) {
                attached.await(); // Else the test's own thread would run what it attaches.
            }
            return good(request);
        });
        BalsaClient client = clock.client(server.url())
                .batching(false)
                .deadline(Duration.ofMinutes(1))
                .build();
        opened.add(0, client);
        Lease lease = client.lease(TTL);
        CountDownLatch blocked = new CountDownLatch(4);
        CountDownLatch mayGoOn = new CountDownLatch(1);
        for (int i = 0; i < 4; i++) {
            var _ = client.putAsync("k" + i, "v").thenRun(() -> {
                blocked.countDown();
                BatchFixture.awaitQuietly(mayGoOn);
            });
        }
        attached.countDown();
        blocked.await();
        long before = renewals(server);
        runUntil(() -> renewals(server) >= before + 4);
        assertThat(lease.isAlive()).isTrue();
        lease.close();
        Await.until(() -> ends(server) == 1);
        mayGoOn.countDown();
    }

    /** As one that is paused: it takes connections and says nothing. */
    @Test
    void renewalFailsOverFromAnUnresponsiveLeader() throws Exception {
        CountDownLatch testIsOver = new CountDownLatch(1);
        FakeServer first = server(LeaseTest::good);
        FakeServer second = server(request -> Response.redirect(first.url() + request.target()));
        BalsaClient client = clock.client(first.url(), second.url()).build();
        opened.add(0, client);
        Lease lease = client.lease(TTL);
        first.script(request -> {
            withheld.incrementAndGet();
            testIsOver.await();
            return good(request);
        });
        second.script(LeaseTest::good);
        runUntil(() -> renewals(second) >= 1);
        Await.until(() -> lease.remaining().toNanos() + clock.nanoTime() > TimeUnit.SECONDS.toNanos(2));
        assertThat(lease.isAlive()).isTrue();
        testIsOver.countDown();
    }

    /** Nobody could close it. */
    @Test
    void asyncLeaseGrantWorksAfterACancelledGrantAndPropagatesServerErrors() throws Exception {
        FakeServer server = server(LeaseTest::good);
        BalsaClient client = client(server);
        assertThat(client.leaseAsync(TTL).get(30, TimeUnit.SECONDS).isAlive()).isTrue();
        client.leaseAsync(TTL).cancel(false);
        assertThat(client.leaseAsync(TTL).thenApply(Lease::id).get(30, TimeUnit.SECONDS))
                .isEqualTo(1233);
        server.script(request -> Response.problem(413, "too_large", "not_applied", false));
        assertThat(client.leaseAsync(TTL))
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withCauseInstanceOf(NotAppliedException.class);
    }

    @Test
    void writesNameTheirLeaseOrTtl() throws Exception {
        FakeServer server = server(request -> request.target().startsWith("/v1/leases")
                ? Response.json(201, "{\"lease\":1233,\"ttlMillis\":86400000}")
                : good(request));
        BalsaClient client = client(server);
        Lease lease = client.lease(Duration.ofDays(1));
        client.put("a", "v", CallOption.lease(lease));
        client.put("b", "v", CallOption.ttl(Duration.ofMillis(1_500)));
        client.create("c", "v", CallOption.lease(7));
        client.append("q-", "v", CallOption.ttl(Duration.ofDays(365)));
        client.commit(when().then(put("t", "v", lease), put(Key.of("u"), new byte[] {'v'}, 7)));
        List<String> asked = server.requests().stream()
                .map(seen -> seen.method() + " " + seen.target())
                .toList();
        assertThat(asked)
                .hasSize(6)
                .contains("PUT /v1/kv/a?lease=1233", "PUT /v1/kv/b?ttl=1500ms", "PUT /v1/kv/c?lease=7")
                .contains("POST /v1/kv/q-?ttl=31536000s");
        assertThat(server.requests().get(5).body())
                .contains("{\"put\":{\"key\":\"t\",\"value\":\"v\",\"lease\":1233}},"
                        + "{\"put\":{\"key\":\"u\",\"value\":\"v\",\"lease\":7}}");
    }

    @Test
    void existingLeaseIsReadRenewedAndRevokedById() throws Exception {
        FakeServer server = server(LeaseTest::good);
        BalsaClient client = client(server);
        assertThat(client.leaseInfo(1233)).isEqualTo(new LeaseInfo(1233, TTL, Duration.ofMillis(2_500), 2));
        Lease kept = client.keepAlive(1233);
        runUntil(() -> renewals(server) >= 2);
        assertThat(kept.isAlive()).isTrue();
        assertThat(client.endLease(1233)).isEqualTo(2);
        server.script(request -> NOT_FOUND);
        for (Runnable call :
                List.<Runnable>of(() -> client.leaseInfo(7), () -> client.keepAlive(7), () -> client.endLease(7))) {
            assertThat(catchThrowableOfType(NotAppliedException.class, call::run)
                            .code())
                    .isEqualTo("lease_not_found");
        }
    }

    @Test
    void invalidTtlAndLeaseArgumentsAreRejectedLocally() throws Exception {
        BalsaClient client = BalsaClient.connect(FakeServer.refusedUrl());
        opened.add(client);
        for (Duration wrong : List.of(Duration.ZERO, Duration.ofMillis(999), Duration.ofDays(366))) {
            assertThatThrownBy(() -> client.lease(wrong)).hasMessageContaining("between 1 s and 365 days");
            assertThatThrownBy(() -> CallOption.ttl(wrong)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> CallOption.lease(0)).hasMessageContaining("got 0");
        assertThatThrownBy(() -> client.commit(when().then(put("k", "v")), CallOption.ttl(TTL)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Txn.put(key, value, lease)");
        assertThatThrownBy(() -> client.counter("n").add(1, CallOption.ttl(TTL)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("client.create");
    }

    /** Advances the clock in small steps, each time after the client has received its responses. */
    private void runUntil(BooleanSupplier condition) {
        BalsaClient client = (BalsaClient) opened.get(0);
        Await.until(() -> {
            boolean isMet = condition.getAsBoolean();
            if (!isMet && ClientInternals.requestsInFlight(client) <= withheld.get()) {
                clock.advance(Duration.ofMillis(25));
            }
            return isMet;
        });
    }

    private void runFor(Duration time) {
        long end = clock.nanoTime() + time.toNanos();
        runUntil(() -> clock.nanoTime() >= end);
    }

    private static Response good(Request request) {
        if (request.target().startsWith("/v1/leases")) {
            return switch (request.method()) {
                case "DELETE" -> ENDED;
                case "GET" ->
                    Response.json(200, "{\"lease\":1233,\"ttlMillis\":3000,\"remainingMillis\":2500,\"keys\":2}");
                default -> GRANTED;
            };
        }
        return request.target().startsWith("/v1/txn")
                ? Response.json(
                        200,
                        "{\"succeeded\":true,\"revision\":58,\"results\":["
                                + "{\"version\":1,\"createRevision\":58,\"modRevision\":58},"
                                + "{\"version\":1,\"createRevision\":58,\"modRevision\":58}]}")
                : Response.written(57);
    }

    private static long renewals(FakeServer server) {
        return server.requests().stream()
                .filter(seen -> seen.target().contains("keepalive"))
                .count();
    }

    private static long ends(FakeServer server) {
        return server.requests().stream()
                .filter(seen -> seen.method().equals("DELETE"))
                .count();
    }

    private FakeServer server(FakeServer.Script script) throws Exception {
        FakeServer server = new FakeServer(script);
        opened.add(server);
        return server;
    }

    private BalsaClient client(FakeServer server) {
        BalsaClient client = clock.client(server.url()).build();
        opened.add(0, client);
        return client;
    }
}
