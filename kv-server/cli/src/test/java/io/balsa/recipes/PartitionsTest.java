package io.balsa.recipes;

import static io.balsa.recipes.RecipeServer.LONG;
import static io.balsa.recipes.RecipeServer.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.ClientBuilder;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.client.ListQuery;
import io.balsa.client.LockOwner;
import io.balsa.client.Partition;
import io.balsa.client.PartitionTask;
import io.balsa.client.PartitionWorker;
import io.balsa.client.Partitions;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.process.Ports;
import io.balsa.process.TcpProxy;
import io.balsa.testkit.HttpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Workers share partitions, with only the permissions that the manual names. */
@Timeout(180)
final class PartitionsTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final PartitionTask IDLE = partition -> partition.awaitStop(HOUR);
    private static final Logger CLIENT_LOG = Logger.getLogger("io.balsa.client");
    private static final Logger LOSS_LOG = Logger.getLogger("io.balsa.client.LeaseLoss");
    private static final AtomicInteger GROUPS = new AtomicInteger();
    private static RecipeServer server;

    private final String group = "g" + GROUPS.incrementAndGet();
    private final String prefix = "partitions/" + group + "/";
    private final BalsaClient operator = server.operator();
    private final List<BalsaClient> clients = new ArrayList<>();
    private final List<LogRecord> logged = new CopyOnWriteArrayList<>();
    private final Handler recorder = new Handler() {
        @Override
        public void publish(LogRecord line) {
            if (line.getMessage().contains(group)) {
                logged.add(line);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };
    private String token;

    @BeforeAll
    static void startServer(@TempDir Path directory) throws Exception {
        server = new RecipeServer(directory);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void createUser() {
        grant(Right.READ, Right.WRITE, Right.WATCH, Right.LOCK);
        operator.access().putUser(group, List.of(group));
        token = operator.access().newToken(group).secret();
        CLIENT_LOG.addHandler(recorder);
        LOSS_LOG.setLevel(Level.ALL); // A command that has run in this JVM may have switched it off.
    }

    @AfterEach
    void closeClients() {
        CLIENT_LOG.removeHandler(recorder);
        clients.forEach(BalsaClient::close);
        operator.close();
    }

    private void grant(Right... rights) {
        operator.access().putRole(Role.named(group).with(prefix, rights));
    }

    private BalsaClient connect(ClientBuilder builder) {
        clients.add(builder.token(token).build());
        return clients.getLast();
    }

    /** Uses a new client. No lease expires, and no grace period ends, unless the test asks for that. */
    private Partitions partitions(int count) {
        return connect(server.client()).partitions(group, count).ttl(HOUR).gracePeriod(HOUR);
    }

    private static void awaitShares(List<PartitionWorker> workers, Integer... sizes) {
        eventually(() -> workers.stream().map(it -> it.owned().size()).toList().equals(List.of(sizes)));
    }

    private static void awaitError(PartitionWorker worker, String code) {
        eventually(() -> worker.lastError().map(BalsaException::code).orElse("").equals(code));
    }

    private void awaitLogged(String text) {
        eventually(() -> logged.stream().anyMatch(line -> line.getMessage().contains(text)));
    }

    private String history(int partition) throws Exception {
        return server.get("/v1/lock-history?name=" + prefix + partition);
    }

    @Test
    void aJoinAndADepartureMoveOnlyThatWorkersShare() throws Exception {
        List<PartitionWorker> workers = new ArrayList<>();
        Stream.of("a", "b", "c").forEach(name -> workers.add(partitions(63).join(name, IDLE)));
        awaitShares(workers, 21, 21, 21);
        List<Long> before = operator.locks(prefix).stream().map(Holder::fence).toList();
        Map<Integer, LockOwner> owners = new ConcurrentHashMap<>();
        partitions(63)
                .watchOwners(
                        changed -> changed.forEach((key, owner) -> owners.compute(key, (_, _) -> owner.orElse(null))));

        workers.add(partitions(63).join("d", IDLE));
        awaitShares(workers, 16, 16, 16, 15);
        assertThat(operator.locks(prefix))
                .filteredOn(holder -> !before.contains(holder.fence()))
                .hasSize(15)
                .allMatch(holder -> holder.value().equals("d"));
        int moved = workers.getLast().owned().first();
        assertThat(history(moved)).contains("rebalanced to d");
        eventually(() -> owners.size() == 63 && owners.get(moved).value().equals("d"));

        List<Holder> kept = operator.locks(prefix).stream()
                .filter(holder -> !holder.value().equals("a"))
                .toList();
        int left = workers.getFirst().owned().first();
        workers.getFirst().close();
        assertThat(operator.get(prefix + "group/members/a")).isEmpty();
        awaitShares(workers, 0, 21, 21, 21);
        assertThat(operator.locks(prefix))
                .map(Holder::fence)
                .containsAll(kept.stream().map(Holder::fence).toList());
        assertThat(history(left)).contains("the worker has left");

        workers.forEach(PartitionWorker::close);
        eventually(() -> operator.locks(prefix).isEmpty());
        assertThat(operator.list(ListQuery.prefix(prefix))).hasSize(1);
        assertThat(logged).isEmpty();
    }

    @Test
    void aHandoverLetsTheTaskSaveItsProgressBeforeItsSuccessorStarts() throws Exception {
        BalsaClient first = connect(server.client());
        CompletableFuture<Boolean> finish = new CompletableFuture<>();
        CompletableFuture<Thread> stopping = new CompletableFuture<>();
        PartitionWorker a = first.partitions(group, 1).gracePeriod(HOUR).join("a", partition -> {
            partition.stopRequested().get();
            stopping.complete(Thread.currentThread());
            finish.get();
            first.put(prefix + "progress", partition.isAlive() ? "alive" : "saved", CallOption.fence(partition));
        });
        awaitShares(List.of(a), 1);
        CompletableFuture<String> seen = new CompletableFuture<>();
        partitions(1).threadFactory(Thread.ofPlatform().daemon().factory()).join("b", partition -> {
            String progress = operator.get(prefix + "progress").orElseThrow().valueText();
            seen.complete(Thread.currentThread().isVirtual() ? "virtual" : progress);
            IDLE.run(partition);
        });

        operator.put(prefix + "group/drained/a", "");
        assertThat(stopping.get().isVirtual()).isTrue();
        eventually(() -> !operator.lock(prefix + 0).info().orElseThrow().queue().isEmpty());
        finish.complete(true);

        assertThat(seen.get()).isEqualTo("saved");
        assertThat(history(0)).contains("the worker is drained");
    }

    @Test
    void aTaskThatDoesNotStopIsInterruptedAndDelaysOnlyItsOwnPartition() throws Exception {
        CompletableFuture<Boolean> finish = new CompletableFuture<>();
        CountDownLatch interrupted = new CountDownLatch(1);
        AtomicInteger stuckRuns = new AtomicInteger();
        PartitionWorker a = partitions(4).gracePeriod(Duration.ofMillis(500)).join("a", partition -> {
            if (partition.number() != 3 || stuckRuns.incrementAndGet() > 1) {
                IDLE.run(partition);
                return;
            }
            try {
                new CountDownLatch(1).await();
            } finally {
                interrupted.countDown();
                finish.join();
            }
        });
        awaitShares(List.of(a), 4);
        PartitionWorker b = partitions(4).join("b", IDLE);
        interrupted.await();
        awaitLogged("lock " + prefix + "3: the task has not stopped within 500 ms");
        awaitShares(List.of(a, b), 3, 1);

        b.close();
        awaitShares(List.of(a), 4);
        assertThat(stuckRuns).hasValue(1);

        finish.complete(true);
        eventually(() -> stuckRuns.get() == 2);
    }

    @Test
    @Tag("extended")
    void closeReturnsDespiteAStuckTaskWhichKeepsItsPartitionAndTheName() {
        CompletableFuture<Boolean> finish = new CompletableFuture<>();
        PartitionWorker a = connect(server.client().deadline(Duration.ofSeconds(5)))
                .partitions(group, 2)
                .gracePeriod(Duration.ZERO)
                .join("a", partition -> (partition.number() == 0 ? finish : partition.stopRequested()).join());
        awaitShares(List.of(a), 2);

        a.close();
        awaitShares(List.of(a), 1);
        assertThat(operator.get(prefix + "group/members/a")).isPresent();

        finish.complete(true);
        eventually(() -> operator.get(prefix + "group/members/a").isEmpty());
        eventually(() -> operator.locks(prefix).isEmpty());
    }

    @Test
    @Tag("extended")
    void closeReleasesALargeShareOverASlowLink() throws Exception {
        try (TcpProxy link = new TcpProxy(Ports.free(), server.port)) {
            PartitionWorker a = connect(server.client()
                            .endpoints("http://127.0.0.1:" + link.port())
                            .discovery(false)
                            .deadline(Duration.ofSeconds(10)))
                    .partitions(group, 3_000)
                    .ttl(HOUR)
                    .join("a", IDLE);
            awaitShares(List.of(a), 3_000);
            link.latency(Duration.ofMillis(200));

            a.close();

            assertThat(operator.locks(prefix).size()).isZero();
            assertThat(operator.get(prefix + "group/members/a")).isEmpty();
        }
    }

    @Test
    @Tag("extended")
    void workersFollowARestoredCluster() throws Exception {
        PartitionWorker a = partitions(4).join("a", IDLE);
        awaitShares(List.of(a), 4);

        server.backUpAndRestore();

        awaitShares(List.of(a, partitions(4).join("b", IDLE)), 2, 2);
    }

    @Test
    void aWorkerHandsOverIfAnotherHasTakenItsName() {
        PartitionWorker a = partitions(4).join("a", IDLE);
        awaitShares(List.of(a), 4);

        operator.put(
                prefix + "group/members/a",
                "{\"partitions\":4,\"instance\":\"other\"}",
                CallOption.lease(operator.lease(HOUR)));

        awaitShares(List.of(a), 0);
        awaitError(a, "duplicate_worker");
    }

    @Test
    void aTaskCanCloseItsWorker() {
        CompletableFuture<PartitionWorker> own = new CompletableFuture<>();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        own.complete(partitions(1).join("a", partition -> {
            own.get().close();
            closed.complete(partition.awaitStop(LONG));
        }));

        assertThat(closed).succeedsWithin(LONG).isEqualTo(true);
        eventually(() -> operator.get(prefix + "group/members/a").isEmpty());
    }

    @Test
    void aDrainEndsWithItsKey() {
        operator.put(prefix + "group/drained/b", "");
        List<PartitionWorker> workers =
                List.of(partitions(4).join("a", IDLE), partitions(4).join("b", IDLE));
        eventually(() -> operator.get(prefix + "group/members/b").isPresent());
        awaitShares(workers, 4, 0);

        operator.delete(prefix + "group/drained/b");
        awaitShares(workers, 2, 2);
    }

    @Test
    void aDuplicateNameWaitsWithAnErrorUntilTheFirstHasGone() {
        PartitionWorker first = partitions(4).join("a", IDLE);
        awaitShares(List.of(first), 4);

        PartitionWorker second = partitions(4).join("a", IDLE);
        awaitError(second, "duplicate_worker");
        awaitLogged("another worker has the name 'a'");
        assertThat(operator.lock(prefix + 0).info().orElseThrow().queue()).isEmpty();

        first.close();
        awaitShares(List.of(second), 4);
        eventually(() -> second.lastError().isEmpty());
    }

    @Test
    void anotherNumberOfPartitionsIsRejectedUntilTheAssignmentIsDeleted() {
        PartitionWorker first = partitions(4).join("a", IDLE);
        awaitShares(List.of(first), 4);
        first.close();

        PartitionWorker other = partitions(8).join("b", IDLE);
        awaitError(other, "partition_count_mismatch");
        awaitLogged("the group has 4 partitions, not 8");
        assertThat(other.owned()).isEmpty();

        operator.delete(prefix + "group/assignment");
        awaitShares(List.of(other), 8);
        eventually(() -> other.lastError().isEmpty());
    }

    @Test
    void theOthersTakeOverWhenAWorkersLeasesEnd() {
        PartitionWorker a = partitions(6).join("a", IDLE);
        awaitShares(List.of(a), 6);
        List<PartitionWorker> others =
                List.of(partitions(6).join("b", IDLE), partitions(6).join("c", IDLE));
        awaitShares(others, 2, 2);

        clients.getFirst().close();

        awaitShares(others, 3, 3);
    }

    @Test
    void aLostFenceIsOneLineInTheLog() throws Exception {
        BalsaClient client = connect(server.client());
        CompletableFuture<Partition> first = new CompletableFuture<>();
        CompletableFuture<Boolean> revoked = new CompletableFuture<>();
        CountDownLatch restarted = new CountDownLatch(1);
        client.partitions(group, 1).ttl(HOUR).join("a", partition -> {
            if (first.complete(partition)) {
                revoked.join();
                client.putAsync(prefix + "progress", "stale", CallOption.fence(partition))
                        .join();
            }
            restarted.countDown();
            IDLE.run(partition);
        });

        operator.endLease(first.get().fence());
        revoked.complete(true);
        restarted.await();

        awaitLogged("is lost: the servers have rejected its fencing token");
        assertThat(logged).singleElement().matches(line -> line.getThrown() == null);
        assertThat(first.get().stopRequested()).succeedsWithin(LONG);
        assertThat(operator.get(prefix + "progress")).isEmpty();
    }

    @Test
    @Tag("extended")
    void aRequestToStepDownIsGracefulToo() throws Exception {
        CompletableFuture<Partition> first = new CompletableFuture<>();
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        partitions(1).ttl(Duration.ofSeconds(12)).join("a", partition -> {
            first.complete(partition);
            stopped.complete(partition.awaitStop(HOUR) && !partition.lost().isDone());
        });
        long fence = first.get().fence();
        CompletableFuture<Held> next = operator.lock(prefix + 0).acquireAsync(LONG);
        eventually(() -> !operator.lock(prefix + 0).info().orElseThrow().queue().isEmpty());

        operator.lock(prefix + 0).requestStepDown(fence, LONG);

        assertThat(stopped).succeedsWithin(LONG).isEqualTo(true);
        next.get().close();
    }

    @Test
    void aMissingPermissionIsReportedOnceForAllPartitions() {
        grant(Right.READ, Right.WRITE, Right.WATCH);
        PartitionWorker worker = partitions(50).join("a", IDLE);
        awaitError(worker, "forbidden");
        awaitLogged("cannot request its partitions");
        assertThat(logged)
                .filteredOn(line -> line.getMessage().contains("cannot request"))
                .hasSize(1);

        grant(Right.READ, Right.WRITE, Right.WATCH, Right.LOCK);
        awaitShares(List.of(worker), 50);
    }

    @Test
    @Tag("extended")
    void aWorkerStartsDuringAnOutageAndWaits() throws Exception {
        server.stop();
        PartitionWorker worker;
        try {
            worker = connect(server.client().deadline(Duration.ofSeconds(1)))
                    .partitions(group, 4)
                    .join("a", IDLE);
            eventually(() -> worker.lastError().isPresent());
        } finally {
            server.start();
        }
        awaitShares(List.of(worker), 4);
        eventually(() -> worker.lastError().isEmpty());
    }

    @Test
    void aWorkerWaitsForAllItsLocksOnOneStream() throws Exception {
        CompletableFuture<Boolean> finish = new CompletableFuture<>();
        PartitionWorker a = partitions(300).join("a", partition -> {
            IDLE.run(partition);
            finish.join();
        });
        awaitShares(List.of(a), 300);
        List<String> waits = new CopyOnWriteArrayList<>();
        try (HttpProxy proxy = new HttpProxy((request, link) -> {
            if (request.target().startsWith("/v1/watch") || request.target().contains("wait=")) {
                waits.add(request.target());
            }
            link.forward(server.port, request);
        })) {
            PartitionWorker b = viaProxy(proxy).partitions(group, 300).join("b", IDLE);
            eventually(() ->
                    !operator.lock(prefix + 299).info().orElseThrow().queue().isEmpty());
            finish.complete(true);

            awaitShares(List.of(a, b), 150, 150);
            assertThat(waits).hasSize(1);
            b.close();
        }
    }

    private BalsaClient viaProxy(HttpProxy proxy) {
        return connect(server.client().endpoints(proxy.url()).discovery(false));
    }

    @Test
    @Tag("extended")
    void aWorkerPollsBehindAProxyThatBuffersStreams() throws Exception {
        try (HttpProxy proxy = new HttpProxy((request, link) -> {
            if (request.target().startsWith("/v1/watch")) {
                new CountDownLatch(1).await();
            }
            link.forward(server.port, request);
        })) {
            PartitionWorker a = viaProxy(proxy).partitions(group, 4).join("a", IDLE);
            awaitShares(List.of(a), 4);

            awaitShares(List.of(a, partitions(4).join("b", IDLE)), 2, 2);
            a.close();
        }
    }

    @Test
    void invalidSettingsAreRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> operator.partitions("a/b", 1));
        assertThatIllegalArgumentException().isThrownBy(() -> operator.partitions("é".repeat(101), 1));
        Set.of(0, 16_385).forEach(count -> assertThatIllegalArgumentException().isThrownBy(() -> partitions(count)));
        assertThatIllegalArgumentException().isThrownBy(() -> partitions(1).join("", IDLE));
        assertThatIllegalArgumentException().isThrownBy(() -> partitions(1).gracePeriod(Duration.ofSeconds(-1)));
    }
}
