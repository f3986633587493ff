package io.balsa.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.Changes;
import io.balsa.client.Held;
import io.balsa.client.LeaderElection;
import io.balsa.client.Lease;
import io.balsa.client.ListQuery;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Permit;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.Semaphore;
import io.balsa.client.Watch;
import io.balsa.client.WatchListener;
import io.balsa.client.Watched;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What individual recipes guarantee beyond {@link RecipeContractTest}. */
@Timeout(300)
final class RecipeGuaranteesTest {
    private static final Duration LONG = RecipeServer.LONG;
    private static RecipeServer server;
    private static BalsaClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new RecipeServer(directory);
        client = server.operator();
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        server.close();
    }

    @Test
    void watchSeesEveryWriteMadeAfterTheWatchCallReturns() {
        for (int i = 0; i < 50; i++) {
            watchThenWrite("w/" + i, i % 2 == 0);
        }
    }

    @Test
    void watchOpenedByAListenerSeesEveryLaterWrite() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Watch outer = client.watch(Watched.key("outer"), changes -> {
            watchThenWrite("inner", false);
            done.complete(true);
        });
        try (outer) {
            client.put("outer", "x");
            assertThat(done).succeedsWithin(LONG);
        }
    }

    @Test
    void busyCacheListenerStillLearnsThatAccessWasRevoked() throws InterruptedException {
        client.access().putRole(Role.named("cache").with("cache/", Right.READ, Right.WATCH));
        client.access().putUser("cache", List.of("cache"));
        client.put("cache/a", "");
        CompletableFuture<Boolean> resume = new CompletableFuture<>();
        CompletableFuture<String> refusal = new CompletableFuture<>();
        try (BalsaClient user = server.client()
                .token(client.access().newToken("cache").secret())
                .build()) {
            CachedPrefix cache = user.cached("cache/");
            cache.onChange(new WatchListener() {
                @Override
                public void changed(Changes changes) {
                    resume.join();
                }

                @Override
                public void refused(NotAppliedException reason) {
                    refusal.complete(reason.code());
                }
            });
            client.access().putRole(Role.named("cache"));
            assertThat(cache.await(Long.MAX_VALUE, Caller.LONG_TTL)).isFalse();
            resume.complete(true);
            assertThat(refusal).succeedsWithin(LONG).isEqualTo("forbidden");
        }
    }

    private static void watchThenWrite(String key, boolean initial) {
        CompletableFuture<Long> first = new CompletableFuture<>();
        Watch watch = client.watch(
                initial ? Watched.key(key).initial() : Watched.key(key), changes -> first.complete(changes.revision()));
        try (watch) {
            long revision = client.put(key, "x").modRevision();
            assertThat(first).succeedsWithin(LONG).isEqualTo(revision);
        }
    }

    @Test
    void concurrentAcquiresWithZeroTimeoutGetExactlyTheFreePermits() {
        Semaphore pool = client.semaphore("zero", 10);
        List<CompletableFuture<Permit>> all = IntStream.range(0, 13)
                .mapToObj(i -> RecipeServer.inThread(() -> pool.acquire(Duration.ZERO)))
                .toList();
        RecipeServer.eventually(() -> all.stream().allMatch(CompletableFuture::isDone));
        assertThat(all)
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .hasSize(3)
                .allSatisfy(
                        denied -> assertThatThrownBy(denied::join).hasMessageContaining("all 10 permits were in use"));
    }

    @Test
    @Tag("slow")
    void zeroTimeoutAcquireFailsWhileAnotherClientHoldsTheSemaphoresInternalLock() {
        Held stuck = client.lock("semaphores/stuck").acquire(LONG);
        try (stuck;
                BalsaClient hasty = server.client()
                        .token(server.operatorToken)
                        .deadline(Duration.ofSeconds(3))
                        .build()) {
            assertThatThrownBy(() -> hasty.semaphore("stuck", 1).acquire(Duration.ZERO))
                    .hasMessageContaining("blocks the queue");
        }
    }

    @Test
    void semaphoreEnforcesItsLimitWhenHoldersSpanSeveralRangeReadPages() {
        IntStream.range(0, 148)
                .mapToObj(i -> client.putAsync("semaphores/large/0" + i, "150"))
                .toList()
                .forEach(CompletableFuture::join);
        Semaphore pool = client.semaphore("large", 150);
        pool.acquire(Duration.ZERO);
        client.semaphore("large/0", 1).acquire(Duration.ZERO);
        pool.acquire(Duration.ZERO);
        assertFails("lock_held", () -> pool.acquire(Duration.ZERO));
    }

    @Test
    void mismatchedPermitCountIsRejectedWhileTheSemaphoreIsInUse() {
        Permit first = client.semaphore("sized", 1).acquire(LONG);
        CompletableFuture<Permit> second =
                RecipeServer.inThread(() -> client.semaphore("sized", 1).acquire(LONG));
        RecipeServer.eventually(() -> client.lock("semaphores/sized").holder().isPresent());
        assertThatThrownBy(() -> client.semaphore("sized", 3).acquire(LONG))
                .hasMessage("semaphore sized: the number of permits is 3 in this call, but other participants use 1");
        first.close();
        second.join().close();
        client.semaphore("sized", 3).acquire(Duration.ZERO);
        assertFails("count_mismatch", () -> client.semaphore("sized", 1).acquire(LONG));
    }

    @Test
    void barrierRejectsAMismatchedPartyCountAndStaysOpenOnceTripped() {
        CompletableFuture<Boolean> first =
                firstParty("round", () -> client.barrier("round", 2).await(LONG));
        assertFails("count_mismatch", () -> client.barrier("round", 5).await(LONG));
        assertFails("count_mismatch", () -> client.barrier("round", 1).await(LONG));
        assertThat(first).isNotDone();
        client.barrier("round", 2).await(Duration.ZERO);
        assertThat(first).succeedsWithin(LONG);
        client.barrier("round", 2).await(Duration.ZERO);
        assertFails("count_mismatch", () -> client.barrier("round", 5).await(LONG));
    }

    @Test
    void crashedPartyNeitherCountsNorBlocksTheOthers() {
        try (Lease crashed = client.lease(LONG)) {
            String party = client.append("barriers/crash/party/", "2", CallOption.lease(crashed))
                    .key()
                    .toString();
            // It has confirmed an earlier arrival, which proves nothing about the next one.
            client.put(party.replace("party", "seen"), party.substring(party.length() - 20), CallOption.lease(crashed));

            assertFails("barrier_closed", () -> client.barrier("crash", 2).await(Duration.ZERO));

            CompletableFuture<Void> restarted = arrive("crash");
            client.barrier("crash", 2).await(LONG);
            assertThat(restarted).succeedsWithin(LONG);
        }
    }

    private static CompletableFuture<Void> arrive(String barrier) {
        return CompletableFuture.runAsync(
                () -> client.barrier(barrier, 2).await(LONG), task -> new Thread(task).start());
    }

    /** Clients of different releases exclude each other only while they agree on these names. */
    @Test
    void recipesKeepTheirKeysAndLocks() throws Exception {
        Semaphore pool = client.semaphore("layout", 1);
        Permit permit = pool.acquire(LONG);
        CompletableFuture<Permit> waiting = RecipeServer.inThread(() -> pool.acquire(LONG));
        RecipeServer.eventually(() -> client.lock("semaphores/layout").holder().isPresent());
        assertThat(layout("semaphores/layout/")).containsExactly("N=1");
        permit.close();
        waiting.get().close();

        CompletableFuture<Boolean> first =
                firstParty("layout", () -> client.barrier("layout", 2).await(LONG));
        assertThat(layout("barriers/layout/")).containsExactly("party/N=2");
        client.barrier("layout", 2).await(LONG);
        assertThat(first).succeedsWithin(LONG);
        assertThat(layout("barriers/layout/")).contains("open=2");

        Permit reader = client.readWriteLock("layout").acquireRead(LONG);
        assertThat(layout("rwlocks/layout/")).containsExactly("N=1");
        reader.close();
        try (Held writer = client.readWriteLock("layout").acquireWrite(LONG)) {
            assertThat(writer.name()).isEqualTo("rwlocks/layout");
        }
        try (LeaderElection election = client.elect("layout", "a", held -> new CountDownLatch(1).await())) {
            RecipeServer.eventually(election::isLeader);
            assertThat(client.lock("layout").holder().orElseThrow().value()).isEqualTo("a");
        }
    }

    /** Returns the keys below a prefix with their values, and {@code N} for a revision of 20 digits. */
    private static List<String> layout(String prefix) {
        return client.list(ListQuery.prefix(prefix))
                .map(item -> (item.key().toString().substring(prefix.length()) + "=" + item.valueText())
                        .replaceAll("\\d{20}", "N"))
                .toList();
    }

    private static CompletableFuture<Boolean> firstParty(String name, Runnable arrive) {
        CompletableFuture<Boolean> passed = RecipeServer.inThread(() -> {
            arrive.run();
            return true;
        });
        RecipeServer.eventually(
                () -> client.count(ListQuery.prefix("barriers/" + name + "/")).keys() == 1);
        return passed;
    }

    private static void assertFails(String code, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        NotAppliedException.class,
                        failure -> assertThat(failure.code()).isEqualTo(code));
    }
}
