package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Work ends before leadership does, and a candidate that has led stands again. */
@Timeout(60)
final class LeaderElectionTest {
    private final FakeLocks locks = new FakeLocks();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private FakeServer server;
    private BalsaClient client;
    private DistributedLock lock;

    @BeforeEach
    void connect() throws Exception {
        server = new FakeServer(
                request -> request.method().equals("PUT") ? FakeServer.Response.written(57) : locks.respond(request));
        client = BalsaClient.connect(server.url());
        opened.add(client);
        opened.add(server);
        lock = client.lock("job").ttl(Duration.ofSeconds(3));
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private String next() throws InterruptedException {
        return events.poll(30, TimeUnit.SECONDS);
    }

    private LeaderElection elect(String name) {
        LeaderElection election = lock.elect(held -> {
            events.add(name + " leads");
            try {
                new CountDownLatch(1).await();
            } finally {
                events.add(name + " ends, " + (locks.queue().contains(held.fence()) ? "and held it" : "too late"));
            }
        });
        opened.add(0, election);
        return election;
    }

    @Test
    void everyTermInheritsTheContextOfTheThreadThatCalledElect() throws Exception {
        InheritableThreadLocal<String> tenant = new InheritableThreadLocal<>();
        for (String name : List.of("red", "green")) {
            events.clear();
            tenant.set(name);
            try (LeaderElection _ = lock.elect(_ -> {
                events.add(String.valueOf(tenant.get()));
                tenant.set("changed by the task");
            })) {
                tenant.remove();
                assertThat(List.of(next(), next())).containsOnly(name);
            }
        }
    }

    @Test
    void closingAnElectionHandsOverLeadershipAfterTheLeaderTaskEnds() throws Exception {
        LeaderElection first = elect("first");
        assertThat(next()).isEqualTo("first leads");
        assertThat(first.isLeader()).isTrue();
        LeaderElection second = elect("second");
        Await.until(() -> locks.queue().size() == 2);
        assertThat(second.isLeader()).isFalse();
        assertThat(second.leader()).isPresent();
        first.close();
        assertThat(next()).isEqualTo("first ends, and held it");
        assertThat(next()).isEqualTo("second leads");
        assertThat(first.isLeader()).isFalse();
        second.close();
        second.close();
        assertThat(next()).isEqualTo("second ends, and held it");
        Await.until(() -> locks.queue().isEmpty());
    }

    @Test
    void leaderThatLosesItsLockIsInterruptedAndCampaignsAgain() throws Exception {
        elect("a");
        assertThat(next()).isEqualTo("a leads");
        locks.revoke(locks.queue().get(0));
        assertThat(next()).isEqualTo("a ends, too late");
        assertThat(next()).isEqualTo("a leads");
    }

    @Test
    void leaderWhoseTaskThrowsYieldsToAnotherCandidate() throws Exception {
        AtomicInteger terms = new AtomicInteger();
        LeaderElection failing = lock.elect(held -> {
            events.add("failing leads");
            if (terms.getAndIncrement() == 0) {
                throw new IllegalStateException("as the test asked");
            }
        });
        opened.add(0, failing);
        assertThat(next()).isEqualTo("failing leads");
        elect("other");
        assertThat(next()).isEqualTo("other leads");
    }

    @ParameterizedTest
    @ValueSource(strings = {"election closed", "client closed", "lock closed", "stepped down", "revoked"})
    void everyEndOfATermIsSignalledByIsAliveAndAnInterrupt(String end) throws Exception {
        CompletableFuture<Held> term = new CompletableFuture<>();
        LeaderElection election = lock.elect(held -> {
            term.complete(held);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException expected) {
                events.add("alive: " + held.isAlive() + ", remaining: " + held.remaining());
            }
        });
        Held held = term.get();
        switch (end) {
            case "election closed" -> election.close();
            case "client closed" -> client.close();
            case "lock closed" -> held.close();
            case "stepped down" -> election.stepDown("test");
            default -> locks.revoke(held.fence());
        }
        assertThat(next()).isEqualTo("alive: false, remaining: PT0S");
    }

    @Test
    void closedLeaderKeepsRenewingAndWritingUntilItsTaskEnds() throws Exception {
        LeaderElection election = lock.elect(held -> {
            events.add("leads");
            try {
                new CountDownLatch(1).await();
            } finally {
                long before = renewals();
                Await.until(() -> renewals() > before + 1);
                client.put("checkpoint", "v", CallOption.fence(held));
                events.add("alive: " + held.isAlive() + ", lost: " + held.lost().isDone());
            }
        });
        assertThat(next()).isEqualTo("leads");
        election.close();
        assertThat(events).containsExactly("alive: false, lost: false");
    }

    private long renewals() {
        return server.requests().stream()
                .filter(request -> request.target().contains("keepalive"))
                .count();
    }

    @Test
    void taskThatReturnsImmediatelyIsSlowedDownWithOneWarning() throws Exception {
        BlockingQueue<Long> starts = new LinkedBlockingQueue<>();
        try (Warnings warnings = new Warnings(LeaderElection.class)) {
            opened.add(0, lock.elect(held -> starts.add(System.nanoTime())));
            long first = starts.take();
            starts.take();
            assertThat(Duration.ofNanos(starts.take() - first)).isGreaterThan(Duration.ofMillis(900));
            Await.until(() -> warnings.containing("returned immediately") > 0);
            assertThat(warnings.containing("returned immediately")).isOne();
        }
    }

    @Test
    void leaderTaskCanCloseItsOwnElection() throws Exception {
        List<LeaderElection> own = new ArrayList<>();
        CountDownLatch made = new CountDownLatch(1);
        own.add(lock.elect(held -> {
            made.await();
            own.get(0).close();
            events.add("closed");
        }));
        made.countDown();
        assertThat(next()).isEqualTo("closed");
        Await.until(() -> locks.queue().isEmpty());
        Await.gracePeriod();
        assertThat(locks.queue()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "election,put,0",
        "election,bug,1",
        "client,put,0",
        "client,fenced,0",
        "client,async,0",
        "client,lease,0",
        "client,bug,1"
    })
    void closeLogsOnlyFailuresThatItHasNotCaused(String closed, String lastStep, int logged) throws Exception {
        try (Warnings warnings = new Warnings(LeaderElection.class)) {
            LeaderElection election = lock.elect(held -> {
                events.add("leads");
                Await.until(Thread.currentThread()::isInterrupted);
                switch (lastStep) {
                    case "put" -> client.put("k", "v");
                    case "fenced" -> client.put("k", "v", CallOption.fence(held));
                    case "async" ->
                        client.putAsync("k", "v", CallOption.fence(held)).join();
                    case "lease" -> client.lease(Duration.ofMinutes(1));
                    default -> throw new IllegalStateException("a bug in the task");
                }
                events.add("the last step succeeded");
            });
            assertThat(next()).isEqualTo("leads");
            if (closed.equals("client")) {
                client.close();
            }
            election.close();
            assertThat(events).isEmpty();
            Await.until(() -> warnings.containing("") >= logged);
            assertThat(warnings.containing("")).isEqualTo(logged);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void closingWaitsForASlowLogToTakeTheTasksFailure(boolean closesClient) throws Exception {
        CompletableFuture<Thread> task = new CompletableFuture<>();
        CountDownLatch logging = new CountDownLatch(1);
        Logger log = Logger.getLogger(LeaderElection.class.getName());
        log.setFilter(line -> {
            logging.countDown();
            new CompletableFuture<>()
                    .completeOnTimeout("", 300, TimeUnit.MILLISECONDS)
                    .join();
            boolean isFromTask = line.getLongThreadID() == task.join().threadId()
                    && Thread.currentThread().getName().equals(task.join().getName());
            events.add(line.getThrown().getMessage() + (isFromTask ? " from the task" : ""));
            return false;
        });
        try {
            LeaderElection election = lock.elect(held -> {
                task.complete(Thread.currentThread());
                throw new IllegalStateException("the cause");
            });
            logging.await();
            (closesClient ? client : election).close();
            assertThat(events).contains("the cause from the task");
        } finally {
            log.setFilter(null);
        }
    }

    @Test
    void leaderThatIsAskedToStepDownSeesThatItsTermHasEnded() throws Exception {
        opened.add(0, lock.elect(held -> {
            server.script(request -> request.target().contains("keepalive")
                    ? FakeServer.Response.problem(409, "stepping_down", "not_applied", false)
                    : locks.respond(request));
            try {
                new CountDownLatch(1).await();
            } finally {
                events.add(held.isAlive() ? "alive" : held.lost().isDone() ? "lost" : "resigning");
            }
        }));
        assertThat(next()).isEqualTo("resigning");
    }
}
