package io.balsa.recipes;

import static io.balsa.recipes.RecipeServer.LONG;
import static io.balsa.recipes.RecipeServer.eventually;
import static io.balsa.recipes.RecipeServer.inThread;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.balsa.client.BalsaClient;
import io.balsa.client.Held;
import io.balsa.client.LeaderElection;
import io.balsa.client.Lease;
import io.balsa.client.LeaseLoss;
import io.balsa.client.LockInfo;
import io.balsa.client.Permit;
import io.balsa.client.Registration;
import io.balsa.testkit.HttpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** All waits of a client share its stream, and poll only if that fails. The client reaches its server through a proxy. */
@Timeout(180)
final class SharedWaitsTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration SOON = Duration.ofSeconds(20);

    private final List<String> targets = new CopyOnWriteArrayList<>();
    private volatile HttpProxy.Handler handler = this::forward;
    private RecipeServer server;
    private HttpProxy proxy;
    private BalsaClient peer;
    private BalsaClient client;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        server = new RecipeServer(directory);
        peer = server.operator();
        proxy = new HttpProxy((request, link) -> {
            targets.add(request.target());
            handler.handle(request, link);
        });
        client = server.client()
                .endpoints(proxy.url())
                .discovery(false)
                .token(server.operatorToken)
                .build();
    }

    @AfterEach
    void stop() {
        client.close();
        proxy.close();
        peer.close();
        server.close();
    }

    private void forward(HttpProxy.Request request, HttpProxy.Link link) throws IOException, InterruptedException {
        link.forward(server.port, request);
    }

    private static <T> List<T> times(int count, IntFunction<T> each) {
        return IntStream.range(0, count).mapToObj(each).toList();
    }

    private static boolean isStream(String target) {
        return target.startsWith("/v1/watch") && !target.contains("wait=");
    }

    private long streams() {
        return targets.stream().filter(SharedWaitsTest::isStream).count();
    }

    private long polls() {
        return targets.stream().filter(target -> target.contains("wait=")).count();
    }

    private List<LockInfo.QueueEntry> queue(String lock) {
        return peer.lock(lock).info().map(LockInfo::queue).orElse(List.of());
    }

    private LeaderElection elect() {
        return client.lock("leader").elect(_ -> Thread.sleep(Long.MAX_VALUE));
    }

    @Test
    void instanceWithAnElectionAndARegistrationHasOneStreamAndNeverPolls() throws Exception {
        Held leader = peer.lock("leader").acquire(LONG);
        Registration registration = client.register("service", "up");
        LeaderElection election = elect();
        eventually(() -> polls() > 0 || targets.stream().anyMatch(target -> target.contains("lock=leader")));
        eventually(() -> registration.isConfirmed() && (polls() > 0 || server.waiters() == 1));

        leader.close();

        eventually(election::isLeader);
        assertThat(polls()).isZero();
        assertThat(streams()).isLessThanOrEqualTo(2);
    }

    @Test
    @Tag("extended")
    void slowResponsesCauseNeitherPollsNorFurtherStreams() {
        handler = (request, link) -> {
            Thread.sleep(3_000);
            forward(request, link);
        };
        Held leader = peer.lock("leader").acquire(LONG);
        Registration registration = client.register("service", "up", HOUR);
        LeaderElection election = client.lock("leader").ttl(HOUR).elect(_ -> Thread.sleep(Long.MAX_VALUE));
        eventually(registration::isConfirmed);
        eventually(() -> polls() > 0 || targets.stream().anyMatch(target -> target.contains("lock=leader")));

        leader.close();

        eventually(election::isLeader);
        assertThat(polls()).isZero();
        assertThat(streams()).isLessThanOrEqualTo(2);
        handler = this::forward;
    }

    @Test
    @Tag("extended")
    void everyKindOfWaitEndsBehindAProxyThatBuffersStreams() {
        handler = (request, link) -> {
            if (isStream(request.target())) {
                Thread.sleep(HOUR);
            }
            forward(request, link);
        };
        Held leader = peer.lock("leader").acquire(LONG);
        Permit permit = peer.semaphore("one", 1).acquire(LONG);
        LeaderElection election = elect();
        CompletableFuture<Permit> next =
                inThread(() -> client.semaphore("one", 1).acquire(HOUR));
        CompletableFuture<Boolean> party = inThread(() -> {
            client.barrier("both", 2).await(HOUR);
            return true;
        });
        eventually(() -> targets.stream().anyMatch(target -> isStream(target) && target.contains("semaphores")));

        leader.close();
        permit.close();
        peer.barrier("both", 2).await(SOON);

        eventually(election::isLeader);
        assertThat(next).succeedsWithin(SOON);
        assertThat(party).succeedsWithin(SOON);
    }

    @Test
    void aWaiterRejoinsIfItsStreamBeginsWithAFreeLock() {
        CompletableFuture<Boolean> freed = new CompletableFuture<>();
        handler = (request, link) -> {
            if (isStream(request.target())) {
                freed.join();
            }
            forward(request, link);
        };
        List<Held> held = times(5, i -> peer.lock("l" + i).acquire(LONG));
        List<CompletableFuture<Held>> waits =
                times(5, i -> client.lock("l" + i).ttl(Duration.ofSeconds(6)).acquireAsync(LONG));
        eventually(() -> streams() > 0 && !times(5, i -> queue("l" + i).size()).contains(0));
        int streamed = IntStream.range(0, 5)
                .filter(i -> targets.stream().anyMatch(target -> target.contains("lock=l" + i)))
                .findFirst()
                .orElseThrow();

        peer.endLease(queue("l" + streamed).getFirst().lease());
        peer.endLease(held.get(streamed).fence());
        freed.complete(true);

        assertThat(waits.get(streamed)).succeedsWithin(LONG);
    }

    @Test
    void shortWaitsShareAStream() {
        peer.lock("one").acquire(LONG);

        List<CompletableFuture<Held>> waits = times(50, _ -> client.lock("one").acquireAsync(Duration.ofMillis(1_900)));

        for (CompletableFuture<Held> wait : waits) {
            assertThat(wait.handle((_, failure) -> failure).join()).hasFieldOrPropertyWithValue("code", "lock_held");
        }
        assertThat(polls() + streams()).isLessThan(20);
    }

    @Test
    void waitsForPermitsAndForReadersShareAStream() {
        List<Permit> permits = times(20, i -> peer.semaphore("s" + i, 1).acquire(LONG));
        List<Permit> readers = times(20, i -> peer.readWriteLock("r" + i).acquireRead(LONG));
        List<CompletableFuture<Lease>> waits = times(
                40,
                i -> inThread(() -> i < 20
                        ? client.semaphore("s" + i, 1).acquire(HOUR)
                        : client.readWriteLock("r" + (i - 20)).acquireWrite(HOUR)));
        eventually(() -> targets.stream()
                .anyMatch(target -> isStream(target) && target.split("prefix=", -1).length > waits.size()));
        eventually(() -> server.waiters() == 1);

        permits.forEach(Permit::close);
        readers.forEach(Permit::close);

        waits.forEach(wait -> assertThat(wait).succeedsWithin(SOON));
        eventually(() -> server.waiters() == 0);
    }

    @Test
    void readersOnTheStreamPassAPausedReaderButNotAWriter() {
        String lock = "rwlocks/index";
        Held writing = peer.readWriteLock("index").acquireWrite(LONG);
        CompletableFuture<Held> paused = peer.lock(lock).value("reader").acquireAsync(HOUR);
        eventually(() -> queue(lock).size() == 1);
        List<CompletableFuture<Permit>> early =
                times(70, _ -> inThread(() -> client.readWriteLock("index").acquireRead(HOUR)));
        eventually(() -> queue(lock).size() == 71);
        CompletableFuture<Held> writer =
                inThread(() -> peer.readWriteLock("index").acquireWrite(HOUR));
        eventually(() -> queue(lock).size() == 72);
        CompletableFuture<Permit> late =
                inThread(() -> client.readWriteLock("index").acquireRead(HOUR));
        eventually(() -> queue(lock).size() == 73);
        List<LockInfo.QueueEntry> before = queue(lock);

        writing.close();

        // The servers examine only 64 entries, so the last readers may have to wait for the paused one.
        eventually(() -> early.stream().filter(CompletableFuture::isDone).count() >= 63);
        assertThat(queue(lock).getLast().lease()).isEqualTo(before.getLast().lease());
        paused.join().close();
        early.forEach(reader -> assertThat(reader).succeedsWithin(SOON));
        assertThat(late).isNotDone();
        early.forEach(reader -> reader.join().close());
        writer.join().close();
        assertThat(late).succeedsWithin(SOON);
    }

    @Test
    void registrationWithAnInvalidKeyLeavesTheStreamToOtherWaits() {
        Registration good = client.register("service", "up");
        Registration bad = client.register("k".repeat(4_097), "up");
        eventually(() -> good.isConfirmed() && bad.lastError().isPresent());
        List<Held> held = times(20, i -> peer.lock("l" + i).acquire(LONG));
        List<CompletableFuture<Held>> waits =
                times(20, i -> client.lock("l" + i).acquireAsync(HOUR));
        eventually(() -> IntStream.range(0, 20).noneMatch(i -> queue("l" + i).isEmpty()));

        held.forEach(Held::close);

        waits.forEach(CompletableFuture::join);
        assertThat(polls()).isLessThan(10);
    }

    @Test
    @Tag("extended")
    void registrationWhoseGrantGetsNoResponseHasOneLease() throws Exception {
        try (BalsaClient hasty = server.client()
                .endpoints(proxy.url())
                .discovery(false)
                .deadline(Duration.ofSeconds(1))
                .token(server.operatorToken)
                .build()) {
            hasty.put("warm", "");
            handler = (request, link) -> {
                link.send(server.port, request).close();
                link.close();
            };
            Registration registration = hasty.register("service", "up", HOUR);
            eventually(() -> registration.lastError().isPresent() && server.leases() > 0);
            handler = this::forward;

            eventually(registration::isConfirmed);
            assertThat(server.leases()).isOne();
        }
    }

    @Test
    @Tag("extended")
    void revokedLocksShareALogLineAndFewPlatformThreads() {
        List<String> lines = new CopyOnWriteArrayList<>();
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        Semaphore mayReturn = new Semaphore(0);
        Logger log = Logger.getLogger(LeaseLoss.class.getName());
        Level before = log.getLevel();
        log.setLevel(Level.WARNING); // A command that has run in this JVM may have turned the log off.
        log.setFilter(line -> !lines.add(line.getMessage()));
        List<Held> all =
                times(100, i -> client.lock("l" + i).ttl(Duration.ofSeconds(12)).acquire(LONG));
        try {
            for (Held held : all) {
                var _ = held.lost().thenRun(() -> {
                    threads.add(Thread.currentThread());
                    mayReturn.acquireUninterruptibly();
                });
            }
            times(all.size(), i -> peer.endLeaseAsync(all.get(i).id())).forEach(CompletableFuture::join);

            eventually(() -> threads.size() == all.size() && !lines.isEmpty());
            eventually(() -> lines.size() > 10 || lines.stream().anyMatch(line -> line.contains("also lost")));
            assertSoftly(softly -> {
                softly.assertThat(threads)
                        .filteredOn(thread -> !thread.isVirtual())
                        .hasSizeBetween(1, 32);
                softly.assertThat(lines).hasSizeLessThan(10);
            });
        } finally {
            mayReturn.release(all.size());
            log.setFilter(null);
            log.setLevel(before);
        }
    }
}
