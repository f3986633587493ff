package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Who observes a client hears of each call, attempt, connection and loss, and can break nothing. */
@Timeout(60)
final class ObserverTest extends BatchFixture {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final AtomicInteger openConnections = new AtomicInteger();
    private volatile Map<String, String> headers = Map.of();

    /** Writes down what it hears of the callers' calls; of the client's own it does not. */
    private final class Diary implements ClientObserver {
        private final Set<String> connectionEvents = ConcurrentHashMap.newKeySet();

        /** Records each event once, because the status query after a slow call can need another connection. */
        private void addConnectionEvent(String event) {
            if (connectionEvents.add(event)) {
                events.add(event);
            }
        }

        @Override
        public CallObserver called(CallInfo call) {
            if (call.byClient()) {
                return CallObserver.NONE;
            }
            events.add(call.kind() + " " + call.key());
            Map<String, String> sent = headers;
            return new CallObserver() {
                @Override
                public Map<String, String> headers() {
                    return sent;
                }

                @Override
                public void attempted(String server, @Nullable String problem) {
                    events.add(server + ": " + problem);
                }

                @Override
                public void ended(@Nullable RuntimeException failure) {
                    events.add(failure == null ? "done" : failure.getClass().getSimpleName());
                }
            };
        }

        @Override
        public void connected(String server) {
            openConnections.incrementAndGet();
            addConnectionEvent("connected " + server);
        }

        @Override
        public void disconnected(String server) {
            openConnections.decrementAndGet();
            addConnectionEvent("disconnected " + server);
        }

        @Override
        public void lost(LeaseLoss loss) {
            events.add("lost " + loss.kind() + " " + loss.name());
        }
    }

    private BalsaClient observed(ClientObserver observer, String... urls) {
        BalsaClient client = BalsaClient.builder()
                .endpoints(urls)
                .observer(observer)
                .deadline(Duration.ofSeconds(20))
                .build();
        opened.add(0, client);
        return client;
    }

    private String next() throws InterruptedException {
        return events.poll(30, TimeUnit.SECONDS);
    }

    /** Skips the events of the connections that renewals open. */
    private String nextLoss() throws InterruptedException {
        String event = next();
        return event.contains("connected ") ? nextLoss() : event;
    }

    private List<String> heard() {
        List<String> heard = List.copyOf(events);
        events.clear();
        return heard;
    }

    /** Nobody waits here: the end is told before the caller hears of it. */
    @Test
    void observerSeesEachAttemptAndTheOutcomeBeforeTheCallReturns() throws Exception {
        FakeServer leader = server(request -> Response.written(57));
        FakeServer follower = server(request -> request.method().equals("PUT")
                ? Response.redirect(leader.url())
                : Response.problem(404, "key_not_found", "not_applied", false));
        BalsaClient client = observed(new Diary(), follower.url());
        client.put("k", "v");
        assertThat(heard())
                .containsExactly(
                        "put k",
                        "connected " + follower.url(),
                        follower.url() + ": redirected to " + leader.url(),
                        "connected " + leader.url(),
                        leader.url() + ": null",
                        "done");
        assertThat(client.get("k", CallOption.consistency(Consistency.STALE))).isEmpty();
        assertThat(heard()).containsExactly("get k", follower.url() + ": null", "done");
        leader.script(request -> Response.problem(412, "precondition_failed", "not_applied", false));
        assertThatThrownBy(() -> client.create("k", "v")).isInstanceOf(PreconditionFailedException.class);
        assertThat(heard())
                .containsExactly(
                        "create k", leader.url() + ": 412 precondition_failed: why", "PreconditionFailedException");
        client.close();
        assertThat(heard()).containsExactlyInAnyOrder("disconnected " + leader.url(), "disconnected " + follower.url());
        assertThat(openConnections).hasValue(0);
        assertThatThrownBy(() -> client.get("k")).isInstanceOf(NotAppliedException.class);
        assertThat(heard()).startsWith("get k").endsWith("NotAppliedException");
    }

    @Test
    void cancelledCallIsReportedToTheObserver() throws Exception {
        FakeServer server = serverHoldingFirstResponse(BatchFixture::allWritten);
        BalsaClient client = observed(new Diary(), server.url());
        CompletableFuture<PutResult> call = client.putAsync("k", "v");
        awaitInFlight(call);
        call.cancel(false);
        assertThatThrownBy(call::join).isInstanceOf(CancellationException.class);
        assertThat(heard()).contains("put k", "CancellationException").doesNotContain("done");
    }

    @Test
    void tracingHeadersFromTheObserverAreSentOnSingleAndBatchRequests() throws Exception {
        FakeServer server = serverHoldingFirstResponse(BatchFixture::allWritten);
        BalsaClient client = observed(new Diary(), server.url());
        headers = Map.of("traceparent", "one");
        awaitInFlight(client.putAsync("k", "v"));
        headers = Map.of();
        CompletableFuture<?> without = client.putAsync("k", "v");
        headers = Map.of("traceparent", "two", "Authorization", "x", "if-match", "x", "a", "b\r\nc: d");
        CompletableFuture<?> with = client.putAsync("k", "v", CallOption.idempotencyKey("own"));
        releaseFirst.countDown();
        without.get();
        with.get();
        assertThat(server.requests())
                .extracting((Request seen) -> seen.header("traceparent"))
                .containsExactly("one", "two");
        Request batch = server.requests().get(1);
        assertThat(batch.header("Content-Type")).isEqualTo("application/vnd.balsa.batch");
        assertThat(batch.header("Idempotency-Since")).isNotEmpty();
        assertThat(batch.headers()).doesNotContainKeys("authorization", "if-match", "a", "c");
    }

    @Test
    void throwingObserverDoesNotAffectTheCall() throws Exception {
        FakeServer server = server(request -> Response.written(57));
        ClientObserver broken = new ClientObserver() {
            @Override
            public CallObserver called(CallInfo call) {
                throw new IllegalStateException("as the test asked");
            }

            @Override
            public void connected(String url) {
                throw new IllegalStateException("as the test asked");
            }
        };
        BalsaClient client = BalsaClient.builder()
                .endpoints(server.url())
                .observer(broken)
                .observer(new Diary())
                .build();
        opened.add(0, client);
        client.put("k", "v");
        assertThat(heard()).contains("put k", "done");
    }

    @Test
    void observerIsToldWhichLockOrElectionLeadershipWasLost() throws Exception {
        FakeLocks locks = new FakeLocks();
        BalsaClient client = observed(new Diary(), server(locks).url());
        DistributedLock job = client.lock("job").ttl(Duration.ofSeconds(3));
        job.acquire(Duration.ofSeconds(10));
        heard();
        locks.revoke(locks.queue().get(0));
        assertThat(nextLoss()).isEqualTo("lost LOCK job");
        LeaderElection election = job.elect(held -> Thread.currentThread().join());
        opened.add(0, election);
        Await.until(election::isLeader);
        locks.revoke(locks.queue().get(0));
        assertThat(nextLoss()).isEqualTo("lost LEADERSHIP job");
        Await.until(election::isLeader);
        client.close(); // What it takes along is not lost: somebody wanted that.
        assertThat(heard()).noneMatch(event -> event.startsWith("lost"));
    }
}
