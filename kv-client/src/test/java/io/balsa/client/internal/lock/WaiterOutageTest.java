package io.balsa.client.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Await;
import io.balsa.client.ClientInternals;
import io.balsa.client.DistributedLock;
import io.balsa.client.FakeServer.Response;
import io.balsa.client.Held;
import io.balsa.client.Lease;
import io.balsa.client.NotAppliedException;
import io.balsa.client.ScriptedCalls;
import io.balsa.client.ScriptedCalls.Sent;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.recipe.RetryErrors;
import io.balsa.client.internal.request.LeaseCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What waiters, holders and failed acquisitions do during and after an outage. */
@Timeout(30)
final class WaiterOutageTest {
    private static final Duration FOREVER = Duration.ofDays(1);
    private static final Response NO_LEADER = Response.problem(503, "no_leader", "not_applied", true);
    private static final Response NOT_FOUND = Response.problem(404, "lease_not_found", "not_applied", false);
    private static final Response REVOKED = Response.json(200, "{\"deleted\":0,\"revision\":9}");

    private final ScriptedCalls client = new ScriptedCalls(false, ScriptedCalls.FIRST, ScriptedCalls.SECOND);
    private final Endpoint leader = Endpoint.parse(ScriptedCalls.FIRST);
    private long ttlMillis = 15_000;

    @BeforeEach
    void knowTheLeader() {
        client.endpoints.setLeader(leader);
        client.endpoints.settleAt(leader);
    }

    @AfterEach
    void close() {
        client.close();
    }

    private LockSpec spec() {
        return new LockSpec("job").withTtl(Duration.ofMillis(ttlMillis));
    }

    private DistributedLock lock() {
        return ClientInternals.client(client.parts).lock("job").ttl(Duration.ofMillis(ttlMillis));
    }

    private Response granted(int status, String field) {
        String json = "{\"name\":\"job\",\"%s\":7,\"value\":\"\",\"ttlMillis\":%d,\"remainingMillis\":1}";
        return Response.json(status, json.formatted(field, ttlMillis));
    }

    private CompletableFuture<Held> queue(LockAcquisition.Progress progress) {
        CompletableFuture<Held> held = client.parts.locks().acquireAsync(spec(), FOREVER, progress);
        client.next("/v1/locks").respond(granted(202, "lease"));
        return held;
    }

    private static boolean isPoll(Sent sent) {
        return sent.target.contains("place=7");
    }

    private static boolean isRenewal(Sent sent) {
        return sent.target.startsWith("/v1/leases/7/keepalive");
    }

    /** Lets the servers respond for a while, or stay silent where they return null. Returns the requests. */
    private List<Sent> run(long millis, Function<Sent, @Nullable Response> servers) {
        List<Sent> all = new ArrayList<>();
        for (long passed = 0; passed < millis; passed += 10) {
            all.addAll(respondToAll(servers));
            client.advanceMillis(10);
        }
        return all;
    }

    /** Also responds to the requests that a response causes, such as an attempt at the next server. */
    private List<Sent> respondToAll(Function<Sent, @Nullable Response> servers) {
        List<Sent> all = new ArrayList<>();
        for (List<Sent> next = client.rest(); !next.isEmpty(); next = client.rest()) {
            all.addAll(next);
            for (Sent sent : next) {
                Response response = servers.apply(sent);
                if (response != null) {
                    sent.respond(response);
                }
            }
        }
        return all;
    }

    private @Nullable Response whileHeldByAnother(Sent sent) {
        return isRenewal(sent) ? granted(200, "lease") : null;
    }

    private Response onceFree(Sent sent) {
        return granted(200, isPoll(sent) ? "fence" : "lease");
    }

    @Test
    void waiterKeepsItsEntryThroughALongOutageWithFewRequests() throws Exception {
        RetryErrors errors = new RetryErrors(client.clock::nanoTime, client.parts.outageWarnings(), warning -> {});
        CompletableFuture<Held> held = queue(errors);

        List<Sent> sent = run(9_900, request -> NO_LEADER);
        assertThat(errors.last()).isEmpty();
        sent.addAll(run(200, request -> NO_LEADER));
        assertThat(errors.last()).get().asString().contains("no_leader");
        sent.addAll(run(110_000, request -> NO_LEADER));
        assertThat(sent).hasSizeLessThan(110);

        sent.addAll(run(3_700, request -> request.endpoint.equals(leader) ? NO_LEADER : onceFree(request)));

        assertThat(held.get().fence()).isEqualTo(7);
        assertThat(held.get().isAlive()).isTrue();
        assertThat(errors.last()).isEmpty();
        assertThat(sent).allMatch(request -> isPoll(request) || isRenewal(request));
    }

    @Test
    void waiterSendsFewRequestsToServersThatHang() throws Exception {
        CompletableFuture<Held> held = queue(LockAcquisition.Progress.IGNORED);
        run(20_000, request -> null);

        assertThat(run(100_000, request -> null)).hasSizeLessThan(70);

        run(7_000, this::onceFree);
        assertThat(held.get().fence()).isEqualTo(7);
    }

    @Test
    @Tag("extended")
    void waiterDoesNotActOnItsLockUntilARenewalHasSucceeded() throws Exception {
        CompletableFuture<Held> held = queue(LockAcquisition.Progress.IGNORED);
        run(20_000, request -> NO_LEADER);
        client.calls.pacer().succeeded();

        List<Sent> sent = run(10_000, request -> isPoll(request) ? onceFree(request) : NO_LEADER);
        assertThat(sent).filteredOn(WaiterOutageTest::isPoll).hasSize(1);
        assertThat(held).isNotDone();

        Await.until(() -> run(10, this::onceFree).stream().anyMatch(WaiterOutageTest::isRenewal));
        run(10, this::onceFree);
        assertThat(held.get().isAlive()).isTrue();
    }

    @Test
    @Tag("extended")
    void waiterReleasesALockThatItCannotUseWithinATtl() {
        CompletableFuture<Held> held = queue(LockAcquisition.Progress.IGNORED);
        run(20_000, request -> NO_LEADER);
        client.calls.pacer().succeeded();

        List<Sent> sent =
                run(30_000, request -> isPoll(request) ? onceFree(request) : isRenewal(request) ? null : NO_LEADER);

        assertThat(held).isNotDone();
        assertThat(sent).anyMatch(request -> request.target.startsWith("/v1/leases/7?"));
        assertThat(run(20_000, request -> null)).noneMatch(WaiterOutageTest::isRenewal);
    }

    @Test
    void firstTryAcquireAfterAnOutageIsNotBlockedByTheClientsOwnRelease() throws Exception {
        CompletableFuture<Held> acquired = lock().acquireAsync(FOREVER);
        client.next("/v1/locks").respond(granted(201, "fence"));
        acquired.get().close();
        run(60_000, request -> NO_LEADER);
        respondToAll(request -> NO_LEADER);
        client.endpoints.setLeader(leader);

        CompletableFuture<Optional<Held>> again = CompletableFuture.supplyAsync(lock()::tryAcquire);
        List<Sent> first = new ArrayList<>();
        Await.until(() -> first.addAll(client.rest()));
        first.get(0).respond(Response.problem(409, "lock_held", "not_applied", false));
        List<Sent> later = new ArrayList<>();
        Await.until(() -> {
            later.addAll(run(10, request -> request.target.startsWith("/v1/locks") ? granted(201, "fence") : REVOKED));
            return again.isDone();
        });

        assertThat(again.get()).isPresent();
        assertThat(later.get(0).target).startsWith("/v1/leases/7?");
    }

    @Test
    void firstAcquireWithoutAWaitAfterAnOutageIsNotBlockedByTheClientsOwnRelease() throws Exception {
        CompletableFuture<Held> acquired = lock().acquireAsync(FOREVER);
        client.next("/v1/locks").respond(granted(201, "fence"));
        acquired.get().close();
        run(60_000, request -> NO_LEADER);
        respondToAll(request -> NO_LEADER);

        CompletableFuture<Held> again = lock().acquireAsync(Duration.ZERO);
        client.next("/v1/locks").respond(granted(202, "lease"));
        run(100, request -> request.target.startsWith("/v1/locks") ? granted(201, "fence") : REVOKED);

        assertThat(again.get().isAlive()).isTrue();
    }

    @Test
    void acquireWithoutAWaitRepeatsItsRequestOnceAndOnlyAfterTheClientsOwnRelease() throws Exception {
        CompletableFuture<Held> acquired = lock().acquireAsync(FOREVER);
        client.next("/v1/locks").respond(granted(201, "fence"));
        acquired.get().close();
        run(60_000, request -> NO_LEADER);
        respondToAll(request -> NO_LEADER);

        CompletableFuture<Held> again = lock().acquireAsync(Duration.ZERO);
        client.next("/v1/locks").respond(granted(202, "lease"));
        List<Sent> releases = run(20, request -> null);
        assertThat(releases).isNotEmpty().noneMatch(request -> request.target.startsWith("/v1/locks"));
        releases.forEach(request -> request.respond(REVOKED));
        client.next("/v1/locks").respond(granted(202, "lease"));

        assertThat(run(100, request -> REVOKED)).noneMatch(request -> request.target.startsWith("/v1/locks"));
        assertThat(again).failsWithin(FOREVER).withThrowableThat().withMessageContaining("not acquired within");
    }

    /** A poll that blocked at the new leader would use up its turn, and leave the other waits paused. */
    @Test
    @Tag("extended")
    void waitsOfOneClientAllResumeSoonAfterAFailover() {
        List<Sent> polls = new ArrayList<>();
        for (int i = 0; i < 4; i++) { // Further waits would share a watch.
            var _ = lock().acquireAsync(FOREVER);
            client.next("/v1/locks").respond(granted(202, "lease"));
            polls.add(client.next("/v1/locks/job?place=7"));
        }
        polls.forEach(poll -> poll.respond(NO_LEADER));
        run(50, request -> NO_LEADER);

        Response held = Response.problem(409, "lock_held", "not_applied", false);
        List<Sent> sent = run(150, request -> request.target.contains("wait=1ms") ? held : null);

        assertThat(sent)
                .filteredOn(request -> request.target.contains("wait=20000ms"))
                .hasSize(4);
    }

    /** A repeated grant would return the first lease, which the client would then trust for too long. */
    @Test
    void recipeRequestsANewLeaseAfterAGrantHasTimedOut() {
        CompletableFuture<Lease> lease = CompletableFuture.supplyAsync(() -> {
            try (Waiter waiter = new Waiter(client.parts.leases(), Waiter.Kind.RECIPE, "recipe", FOREVER)) {
                return waiter.lease(Duration.ofMillis(ttlMillis));
            }
        });
        Set<String> keys = new HashSet<>();
        Await.until(() -> {
            run(100, request -> {
                keys.add(request.request.headers().getOrDefault("Idempotency-Key", ""));
                keys.remove("");
                return keys.size() > 1 ? granted(201, "lease") : NO_LEADER;
            });
            return lease.isDone();
        });
        assertThat(lease).isCompleted();
    }

    @Test
    @Tag("extended")
    void waiterRejoinsIfItsEntryHasExpired() {
        var _ = queue(LockAcquisition.Progress.IGNORED);
        run(20_000, request -> NO_LEADER);

        Await.until(() -> run(100, request -> isPoll(request) || isRenewal(request) ? NOT_FOUND : null).stream()
                .anyMatch(request -> request.target.contains("queue")));
    }

    @Test
    void holderThatWasAWaiterLosesItsLockForGood() throws Exception {
        CompletableFuture<Held> acquired = queue(LockAcquisition.Progress.IGNORED);
        run(10, this::onceFree);
        Held held = acquired.get();

        run(9_900, request -> NO_LEADER);
        assertThat(held.isAlive()).isTrue();
        run(200, request -> NO_LEADER);

        assertThat(held.lost().get()).contains("not renewed within 10000 ms", "no_leader");
        assertThat(run(20_000, this::onceFree)).isEmpty();
        assertThat(held.isAlive()).isFalse();
    }

    /** The manual promises this for an outage that begins just before a renewal is due. */
    @ParameterizedTest
    @ValueSource(longs = {1_200, 3_000, 15_000, 60_000})
    void holderSurvivesAnOutageOfAThirdOfItsTtl(long ttl) throws Exception {
        ttlMillis = ttl;
        CompletableFuture<Held> acquired = lock().acquireAsync(FOREVER);
        client.next("/v1/locks").respond(granted(201, "fence"));
        Held held = acquired.get();
        client.awaitNext("/v1/leases/7/keepalive").respond(granted(200, "lease"));

        run(ttl / 4 + ttl / 3, request -> NO_LEADER);
        run(ttl, this::onceFree);

        assertThat(held.isAlive()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {15_000, 30_000, 60_000, 120_000})
    void holderSurvivesAnOutageThatEndsJustBeforeItsLoss(long ttl) throws Exception {
        ttlMillis = ttl;
        CompletableFuture<Held> acquired = lock().acquireAsync(FOREVER);
        client.next("/v1/locks").respond(granted(201, "fence"));
        Held held = acquired.get();

        run(2 * ttl / 3 - 600, request -> NO_LEADER);
        run(1_000, this::onceFree);

        assertThat(held.isAlive()).isTrue();
    }

    @Test
    void holderSendsFewRequestsUntilItsLossIsNear() throws Exception {
        ttlMillis = 600_000;
        CompletableFuture<Held> acquired = lock().acquireAsync(FOREVER);
        client.next("/v1/locks").respond(granted(201, "fence"));
        assertThat(acquired.get().isAlive()).isTrue();
        run(200_000, request -> NO_LEADER);

        assertThat(run(100_000, request -> NO_LEADER)).hasSizeBetween(25, 150);
    }

    @ParameterizedTest
    @ValueSource(longs = {3_000, 15_000, 600_000})
    void waiterLeavesASilentLeaderWithinFiveSecondsWhateverItsTtl(long ttl) throws Exception {
        ttlMillis = ttl;
        CompletableFuture<Held> held = queue(LockAcquisition.Progress.IGNORED);
        assertThat(run(7_520, this::whileHeldByAnother))
                .filteredOn(WaiterOutageTest::isPoll)
                .hasSize(1);

        List<Sent> sent = run(4_900, request -> request.endpoint.equals(leader) ? null : onceFree(request));

        assertThat(sent).anyMatch(request -> isPoll(request) && !request.endpoint.equals(leader));
        assertThat(sent).allMatch(request -> isPoll(request) || isRenewal(request));
        assertThat(held.get().fence()).isEqualTo(7);
    }

    @Test
    void aLongPollAtTheLeaderMovesOnceToTheServerOfItsRenewals() {
        Endpoint home = Endpoint.parse(ScriptedCalls.SECOND);
        client.endpoints.settleAt(home);
        var _ = queue(LockAcquisition.Progress.IGNORED);

        assertThat(run(15_000, this::whileHeldByAnother))
                .filteredOn(WaiterOutageTest::isPoll)
                .extracting(poll -> poll.endpoint)
                .containsExactly(leader, home);
    }

    @Test
    void aPromptLockRequestEndsTheLongTimeoutsOfAServerThatWasSlow() throws Exception {
        client.calls.pacer().responded(Duration.ofSeconds(6).toNanos());
        CompletableFuture<Held> held = queue(LockAcquisition.Progress.IGNORED);

        assertThat(run(4_900, request -> request.endpoint.equals(leader) ? null : onceFree(request)))
                .anyMatch(request -> isPoll(request) && !request.endpoint.equals(leader));
        assertThat(held.get().fence()).isEqualTo(7);
    }

    @Test
    void holderBehindABalancerTriesOftenBeforeItsLoss() {
        try (ScriptedCalls single = new ScriptedCalls(false, ScriptedCalls.FIRST)) {
            single.parts
                    .leases()
                    .startRenewing(new LeaseCalls.Granted(7, Duration.ofSeconds(5)), single.calls.cluster(), 0);
            single.advanceMillis(3_300);
            assertThat(single.rest()).hasSizeGreaterThanOrEqualTo(6);
        }
    }

    /** Behind a balancer, the poll and the renewals can reach different servers. */
    @Test
    @Tag("extended")
    void waiterRepeatsItsPollOnceAfterAnElection() {
        client.endpoints.recordTerm(leader, 2);
        var _ = queue(LockAcquisition.Progress.IGNORED);
        run(4_000, this::whileHeldByAnother);

        client.endpoints.recordTerm(leader, 3);

        assertThat(run(12_000, this::whileHeldByAnother))
                .filteredOn(WaiterOutageTest::isPoll)
                .hasSize(1);
    }

    @Test
    void waitThatEndsInAnOutageFailsWithItsCauseAndLeavesTheQueueAfterwards() {
        CompletableFuture<Held> held = lock().acquireAsync(Duration.ofSeconds(30));
        client.next("/v1/locks").respond(granted(202, "lease"));

        run(40_000, request -> NO_LEADER);
        assertThat(held)
                .failsWithin(FOREVER)
                .withThrowableThat()
                .havingCause()
                .withMessageContainingAll("not acquired within 30000 ms", "no_leader");

        assertThat(run(10_000, request -> REVOKED))
                .filteredOn(request -> !request.target.equals("/v1/status"))
                .singleElement()
                .matches(request -> request.target.startsWith("/v1/leases/7?"));
    }

    @Test
    void acquisitionWithAnUnknownOutcomeIsUndoneAfterTheOutage() {
        CompletableFuture<Held> held = lock().acquireAsync(Duration.ofSeconds(1));
        Sent first = client.next("/v1/locks");
        first.respond(Response.drop());
        run(60_000, request -> NO_LEADER);
        assertThat(held).failsWithin(FOREVER).withThrowableThat().withCauseInstanceOf(NotAppliedException.class);

        assertUndone(first);
    }

    @Test
    void cancelledAcquisitionIsUndoneIfItsRequestLaterFailsWithAnUnknownOutcome() {
        CompletableFuture<Held> held = lock().acquireAsync(FOREVER);
        Sent first = client.next("/v1/locks");
        held.cancel(false);
        first.respond(Response.drop());
        run(60_000, request -> NO_LEADER);

        assertUndone(first);
    }

    @Test
    void tryAcquireWithAnUnknownOutcomeIsUndoneAfterTheOutage() {
        CompletableFuture<?> call = CompletableFuture.supplyAsync(lock()::tryAcquire);
        List<Sent> sent = new ArrayList<>();
        Await.until(() -> sent.addAll(client.rest()));
        sent.get(0).respond(Response.drop());
        Await.until(() -> {
            run(1_000, request -> NO_LEADER);
            return call.isDone();
        });
        assertThat(call).failsWithin(FOREVER).withThrowableThat().withCauseInstanceOf(UnknownOutcomeException.class);
        run(10_000, request -> NO_LEADER);

        assertUndone(sent.get(0));
    }

    @Test
    void undoWhoseResponsesAreLostStopsRenewingTheEntryAfterOneTtl() {
        ttlMillis = 2_000;
        CompletableFuture<Held> held = lock().acquireAsync(FOREVER);
        Sent first = client.next("/v1/locks");
        held.cancel(false);
        first.respond(Response.drop());
        run(ttlMillis / 2, request -> Response.drop()); // The request itself fails.

        assertThat(run(ttlMillis + 10, request -> Response.drop())).anyMatch(WaiterOutageTest::isLockRequest);
        assertThat(run(60_000, request -> Response.drop())).noneMatch(WaiterOutageTest::isLockRequest);
    }

    private static boolean isLockRequest(Sent sent) {
        return sent.target.startsWith("/v1/locks");
    }

    @Test
    void acquisitionThatWasCertainlyRejectedSendsNothingAfterwards() {
        CompletableFuture<Held> held = lock().acquireAsync(Duration.ofSeconds(1));
        run(10_000, request -> NO_LEADER);
        assertThat(held).failsWithin(FOREVER);

        assertThat(run(10_000, this::onceFree)).isEmpty();
    }

    private void assertUndone(Sent request) {
        List<Sent> sent = run(10_000, next -> next.target.startsWith("/v1/locks") ? granted(201, "fence") : REVOKED);
        sent.removeIf(next -> next.target.equals("/v1/status"));

        assertThat(sent).hasSize(2);
        assertThat(sent.get(0).body).isEqualTo(request.body);
        assertThat(sent.get(0).request.headers().get("Idempotency-Key"))
                .isEqualTo(request.request.headers().get("Idempotency-Key"));
        assertThat(sent.get(1).target).startsWith("/v1/leases/7?").contains("DELETE");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void holderMakesASecondAttemptAfterOneSlowResponse(boolean hasOneAddress) {
        try (ScriptedCalls own = hasOneAddress
                ? new ScriptedCalls(false, ScriptedCalls.FIRST)
                : new ScriptedCalls(false, ScriptedCalls.FIRST, ScriptedCalls.SECOND)) {
            own.endpoints.settleAt(leader);
            own.endpoints.recordResponseTime(leader, Duration.ofSeconds(5).toNanos());
            Lease lease = own.parts
                    .leases()
                    .startRenewing(new LeaseCalls.Granted(7, Duration.ofSeconds(10)), own.calls.cluster(), 0);

            own.advanceMillis(6_000);
            List<Sent> attempts = own.rest();
            assertThat(attempts).hasSize(2);
            attempts.getLast().respond(granted(200, "lease"));

            own.advanceMillis(2_000);
            assertThat(lease.isAlive()).isTrue();
        }
    }
}
