package io.balsa.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallInfo;
import io.balsa.client.CallObserver;
import io.balsa.client.Changes;
import io.balsa.client.ClientObserver;
import io.balsa.client.Held;
import io.balsa.client.Lease;
import io.balsa.client.ListQuery;
import io.balsa.client.Permit;
import io.balsa.client.PermitHolder;
import io.balsa.client.Semaphore;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The calls and connections that locks and permits need, and the transactions that they are made of. */
@Timeout(300)
final class RecipeCostTest {
    private static final Duration LONG = RecipeServer.LONG;
    private static RecipeServer server;
    private static BalsaClient client;

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final AtomicInteger closedConnections = new AtomicInteger();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new RecipeServer(directory);
        client = server.operator();
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    private BalsaClient observed() {
        return server.client()
                .token(server.operatorToken)
                .observer(new ClientObserver() {
                    @Override
                    public CallObserver called(CallInfo call) {
                        calls.add(call.kind());
                        return new CallObserver() {};
                    }

                    @Override
                    public void disconnected(String address) {
                        closedConnections.incrementAndGet();
                    }
                })
                .build();
    }

    @Test
    void aFreePermitOrReadLockTakesOneCall() {
        try (BalsaClient own = observed();
                Permit _ = own.semaphore("free", 2).ttl(Caller.LONG_TTL).acquire(LONG);
                Permit _ = own.semaphore("free", 2).ttl(Caller.LONG_TTL).acquire(LONG);
                Permit _ = own.readWriteLock("free").ttl(Caller.LONG_TTL).acquireRead(LONG)) {
            assertThat(calls).containsExactly("permit", "permit", "permit");
        }
    }

    @Test
    void aFreePermitDoesNotOvertakeTheQueue() {
        try (Held _ = client.lock("semaphores/queued").acquire(LONG);
                BalsaClient own = observed()) {
            CompletableFuture<Permit> later =
                    RecipeServer.inThread(() -> own.semaphore("queued", 2).acquire(LONG));
            RecipeServer.eventually(() -> later.isDone() || calls.contains("lock"));
            assertThat(client.count(ListQuery.prefix("semaphores/queued/")).keys())
                    .isZero();
        }
    }

    @Test
    void theKeysOfANestedNameTakeNoPermit() {
        try (Permit _ = client.semaphore("outer/0", 1).acquire(LONG);
                Permit _ = client.semaphore("outer", 1).acquire(Duration.ZERO)) {
            assertThatThrownBy(() -> client.semaphore("outer", 1).acquire(Duration.ZERO))
                    .hasMessageContaining("in use");
            assertThatThrownBy(() -> client.semaphore("outer", 5).acquire(LONG))
                    .hasFieldOrPropertyWithValue("code", "count_mismatch");
        }
    }

    @Test
    void tryAcquireTakesOnlyFreePermitsAndNeverQueues() {
        try (BalsaClient own = observed()) {
            Semaphore pool = own.semaphore("tried", 1).ttl(Caller.LONG_TTL);
            try (Permit _ = pool.tryAcquire().orElseThrow()) {
                assertThat(pool.tryAcquire()).isEmpty();
                assertThatThrownBy(own.semaphore("tried", 2)::tryAcquire)
                        .hasFieldOrPropertyWithValue("code", "count_mismatch");
            }
            pool.tryAcquire().orElseThrow().close();
            try (Held _ = client.lock("semaphores/tried").acquire(LONG)) {
                assertThat(pool.tryAcquire()).as("with an earlier waiter").isEmpty();
            }
            assertThat(calls).doesNotContain("lock");
        }
    }

    @Test
    void tryAcquireAndHoldersIgnoreANestedName() {
        Semaphore pool = client.semaphore("parent", 2);
        assertThat(pool.holders()).isEmpty();
        try (Permit _ = client.semaphore("parent/0", 1).acquire(LONG);
                Permit first = pool.tryAcquire().orElseThrow();
                Permit second = pool.tryAcquire().orElseThrow()) {
            assertThat(pool.tryAcquire()).isEmpty();
            assertThat(pool.holders())
                    .containsExactly(
                            new PermitHolder(first.key(), first.id()), new PermitHolder(second.key(), second.id()));
        }
    }

    @Test
    void aCallerThatExpectsMorePermitsNeverStoresOne() {
        try (Permit _ = client.semaphore("resized", 3).ttl(Caller.LONG_TTL).acquire(LONG);
                CachedPrefix permits = client.cached("semaphores/resized/")) {
            List<Changes> seen = new CopyOnWriteArrayList<>();
            permits.onChange(seen::add);
            assertThatThrownBy(() -> client.semaphore("resized", 10).acquire(LONG))
                    .hasFieldOrPropertyWithValue("code", "count_mismatch");

            client.put("semaphores/resized/end", "");
            RecipeServer.eventually(() -> seen.size() > 1);
            assertThat(seen.get(1).changes().getFirst().key())
                    .as("the first change after the initial contents")
                    .hasToString("semaphores/resized/end");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "semaphore"})
    void handoffsReuseTheirConnections(String recipe) {
        Function<BalsaClient, Lease> acquire = owner -> recipe.equals("lock")
                ? owner.lock("handoff").acquire(LONG)
                : owner.semaphore("handoff", 1).acquire(LONG);
        try (BalsaClient own = observed()) {
            for (int i = 0; i < 10; i++) {
                Lease first = acquire.apply(client);
                calls.clear();
                CompletableFuture<Lease> second = RecipeServer.inThread(() -> acquire.apply(own));
                RecipeServer.eventually(() -> calls.contains("watch")
                        || calls.stream().filter("lock"::equals).count() > 1);
                first.close();
                second.join().close();
            }
            // A wait that outlasts its long poll on a busy machine opens a watch.
            assertThat(closedConnections.get()).isLessThan(5);
        }
    }

    @Test
    void concurrentLocksInBatchesEachGetTheirOwnResult() {
        List<CompletableFuture<Held>> started = IntStream.range(0, 200)
                .mapToObj(i -> client.lock("many/é" + i).value("\"" + i).acquireAsync(LONG))
                .toList();
        for (int i = 0; i < started.size(); i++) {
            try (Held held = started.get(i).join()) {
                assertThat(client.lock("many/é" + i).holder().orElseThrow())
                        .extracting("fence", "value")
                        .containsExactly(held.fence(), "\"" + i);
            }
        }
        RecipeServer.eventually(() -> client.locks("many/").isEmpty());
    }

    @Test
    void oneWriteCanHaveSeveralFences() {
        try (Held from = client.lock("from").acquire(LONG);
                Held to = client.lock("to").acquire(LONG)) {
            Txn move = Txn.when(
                            Txn.held(from),
                            Txn.held(to),
                            Txn.free("audit"),
                            Txn.count("moves/", 5).less())
                    .then(Txn.append("moves/", "x", Duration.ofHours(1)));
            TxnResult moved = client.commit(move);
            assertThat(client.get(moved.appended(0).key()).orElseThrow().lease())
                    .isEqualTo(moved.revision());

            client.endLeaseAsync(to.fence()).join();
            assertThat(client.commit(move).succeeded()).isFalse();
        }
    }
}
