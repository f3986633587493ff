package io.balsa.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.client.Await;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.ClientInternals;
import io.balsa.client.FakeLocks;
import io.balsa.client.FakeServer;
import io.balsa.client.FakeServer.Response;
import io.balsa.client.Held;
import io.balsa.client.ManualClock;
import io.balsa.client.PutResult;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.client.internal.net.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A leader that stops answering keeps its connections; whom the others follow decides what becomes of the calls. */
@Timeout(30)
final class LeaderMonitorTest {
    private static final CallOption PATIENT = CallOption.deadline(Duration.ofSeconds(20));
    private static final long SOON_MILLIS = 5_000;

    private final CountDownLatch resumed = new CountDownLatch(1);
    /** Who leads: one permit for each time that a server was asked. */
    private final Semaphore questions = new Semaphore(0);

    private final List<AutoCloseable> opened = new ArrayList<>();
    private FakeServer first;
    private FakeServer second;
    private BalsaClient client;

    @BeforeEach
    void knowTheFirstAsLeader() throws Exception {
        first = server(request -> Response.written(57));
        second = server(
                request -> request.isStatus() ? status("follower") : Response.redirect(first.url() + request.target()));
        client = BalsaClient.connect(first.url(), second.url());
        opened.add(0, client);
        client.put("k", "v");
    }

    @AfterEach
    void closeAll() throws Exception {
        resumed.countDown();
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void nonIdempotentWriteFailsWithUnknownOutcomeOnceANewLeaderIsElected() {
        stop();
        CompletableFuture<PutResult> sent = client.putAsync("k", "v", PATIENT);
        secondLeads();
        var failure = failure(sent);
        assertThat(failure).isInstanceOf(UnknownOutcomeException.class);
        assertThat(failure.code()).isEqualTo("leader_changed");
        assertThat(failure).hasMessageContaining(first.url()).hasMessageContaining(second.url() + " is now the leader");
    }

    @Test
    void writeInASessionMovesToTheNewLeaderWithItsId() throws Exception {
        first.script(request -> Response.written(57).with("Kv-Write-Since", "7"));
        client.put("k", "v");
        stop();
        CompletableFuture<PutResult> sent = client.putAsync("moved", "v", PATIENT);
        Await.until(() -> !idsOfMovedWrite(first).isEmpty());
        secondLeads();
        assertThat(sent.get().modRevision()).isEqualTo(58);
        assertThat(idsOfMovedWrite(second)).isEqualTo(idsOfMovedWrite(first)).doesNotContain("");
    }

    private static List<String> idsOfMovedWrite(FakeServer server) {
        return server.calls().stream()
                .filter(request -> request.target().contains("moved"))
                .map(FakeServer.Request::writeId)
                .toList();
    }

    @Test
    void nonIdempotentWriteKeepsWaitingWhileAFormerLeaderForwardsIt() throws Exception {
        ManualClock clock = new ManualClock();
        client = clock.client(first.url(), second.url())
                .callbackExecutor(Runnable::run)
                .build();
        opened.add(0, client);
        client.put("k", "v");
        clock.advance(Duration.ofSeconds(4)); // An idle client misses the election.
        secondLeads();
        CountDownLatch writeArrived = new CountDownLatch(1);
        CountDownLatch newLeaderFound = new CountDownLatch(1);
        first.script(request -> {
            if (request.isStatus()) {
                newLeaderFound.await();
                return status("follower");
            }
            writeArrived.countDown();
            resumed.await();
            return Response.written(58).with("Raft-Leader-Url", second.url());
        });
        var write = client.putAsync("k", "v", PATIENT);
        writeArrived.await();
        clock.advance(Duration.ofMillis(200)); // Starts a leader search.
        Duration gracePeriod = Duration.ofSeconds(2);
        Await.until(() -> clock.delays().contains(gracePeriod));
        newLeaderFound.countDown();
        Await.until(() -> ClientInternals.calls(client).endpoints().termAt(Endpoint.parse(first.url())) == 2);
        clock.advance(gracePeriod);
        assertThat(write).isNotDone();
        resumed.countDown();
        assertThat(write.get().modRevision()).isEqualTo(58);
        assertThat(second.requests())
                .filteredOn(seen -> seen.target().contains("timeout"))
                .isEmpty();
    }

    @Test
    void nonIdempotentWriteFailsWithLeaderChangedIfItsServerIsInAnOldTerm() {
        first.script(request -> {
            if (!request.isStatus()) {
                resumed.await();
            }
            return Response.json(200, status("follower").body().replace("\"term\":2", "\"term\":1"));
        });
        secondLeads();
        assertThat(failure(client.putAsync("k", "v", PATIENT)).code()).isEqualTo("leader_changed");
    }

    @Test
    void nonIdempotentWriteKeepsWaitingForAServerThatTransferredLeadership() throws Exception {
        ManualClock clock = new ManualClock();
        client = clock.client(first.url(), second.url())
                .callbackExecutor(Runnable::run)
                .build();
        opened.add(0, client);
        client.put("k", "v");
        stop();
        Response successor = Response.json(200, status("leader").body().replace("{", "{\"transferTerm\":2,"));
        second.script(request -> request.isStatus() ? successor : Response.written(58));
        var sent = client.putAsync("sent", "v", PATIENT);
        Await.until(
                () -> first.requests().stream().anyMatch(seen -> seen.target().contains("sent")));
        var queued = client.putAsync("queued", "v", PATIENT);
        clock.advance(Duration.ofMillis(200)); // Starts a leader search.
        assertThat(queued.get().modRevision()).isEqualTo(58);
        clock.advance(Duration.ofSeconds(3));
        resumed.countDown();
        assertThat(sent.get().modRevision()).isEqualTo(57);
    }

    /**
     * Two addresses lead to one slow leader, as can happen with a Kubernetes Service. Only the address without the
     * write responds to a leader search, so each search seems to find a new leader. The write must move only once.
     */
    @Test
    void writeDoesNotAlternateBetweenTwoAddressesOfASlowLeader() throws Exception {
        List<FakeServer> written = new CopyOnWriteArrayList<>();
        for (FakeServer address : List.of(first, second)) {
            address.script(request -> {
                if (request.isStatus()) {
                    questions.release();
                    boolean hasWrite =
                            written.isEmpty() || written.get(written.size() - 1).equals(address);
                    return hasWrite ? Response.html(503) : status("leader");
                }
                written.add(address);
                resumed.await();
                return Response.written(58);
            });
        }
        var write = client.putAsync("k", "v", CallOption.deadline(Duration.ofMinutes(1)), CallOption.exactlyOnce());
        Await.until(() -> written.size() >= 2);
        questions.drainPermits();
        questions.acquire(10); // Lets several more searches run, each of which could move the write back.
        resumed.countDown();

        assertThat(write.get().modRevision()).isEqualTo(58);
        assertThat(written).hasSize(2);
    }

    @Test
    void retryableCallsMoveToTheNewLeader() throws Exception {
        stop();
        var idempotent = client.putAsync("k", "v", PATIENT, CallOption.exactlyOnce());
        var read = client.getAsync("k", PATIENT);
        secondLeads();
        assertThat(idempotent.get(SOON_MILLIS, TimeUnit.MILLISECONDS).modRevision())
                .isEqualTo(58);
        assertThat(read.get(SOON_MILLIS, TimeUnit.MILLISECONDS)).isPresent();
    }

    @Test
    void unsentWritesMoveToTheNewLeader() throws Exception {
        stop();
        var sent = client.putAsync("k", "v", PATIENT);
        var queued = client.putAsync("k2", "v", PATIENT);
        secondLeads();
        assertThat(queued.get(SOON_MILLIS, TimeUnit.MILLISECONDS).modRevision()).isEqualTo(58);
        assertThat(failure(sent)).isInstanceOf(UnknownOutcomeException.class);
        assertThat(client.put("k3", "v").modRevision()).isEqualTo(58);
        assertThat(first.requests())
                .filteredOn(seen -> seen.method().equals("PUT"))
                .hasSize(2);
    }

    @Test
    void writeKeepsWaitingForASlowLeaderIfNoOtherLeaderIsElected() throws Exception {
        stop();
        var slow = client.putAsync("k", "v", PATIENT);
        questions.acquire(5);
        assertThat(slow).isNotDone();
        resumed.countDown();
        assertThat(slow.get().modRevision()).isEqualTo(57);
    }

    /** Seen with three real servers that had just started: a follower took 100 ms to say where the leader is. */
    @Test
    void nonIdempotentWriteKeepsWaitingForASlowFollower() throws Exception {
        CompletableFuture<Boolean> slowIsAsked = new CompletableFuture<>();
        FakeServer slow = server(request -> {
            if (request.isStatus()) {
                return status("follower");
            }
            slowIsAsked.complete(true);
            resumed.await();
            return Response.redirect(second.url() + request.target());
        });
        CompletableFuture<PutResult> write;
        do {
            // While nobody leads, a write goes to whoever answered last.
            BalsaClient fresh = BalsaClient.connect(second.url(), slow.url());
            opened.add(0, fresh);
            write = fresh.putAsync("k", "v", PATIENT);
            CompletableFuture.anyOf(write, slowIsAsked).get();
        } while (!slowIsAsked.isDone());
        secondLeads();
        questions.drainPermits();
        questions.acquire(3);
        assertThat(write).isNotDone();
        resumed.countDown();
        assertThat(write.get().modRevision()).isEqualTo(58);
    }

    @Test
    void serverThatRespondsToOtherCallsTriggersNoLeaderProbe() throws Exception {
        CountDownLatch slowIsThere = new CountDownLatch(1);
        first.script(request -> {
            if (request.target().contains("slow")) {
                slowIsThere.countDown();
                resumed.await();
            }
            return Response.written(57);
        });
        ManualClock clock = new ManualClock();
        BalsaClient single =
                clock.client(first.url(), second.url()).batching(false).build();
        opened.add(0, single);
        single.put("k", "v");
        int before = second.requests().size();
        var slow = single.putAsync("slow", "v", PATIENT);
        slowIsThere.await();
        for (int i = 0; i < 20; i++) {
            clock.advance(Duration.ofMillis(25));
            single.put("k", "v");
        }
        // Member discovery, which uses real time, may also query the server.
        assertThat(second.requests().size() - before).isLessThan(4);
        resumed.countDown();
        assertThat(slow.handle((value, error) -> true).get()).isTrue();
    }

    @Test
    void statusCallIsNeverRetriedOnAnotherServer() {
        stop();
        secondLeads();
        var status = client.statusAsync(first.url(), CallOption.deadline(Duration.ofMillis(600)));
        assertThat(failure(status).code()).isEqualTo("deadline");
    }

    /** It is what the transfer was to bring about. */
    @Test
    void leadershipTransferWaitsForItsResponseDespiteTheLeaderChange() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        first.script(request -> {
            asked.countDown();
            resumed.await();
            return request.method().equals("POST") ? Response.json(200, "{\"leader\":\"n2\"}") : Response.written(57);
        });
        var transfer = CompletableFuture.supplyAsync(() -> client.transferLeadership("n2", PATIENT));
        asked.await();
        var write = client.putAsync("k", "v", PATIENT);
        secondLeads();
        assertThat(failure(write)).as("the others are looked after").isInstanceOf(UnknownOutcomeException.class);
        assertThat(transfer).isNotDone();
        resumed.countDown();
        assertThat(transfer.get(SOON_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo("n2");
    }

    @Test
    @Tag("extended")
    void aLongLockWaitCausesFewSearchesAndStillLeavesAHungLeader() throws Exception {
        FakeLocks locks = new FakeLocks();
        long holder = locks.enqueue();
        first.script(request -> request.isStatus() ? status("leader") : locks.respond(request));
        int earlier = first.requests().size();
        CompletableFuture<Held> held = client.lock("job").acquireAsync(Duration.ofMinutes(1));
        Await.until(() -> count(first, earlier, "keepalive") >= 4);
        // One search for every 100 ms of silence would be more than 20.
        assertThat(count(first, earlier, "/v1/status")).isLessThan(12);

        stop();
        second.script(request -> request.isStatus() ? status("leader") : locks.respond(request));
        Await.until(() -> count(second, 0, "place=") > 0);
        locks.revoke(holder);
        assertThat(held.get().fence()).isEqualTo(holder + 1);
    }

    private static long count(FakeServer server, int skipped, String text) {
        return server.requests().stream()
                .skip(skipped)
                .filter(request -> request.target().contains(text))
                .count();
    }

    /** The first one takes in everything and answers nothing until {@link #resumed}. */
    private void stop() {
        first.script(request -> {
            resumed.await();
            return request.method().equals("GET") ? Response.found("k", "v", 57) : Response.written(57);
        });
    }

    private void secondLeads() {
        second.script(request -> {
            if (request.isStatus()) {
                return status("leader");
            }
            return request.method().equals("GET") ? Response.found("k", "v", 58) : Response.written(58);
        });
    }

    private Response status(String role) {
        questions.release();
        return Response.json(
                200,
                "{\"id\":\"n2\",\"role\":\"" + role
                        + "\",\"term\":2,\"commitIndex\":1,\"lastApplied\":1,\"revision\":1," + "\"version\":\"x\"}");
    }

    private static BalsaException failure(CompletableFuture<?> call) {
        var wrapped = catchThrowableOfType(
                CompletionException.class, call.orTimeout(SOON_MILLIS, TimeUnit.MILLISECONDS)::join);
        assertThat(wrapped).isNotNull();
        assertThat(wrapped.getCause()).isInstanceOf(BalsaException.class);
        return Objects.requireNonNull((BalsaException) wrapped.getCause());
    }

    private FakeServer server(FakeServer.Script script) throws Exception {
        FakeServer server = new FakeServer(script).scriptingEverything();
        opened.add(server);
        return server;
    }
}
