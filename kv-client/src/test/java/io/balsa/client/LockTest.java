package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.internal.request.KeyCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whoever waits for a lock gets it in his turn or leaves the queue, and a lost one writes nothing. */
@Timeout(60)
final class LockTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final FakeLocks locks = new FakeLocks();
    private FakeServer server;
    private BalsaClient client;
    private DistributedLock lock;

    @BeforeEach
    void connect() throws Exception {
        server = new FakeServer(locks);
        client = BalsaClient.connect(server.url());
        opened.add(client);
        opened.add(server);
        lock = client.lock("job").ttl(Duration.ofSeconds(3)).value("here \"7\"");
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void acquiredLockIsHeldUntilItsHandleIsClosed() {
        Held held = lock.acquire(LONG);
        assertThat(held.fence()).isEqualTo(101).isEqualTo(held.id());
        assertThat(held.name()).isEqualTo("job");
        assertThat(server.requests().get(0).body()).isEqualTo("{\"ttl\":\"3s\",\"value\":\"here \\\"7\\\"\"}");
        assertThat(lock.holder())
                .contains(new Holder("job", 101, "here", Duration.ofSeconds(3), Duration.ofMillis(2_500)));
        held.close();
        Await.until(() -> locks.queue().isEmpty());
        assertThat(lock.holder()).isEmpty();
    }

    private static FakeServer.Response page(String name, String end) {
        String item = "{\"name\":\"" + name + "\",\"fence\":1,\"ttlMillis\":3000,\"remainingMillis\":1}";
        return new FakeServer.Response(200, Map.of(), "{\"items\":[" + (name.isEmpty() ? "" : item) + "]," + end + "}");
    }

    @Test
    void listOfLocksIncludesAllPages() {
        server.script(request -> {
            if (request.target().contains("cursor=second")) {
                return page("", "\"more\":true,\"cursor\":\"third\"");
            }
            return request.target().contains("cursor=third")
                    ? page("b", "\"more\":false")
                    : page("a", "\"more\":true,\"cursor\":\"second\"");
        });
        assertThat(client.locks("")).extracting(Holder::name).containsExactly("a", "b");
        assertThat(client.locksAsync("").join()).extracting(Holder::name).containsExactly("a", "b");
    }

    @Test
    void listOfLocksFailsIfALaterPageFails() {
        server.script(request -> request.target().contains("cursor=")
                ? new FakeServer.Response(403, Map.of(), "{\"code\":\"forbidden\",\"outcome\":\"not_applied\"}")
                : page("a", "\"more\":true,\"cursor\":\"second\""));
        assertThatThrownBy(() -> client.locks("")).isInstanceOf(NotAppliedException.class);
        assertThat(client.locksAsync("").handle((holders, failure) -> failure).join())
                .isInstanceOf(NotAppliedException.class);
    }

    @Test
    void waitersKeepTheirQueueEntriesAndAcquireInOrder() throws Exception {
        long other = locks.enqueue();
        CompletableFuture<Held> first = lock.acquireAsync(LONG);
        Await.until(() -> locks.queue().size() == 2);
        CompletableFuture<Held> second = lock.acquireAsync(LONG);
        Await.until(() -> server.requests().stream()
                        .filter(seen -> seen.target().contains("keepalive"))
                        .count()
                >= 4);
        assertThat(first).isNotDone();
        locks.revoke(other);
        Held held = first.get(30, TimeUnit.SECONDS);
        assertThat(held.isAlive()).isTrue();
        assertThat(second).isNotDone();
        held.close();
        assertThat(second.get(30, TimeUnit.SECONDS).fence()).isGreaterThan(held.fence());
    }

    @Test
    void cancelledInterruptedOrTimedOutWaiterLeavesTheQueue() throws Exception {
        locks.enqueue();
        CompletableFuture<Held> cancelled = lock.acquireAsync(LONG);
        // Its poll shows that the client knows its queue entry. An earlier cancellation takes another path.
        Await.until(() ->
                server.requests().stream().anyMatch(request -> request.target().contains("place=")));
        assertThat(locks.queue()).hasSize(2);
        cancelled.cancel(false);
        Await.until(() -> locks.queue().size() == 1);

        AtomicReference<Throwable> failure = new AtomicReference<>();
        Thread waits = new Thread(() -> {
            try {
                lock.acquire(LONG);
            } catch (NotAppliedException interrupted) {
                failure.set(interrupted);
            }
        });
        waits.start();
        Await.until(() ->
                server.requests().stream().anyMatch(request -> request.target().contains("place=103")));
        waits.interrupt();
        waits.join();
        assertThat(failure.get()).hasMessageContaining("interrupted");
        Await.until(() -> locks.queue().size() == 1);

        var late = catchThrowableOfType(NotAppliedException.class, () -> lock.acquire(Duration.ofMillis(200)));
        assertThat(late.code()).isEqualTo("lock_held");
        assertThat(late).hasMessageContaining("lock job: not acquired within 200 ms");
        Await.until(() -> locks.queue().size() == 1);
        assertThat(lock.tryAcquire()).isEmpty();
    }

    /** Its first request was applied, and the answer was lost. */
    @Test
    void retriedAcquireDoesNotQueueTwice() {
        server.script(request -> {
            Response answer = locks.respond(request);
            server.script(locks);
            return answer.status() == 201 ? Response.drop() : answer;
        });
        assertThat(lock.acquire(LONG).fence()).isEqualTo(101);
        assertThat(locks.queue()).containsExactly(101L);
    }

    @Test
    void waiterWhoseQueueEntryIsLostRejoinsTheQueue() throws Exception {
        long other = locks.enqueue();
        CompletableFuture<Held> waits = lock.acquireAsync(LONG);
        Await.until(() -> locks.queue().size() == 2);
        locks.revoke(locks.queue().get(1));
        Await.until(() -> locks.queue().size() == 2);
        locks.revoke(other);
        assertThat(waits.get(30, TimeUnit.SECONDS).fence()).isEqualTo(other + 2);
    }

    @Test
    void rejectedFenceLosesOnlyItsOwnLockAndIsLoggedOnce() {
        Held held = client.lock("a").acquire(LONG);
        server.script(request -> request.header("If-Fence").isEmpty()
                ? locks.respond(request)
                : Response.problem(409, "fence_lost", "not_applied", false));
        for (CallOption other : List.of(CallOption.fence("b", held.fence()), CallOption.fence("a", held.fence() - 1))) {
            assertThatThrownBy(() -> client.put("k", "v", other)).isInstanceOf(FenceLostException.class);
            assertThat(held.isAlive()).isTrue();
        }
        try (Warnings warnings = new Warnings(LeaseLoss.class)) {
            assertThatThrownBy(() -> client.put("k", "v", CallOption.fence(held)))
                    .isInstanceOf(FenceLostException.class);
            assertThat(held.isAlive()).isFalse();
            assertThat(held.lost().join()).contains("rejected its fencing token");
            Await.until(() -> warnings.containing("lock a is lost: the servers have rejected its fencing token") == 1);
        }
    }

    @Test
    void writerPollsFromItsLastEventIfAProxyDropsTheRevisionHeader() {
        String reader = "{\"key\":\"rwlocks/job/01\",\"value\":\"1\",\"encoding\":\"utf8\",\"version\":1,"
                + "\"createRevision\":1,\"modRevision\":1}";
        List<String> polls = new CopyOnWriteArrayList<>();
        server.script(request -> {
            if (request.target().startsWith("/v1/watch")) {
                polls.add(request.target());
                return Response.json(200, "{\"events\":[{}],\"next\":51}");
            }
            boolean hasAdvanced = polls.stream().anyMatch(poll -> poll.contains("from=51"));
            return request.target().startsWith("/v1/kv")
                    ? Response.json(200, "{\"items\":[" + (hasAdvanced ? "" : reader) + "]}")
                    : locks.respond(request);
        });

        try (Held writing = client.readWriteLock("job").acquireWrite(LONG)) {
            assertThat(writing.fence()).isEqualTo(locks.queue().getFirst());
        }
    }

    @Test
    void writesUnderALockCarryItsFencingToken() {
        Held held = client.lock("a b/ü").acquire(LONG);
        server.script(request -> request.header("If-Fence").isEmpty()
                ? locks.respond(request)
                : Response.problem(403, "forbidden", "not_applied", false));
        List<Runnable> writes = List.of(
                () -> client.put("k", "v", CallOption.fence(held)),
                () -> client.delete("k", CallOption.fence(held)),
                () -> client.deletePrefix("k", CallOption.fence(held)),
                () -> client.append("q/", "v", CallOption.fence(held)),
                () -> client.commit(Txn.when().then(Txn.put("k", "v")), CallOption.fence(held)));
        for (Runnable write : writes) {
            assertThatThrownBy(write::run).isInstanceOf(ForbiddenException.class);
            assertThat(server.requests().get(server.requests().size() - 1).header("If-Fence"))
                    .isEqualTo("a%20b%2F%C3%BC=101");
        }
        int asked = server.requests().size();
        held.close();
        for (Runnable write : writes) {
            assertThatThrownBy(write::run)
                    .isInstanceOf(FenceLostException.class)
                    .hasMessageContaining("it was closed");
        }
        assertThat(server.requests().stream()
                        .skip(asked)
                        .filter(seen -> seen.method().equals("PUT")))
                .isEmpty();
    }

    @Test
    void acquireRestartsWithANewIdempotencyKeyAfterLeaseNotFound() {
        server.script(request -> {
            server.script(locks);
            return Response.problem(404, "lease_not_found", "not_applied", false);
        });
        assertThat(lock.acquire(LONG).fence()).isEqualTo(101);
        assertThat(server.requests().get(1).header("Idempotency-Key"))
                .isNotEqualTo(server.requests().get(0).header("Idempotency-Key"));
    }

    @Test
    void tryAcquireThatIsInterruptedInFlightReleasesTheLock() {
        Thread caller = Thread.currentThread();
        CountDownLatch mayRespond = new CountDownLatch(1);
        server.script(request -> {
            server.script(locks);
            Response granted = locks.respond(request);
            caller.interrupt();
            mayRespond.await();
            return granted;
        });
        assertThatThrownBy(lock::tryAcquire).hasMessageContaining("interrupted");
        assertThat(Thread.interrupted()).isTrue();
        mayRespond.countDown();
        Await.until(() -> locks.queue().isEmpty());
    }

    @Test
    void tryAcquireSucceedsWhileTheSameClientIsStillReleasingTheLock() {
        server.script(request -> {
            if (request.method().equals("DELETE")) {
                Await.gracePeriod();
            }
            return locks.respond(request);
        });
        lock.acquire(LONG).close();
        lock.tryAcquire().orElseThrow().close();
        assertThat(lock.acquire(Duration.ZERO).fence()).isEqualTo(103);
    }

    @Test
    void acquireOnTheIoThreadIsRejectedBeforeItTakesTheLock() {
        CountDownLatch attached = new CountDownLatch(1);
        server.script(request -> {
            attached.await();
            return locks.respond(request);
        });
        try (BalsaClient direct = BalsaClient.connect(server.url())) {
            DistributedLock job = direct.lock("job");
            CompletableFuture<Held> held = direct.calls
                    .startInternal(KeyCalls.get(Key.of("k"), direct.calls.defaults()))
                    .handle((found, failure) -> job.acquire(LONG));
            attached.countDown();
            assertThatThrownBy(held::join).hasCauseInstanceOf(IllegalStateException.class);
        }
        assertThat(server.requests()).noneMatch(request -> request.method().equals("POST"));
    }

    @Test
    void permanentRejectionsAndInvalidArgumentsFailImmediately() {
        server.script(request -> Response.problem(413, "too_large", "not_applied", false));
        assertThatThrownBy(() -> lock.acquire(LONG)).hasMessageContaining("too_large");
        assertThatThrownBy(() -> client.lock("")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> lock.ttl(Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> lock.acquire(Duration.ofSeconds(-1))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void lockHolderWatchLogsAnOutageOnceWithoutAStackTrace() {
        long holder = locks.enqueue();
        server.script(request -> request.target().startsWith("/v1/watch")
                ? Response.json(200, "{\"type\":\"progress\",\"revision\":1}\n")
                : Response.problem(503, "no_leader", "not_applied", true));
        AtomicInteger reads = new AtomicInteger();
        ClientObserver counter = new ClientObserver() {
            @Override
            public CallObserver called(CallInfo call) {
                reads.incrementAndGet();
                return CallObserver.NONE;
            }
        };
        List<LogRecord> logged = new CopyOnWriteArrayList<>();
        List<Long> holders = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger(BalsaClient.class.getName());
        log.setFilter(entry -> !entry.getMessage().contains("lock outage") || !logged.add(entry));
        try (BalsaClient watcher = BalsaClient.builder()
                .endpoints(server.url())
                .deadline(Duration.ofMillis(500))
                .observer(counter)
                .build()) {
            watcher.lock("outage").onChange(now -> holders.add(now.orElseThrow().fence()));
            Await.until(() -> reads.get() > 2);
            server.script(locks);
            Await.until(() -> holders.contains(holder));
        } finally {
            log.setFilter(null);
        }
        assertThat(logged).hasSize(1).allMatch(entry -> entry.getThrown() == null);
    }
}
