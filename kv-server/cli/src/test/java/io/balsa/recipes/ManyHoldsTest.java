package io.balsa.recipes;

import static io.balsa.recipes.RecipeServer.LONG;
import static io.balsa.recipes.RecipeServer.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Change;
import io.balsa.client.DistributedLock;
import io.balsa.client.ForbiddenException;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import io.balsa.client.LeaderElection;
import io.balsa.client.ListQuery;
import io.balsa.client.LockOwner;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Registration;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.Watched;
import io.balsa.testkit.HttpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One client with many registrations, locks and waits: what they share, and that each still ends on its own. */
@Timeout(180)
final class ManyHoldsTest {
    private static final int MANY = 200;
    /** The watches and long polls that serve them. */
    private static final int SHARED_MAX = 16;

    private static final int PLATFORM_LOOPS = 16;

    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path directory;

    private RecipeServer server;
    private BalsaClient operator;

    @BeforeEach
    void start() throws Exception {
        server = new RecipeServer(directory);
        operator = server.operator();
    }

    @AfterEach
    void stop() {
        operator.close();
        server.close();
    }

    private static <T> List<T> many(IntFunction<T> each) {
        return IntStream.range(0, MANY).mapToObj(each).toList();
    }

    private String tokenOf(Role role) {
        operator.access().putRole(role);
        operator.access().putUser(role.name(), List.of(role.name()));
        return operator.access().newToken(role.name()).secret();
    }

    private BalsaClient clientOf(Role role) {
        return server.client().token(tokenOf(role)).build();
    }

    private static long threadsNamed(String part) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().contains(part))
                .count();
    }

    private boolean hasWaiter(String lock) {
        return operator.lock(lock)
                .info()
                .filter(info -> !info.queue().isEmpty())
                .isPresent();
    }

    @Test
    void registrationsShareStreamsAndEachIsRestoredUpdatedAndClosedOnItsOwn() throws Exception {
        try (BalsaClient client = clientOf(Role.named("app").with("many/", Right.WRITE, Right.WATCH))) {
            List<Registration> all = many(i -> client.register("many/" + i, "up", HOUR));
            Registration forbidden = client.register("foreign", "up", HOUR);
            eventually(() -> all.stream().allMatch(Registration::isConfirmed));
            eventually(() -> forbidden.lastError().orElse(null) instanceof ForbiddenException);
            assertThat(threadsNamed("many/")).isEqualTo(PLATFORM_LOOPS);
            eventually(() -> server.waiters() > MANY / 64 && server.waiters() <= SHARED_MAX);

            KeyValue before = operator.get("many/1").orElseThrow();
            List<Change> changes = new CopyOnWriteArrayList<>();
            operator.watch(Watched.key("many/1"), more -> changes.addAll(more.changes()));
            all.get(1).update("draining");
            operator.delete("many/0");
            eventually(() -> all.get(1).isConfirmed()
                    && !changes.isEmpty()
                    && operator.get("many/0").isPresent());
            assertThat(changes).singleElement().satisfies(change -> {
                assertThat(change.now().orElseThrow().valueText()).isEqualTo("draining");
                assertThat(change.now().orElseThrow().lease()).isEqualTo(before.lease());
            });

            all.get(2).close();
            assertThat(operator.get("many/2")).isEmpty();
            assertThat(operator.list(ListQuery.prefix("many/"))).hasSize(MANY - 1);
            assertThatThrownBy(() -> all.get(2).update("late")).isInstanceOf(IllegalStateException.class);
        }
        eventually(() -> server.leases() == 0 && server.waiters() == 1);
    }

    @Test
    void candidatesTakeFewThreadsAndShareStreamsWithOnlyTheLockPermission() throws Exception {
        List<Held> held = many(i -> operator.lock("many/" + i).ttl(HOUR).acquire(LONG));
        try (BalsaClient client = clientOf(Role.named("app").with("many/", Right.LOCK))) {
            List<LeaderElection> all =
                    many(i -> client.lock("many/" + i).ttl(HOUR).elect(term -> Thread.sleep(Long.MAX_VALUE)));
            eventually(() -> server.leases() == 2 * MANY);
            assertThat(threadsNamed("many/")).isEqualTo(PLATFORM_LOOPS);
            assertThatThrownBy(() -> client.lock("many/0").acquire(Duration.ofSeconds(3)))
                    .isInstanceOfSatisfying(
                            NotAppliedException.class,
                            failure -> assertThat(failure.code()).isEqualTo("lock_held"));
            eventually(() -> server.waiters() <= SHARED_MAX);

            for (int i : List.of(0, MANY / 2, MANY - 1)) {
                held.get(i).close();
                eventually(all.get(i)::isLeader);
            }
            assertThat(all).filteredOn(LeaderElection::isLeader).hasSize(3);

            all.get(0).close();
            all.get(MANY - 2).close();
            assertThat(operator.lock("many/0").holder()).isEmpty();
            assertThat(hasWaiter("many/" + (MANY - 2))).isFalse();
        }
    }

    @Test
    void waitersForOneLockGetItInTurn() throws Exception {
        Held first = operator.lock("one").acquire(LONG);
        List<Long> fences = new CopyOnWriteArrayList<>();
        List<CompletableFuture<Void>> all =
                many(i -> operator.lock("one").acquireAsync(LONG).thenAccept(held -> {
                    fences.add(held.fence());
                    operator.put("fenced", "", CallOption.fence(held));
                    held.close();
                }));
        eventually(() -> server.leases() == MANY + 1);
        first.close();
        all.forEach(CompletableFuture::join);
        assertThat(fences).hasSize(MANY).isSorted();
        eventually(() -> server.waiters() == 0);
    }

    @Test
    void sharedWaitWhoseEntryWasRevokedDoesNotTakeALaterHoldersTurn() throws Exception {
        Held first = operator.lock("one").ttl(HOUR).acquire(LONG);
        Held other = operator.lock("other").ttl(HOUR).acquire(LONG);
        operator.lock("polled").ttl(HOUR).acquire(LONG);
        try (BalsaClient client = server.operator()) {
            IntStream.range(0, 4).forEach(_ -> {
                var _ = client.lock("polled").acquireAsync(HOUR);
            });
            eventually(() -> server.waiters() >= 4);
            CompletableFuture<Held> revoked = client.lock("one").ttl(HOUR).acquireAsync(HOUR);
            eventually(() -> hasWaiter("one"));
            CompletableFuture<Held> later = operator.lock("one").ttl(HOUR).acquireAsync(LONG);
            eventually(() -> operator.lock("one").info().orElseThrow().queue().size() == 2);
            operator.endLease(
                    operator.lock("one").info().orElseThrow().queue().getFirst().lease());
            first.close();
            later.join();

            // A further wait replaces the stream, whose start makes every wait look at its lock's holder.
            CompletableFuture<Held> further = client.lock("other").acquireAsync(LONG);
            eventually(() -> hasWaiter("other"));
            other.close();
            further.join();
            assertThat(revoked).isNotDone();
        }
    }

    @Test
    @Tag("extended")
    void renewalsShareLogEntriesAndARevokedLockIsLostAlone() throws Exception {
        try (BalsaClient client = clientOf(Role.named("app").with("many/", Right.LOCK))) {
            List<Held> all = many(
                    i -> client.lock("many/" + i).ttl(Duration.ofSeconds(12)).acquire(LONG));
            operator.endLease(all.get(7).id());
            assertThat(all.get(7).lost().join()).contains("lease_not_found");

            long before = server.logEntries();
            operator.endLease(all.get(8).id());
            all.get(8).lost().join();
            assertThat(server.logEntries() - before).isLessThan(MANY / 4);
            assertThat(all).filteredOn(Held::isAlive).hasSize(MANY - 2);
        }
    }

    @Test
    @Tag("extended")
    void registrationsAndWaitsWorkWhileAProxyBlocksWatches() throws Exception {
        AtomicBoolean blocks = new AtomicBoolean();
        try (HttpProxy proxy = new HttpProxy((request, link) -> {
                    if (blocks.get() && request.path().equals("/v1/watch")) {
                        link.reject(503);
                    } else {
                        link.forward(server.port, request);
                    }
                });
                BalsaClient client = BalsaClient.builder()
                        .endpoints(proxy.url())
                        .discovery(false)
                        .deadline(LONG)
                        .token(server.operatorToken)
                        .build()) {
            Registration old = client.register("old", "up");
            eventually(() -> old.isConfirmed() && server.waiters() == 1);
            blocks.set(true);
            proxy.closeConnections();
            operator.delete("old");
            Registration added = client.register("new", "up");
            eventually(() -> operator.get("old").isPresent() && added.isConfirmed());
            operator.put("new", "theirs");
            eventually(() -> !added.isConfirmed() && added.lastError().isPresent());

            Held first = operator.lock("one").acquire(LONG);
            List<CompletableFuture<Void>> waits = IntStream.range(0, 10)
                    .mapToObj(i -> client.lock("one").acquireAsync(LONG).thenAccept(Held::close))
                    .toList();
            eventually(() -> operator.lock("one").info().orElseThrow().queue().size() == waits.size());
            first.close();
            waits.forEach(CompletableFuture::join);
        }
    }

    /** The watch has no news in either case, so only a request can tell them apart. */
    @Test
    @Tag("extended")
    void sharedWaitThatEndsReportsAHeldLockOrAnOutageTruly() throws Exception {
        operator.lock("one").ttl(HOUR).acquire(LONG);
        AtomicBoolean isDown = new AtomicBoolean();
        try (HttpProxy proxy = new HttpProxy((request, link) -> {
                    if (isDown.get()) {
                        link.close();
                    } else {
                        link.forward(server.port, request);
                    }
                });
                BalsaClient client = BalsaClient.builder()
                        .endpoints(proxy.url())
                        .discovery(false)
                        .token(server.operatorToken)
                        .build()) {
            DistributedLock lock = client.lock("one").ttl(HOUR);
            IntStream.range(0, 5).forEach(i -> {
                var _ = lock.acquireAsync(HOUR);
            });
            eventually(() -> server.waiters() == 5);
            assertThat(codeOf(lock.acquireAsync(Duration.ofSeconds(4)))).isEqualTo("lock_held");
            eventually(() -> server.leases() == 6);

            CompletableFuture<Held> wait = lock.acquireAsync(Duration.ofSeconds(8));
            eventually(() -> server.leases() == 7);
            isDown.set(true);
            assertThat(codeOf(wait)).isEqualTo("deadline");
        }
    }

    private static String codeOf(CompletableFuture<Held> wait) {
        return ((NotAppliedException) wait.handle((held, failure) -> failure).join()).code();
    }

    @Test
    @Tag("extended")
    void watchOfLocksReportsTheHoldersTheirChangesAndWhatARestoreHasDropped() throws Exception {
        Held a = operator.lock("part/a").value("w1").ttl(HOUR).acquire(LONG);
        operator.lock("party").ttl(HOUR).acquire(LONG);
        BlockingQueue<Map<String, Optional<LockOwner>>> calls = new LinkedBlockingQueue<>();
        try (BalsaClient client = clientOf(Role.named("app").with("part/", Right.WATCH))) {
            client.watchLocks("part/", calls::add);
            assertThat(calls.take()).isEqualTo(Map.of("part/a", Optional.of(new LockOwner(a.fence(), "w1"))));
            Held b = operator.lock("part/b").value("w2").ttl(HOUR).acquire(LONG);
            assertThat(calls.take()).isEqualTo(Map.of("part/b", Optional.of(new LockOwner(b.fence(), "w2"))));
            a.close();
            assertThat(calls.take()).isEqualTo(Map.of("part/a", Optional.empty()));
            assertThat(client.watchLocks("", calls::add).failed().join()).isInstanceOf(ForbiddenException.class);

            server.backUpAndRestore();
            assertThat(calls.take()).isEqualTo(Map.of("part/b", Optional.empty()));
        }
    }
}
