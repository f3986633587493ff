package io.balsa.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallInfo;
import io.balsa.client.CallObserver;
import io.balsa.client.ClientObserver;
import io.balsa.client.Held;
import io.balsa.client.LeaderElection;
import io.balsa.client.Lease;
import io.balsa.client.LeasePage;
import io.balsa.client.ListQuery;
import io.balsa.client.LockInfo;
import io.balsa.client.Right;
import io.balsa.client.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs every recipe through the same cases. After each, no thread, waiter, lease or key may remain. */
@Timeout(300)
final class RecipeContractTest {
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
    private static final Duration SHORT_TTL = Duration.ofSeconds(15);
    private static final int CONCURRENT_RUNS = 32;
    /** The steps that fail. {@code -Dbalsa.steps=.*} adds calls, batching, routing and networking, and takes several minutes. */
    private static final String STEPS = System.getProperty(
            "balsa.steps",
            "(Lease[sR]|RenewingLease|Lock(s|Acq)|Waiter|Campaign|RegisteredKey|WatchSession|RetryingListener).*");

    /** The permissions that the documentation names. */
    private static final Role APP = Role.named("app")
            .with("app/", Right.READ, Right.WRITE, Right.WATCH, Right.LOCK)
            .with("semaphores/app/", Right.READ, Right.WRITE, Right.WATCH, Right.LOCK)
            .with("rwlocks/app/", Right.READ, Right.WRITE, Right.WATCH, Right.LOCK)
            .with("barriers/app/", Right.READ, Right.WRITE, Right.WATCH);

    private static final AtomicInteger NAMES = new AtomicInteger();
    private static RecipeServer server;
    private static String token;

    private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
    private final List<Caller> callers = new ArrayList<>();
    private final BalsaClient peer = server.operator();
    private BalsaClient client = server.client().token(token).build();

    @BeforeAll
    static void startServer(@TempDir Path directory) throws Exception {
        server = new RecipeServer(directory);
        try (BalsaClient operator = server.operator()) {
            operator.access().putRole(APP);
            operator.access().putUser("app", List.of("app"));
            token = operator.access().newToken("app").secret();
        }
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @AfterEach
    void nothingRemains() {
        try (peer) {
            callers.forEach(Caller::removeObstacle);
            RecipeServer.eventually(() -> server.waiters() == 0);
            // An open barrier keeps one key and its lease.
            RecipeServer.eventually(() -> server.leases()
                    == keys("barriers/").filter(key -> key.endsWith("/open")).count());
            assertThat(keys("barriers/")).allMatch(key -> key.endsWith("/open"));
            assertThat(keys("semaphores/")).isEmpty();
            assertThat(keys("rwlocks/")).isEmpty();
            assertThat(peer.locks("")).isEmpty();
        } finally {
            client.close();
        }
        awaitNoThread("balsa-(client|candidate|leader|registration).*");
    }

    @ParameterizedTest
    @EnumSource
    void blockingRecipeCallWithoutATimeoutSucceedsOnceUnblocked(Recipe recipe) {
        Caller caller = waiting(recipe);
        caller.letProceed();
        caller.expect(Caller.OK);
    }

    @ParameterizedTest
    @EnumSource
    void waitWithZeroTimeoutFailsAndLeavesNoWaiterOnTheServer(Recipe recipe) {
        caller(recipe).start(client, Duration.ZERO, Caller.LONG_TTL).expect(recipe.timedOut);
        assertNoParty();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("extended")
    void closingTheClientAbortsWaitsAndLeavesNoWaiterOnTheServer(Recipe recipe) {
        Caller caller = waiting(recipe);
        Thread.currentThread().interrupt(); // As in the shutdown of an executor.
        client.close();
        assertThat(Thread.interrupted()).isTrue();
        assertNoParty();
        switch (recipe) {
            case LOCK, SEMAPHORE, READ_LOCK, WRITE_LOCK, BARRIER -> caller.expect("closed");
            case CACHE -> caller.expect("false");
            case LEASE -> {
                caller.expect("lost: the client was closed");
                assertThat(client.leaseAsync(SHORT_TTL)).isCompletedExceptionally();
                // What is still held is left to expire, unless its holder closes it in time.
                var _ = peer.endLeaseAsync(caller.leaseId.get());
            }
            case ELECTION, REGISTRATION, WATCH -> {
                awaitNoThread("balsa-leader.*");
                RecipeServer.eventually(() -> server.waiters() == 0);
                caller.interrupt();
            }
        }
        caller(recipe).start(client, FOREVER, Caller.LONG_TTL).expect("closed");
    }

    @Test
    void closingTheClientStopsTheElectedLeadersTaskBeforeReleasingItsLock() throws Exception {
        CountDownLatch leads = new CountDownLatch(1);
        AtomicBoolean heldUntilStopped = new AtomicBoolean();
        client.lock("app/leader").ttl(Caller.LONG_TTL).elect(held -> {
            try {
                leads.countDown();
                new CountDownLatch(1).await();
            } finally {
                heldUntilStopped.set(peer.lock("app/leader").holder().isPresent());
            }
        });
        leads.await();
        client.close();
        assertThat(heldUntilStopped).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("extended")
    void threadInterruptAbortsAWaitAndLeavesNoWaiterOnTheServer(Recipe recipe) {
        Caller caller = waiting(recipe);
        caller.interrupt();
        caller.expect("interrupted");
        assertNoParty();
        if (Caller.BLOCKING.contains(recipe)) {
            assertThat(caller.keptInterrupt).isTrue();
        }
    }

    /** The interrupt arrives during the first request of one caller, the second of the next, and so on. */
    @ParameterizedTest
    @EnumSource(names = {"LOCK", "SEMAPHORE", "READ_LOCK", "WRITE_LOCK", "BARRIER", "LEASE"})
    @Tag("extended")
    void threadInterruptDuringAnyRequestLeavesNoWaiterOnTheServer(Recipe recipe) {
        AtomicInteger countdown = new AtomicInteger();
        client.close();
        client = server.client()
                .token(token)
                .observer(new ClientObserver() {
                    @Override
                    public CallObserver called(CallInfo call) {
                        if (!Thread.currentThread().getName().startsWith("balsa-")
                                && countdown.decrementAndGet() == 0) {
                            Thread.currentThread().interrupt();
                        }
                        return new CallObserver() {};
                    }
                })
                .build();
        for (int request = 1; countdown.get() <= 0; request++) {
            countdown.set(request);
            Caller caller = caller(recipe);
            caller.removeObstacle();
            RecipeServer.eventually(() -> peer.locks("").isEmpty()
                    && keys("semaphores/").findAny().isEmpty()
                    && keys("rwlocks/").findAny().isEmpty());
            caller.start(client, Duration.ZERO, Caller.LONG_TTL)
                    .expect("(unknown: )?interrupted|ok|" + recipe.timedOut);
            assertNoParty();
        }
        if (recipe == Recipe.BARRIER) {
            countdown.set(0);
            for (int request = 1; countdown.get() <= 0; request++) {
                countdown.set(request);
                assertPassesIfAndOnlyIfItOpens("app/last-" + request);
            }
        }
    }

    private void assertPassesIfAndOnlyIfItOpens(String name) {
        boolean passed = RecipeServer.inThread(() -> {
                    client.barrier(name, 1).await(FOREVER);
                    return true;
                })
                .exceptionally(interrupted -> false)
                .join();
        assertThat(peer.get("barriers/" + name + "/open").isPresent()).isEqualTo(passed);
    }

    /** Each step of the client's threads fails once by itself, and once with all steps that follow it shortly. */
    @Test
    @Tag("slow")
    @Timeout(1_200)
    void recipesTolerateAnOutOfMemoryErrorInjectedAtEachStep() throws Exception {
        Set<String> steps = new HashSet<>();
        Map<String, Future<Boolean>> runs = new TreeMap<>();
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_RUNS);
        Logger log = Logger.getLogger("io.balsa.client");
        log.setLevel(Level.SEVERE);
        try {
            Map<Recipe, Future<Set<String>>> rehearsals = new EnumMap<>(Recipe.class);
            for (Recipe recipe : Recipe.values()) {
                rehearsals.put(recipe, threads.submit(() -> lifeCycle(recipe, "", 0).reached));
            }
            for (Recipe recipe : Recipe.values()) {
                for (String step :
                        Objects.requireNonNull(rehearsals.get(recipe)).get()) {
                    if (!step.matches(STEPS) || !steps.add(step)) {
                        continue;
                    }
                    for (int shortageMillis : List.of(0, 300)) {
                        runs.put(
                                recipe + " at " + step + " for " + shortageMillis + " ms",
                                threads.submit(() ->
                                        lifeCycle(recipe, step, shortageMillis).hasFailed()));
                    }
                }
            }
            List<String> problems = new ArrayList<>();
            int injected = 0;
            for (Map.Entry<String, Future<Boolean>> run : runs.entrySet()) {
                try {
                    injected += run.getValue().get() ? 1 : 0;
                } catch (ExecutionException failed) {
                    problems.add(run.getKey() + ": " + failed.getCause());
                }
            }
            assertThat(problems).as("of %d runs", runs.size()).isEmpty();
            assertThat(injected).as("runs that reached their step").isGreaterThan(runs.size() / 2);
        } finally {
            threads.shutdownNow();
            log.setLevel(null);
        }
        // A barrier's lease lasts a day, also if the response that granted it was dropped.
        peer.listLeases(null).items().stream()
                .map(LeasePage.Item::lease)
                .filter(lease -> lease.keys() == 0)
                .forEach(lease -> new RecipePeer(peer).revoke(lease.id()));
    }

    private AllocationFaults lifeCycle(Recipe recipe, String step, int shortageMillis) throws Exception {
        AllocationFaults faults = new AllocationFaults(step, Duration.ofMillis(shortageMillis));
        Callable<?> run = (Callable<?>) AllocationFaults.instrumented(RecipeLifeCycle.class)
                .getConstructors()[0]
                .newInstance(
                        recipe.name(),
                        "app/" + NAMES.incrementAndGet(),
                        server.url,
                        server.operatorToken,
                        new RecipePeer(peer));
        FutureTask<?> task = new FutureTask<>(run);
        Thread thread = new Thread(() -> {
            faults.apply();
            task.run();
        });
        thread.start();
        try {
            task.get(RecipeLifeCycle.TIME_MAX.multipliedBy(2).toSeconds(), TimeUnit.SECONDS);
        } finally {
            thread.interrupt();
        }
        return faults;
    }

    @ParameterizedTest
    @EnumSource
    @Tag("extended")
    void recipesDoNotInterfereWhenOneNameIsAPathPrefixOfAnother(Recipe recipe) {
        Caller outer = waiting(recipe);
        Caller finished = caller(recipe, outer.name + "/party").start(client, FOREVER, Caller.LONG_TTL);
        List<Caller> inner = Stream.of("/0", "/party/0")
                .map(suffix -> caller(recipe, outer.name + suffix).start(client, FOREVER, Caller.LONG_TTL))
                .toList();
        awaitWaiting(callers);
        finished.letProceed();
        finished.expect(Caller.OK);
        assertThat(outer.isWaiting()).isTrue();
        outer.letProceed();
        outer.expect(Caller.OK);
        awaitWaiting(inner);
        inner.forEach(Caller::letProceed);
        inner.forEach(caller -> caller.expect(Caller.OK));
    }

    /** Longer than the deadline of a request, and long enough for a holder to lose its lease. Waiters keep theirs. */
    @Test
    @Tag("slow")
    void blockedRecipeCallsSucceedAfterTheOnlyServerRestarts() throws Exception {
        client.close();
        client = server.client().token(token).deadline(Duration.ofSeconds(3)).build();
        List<Caller> all = new ArrayList<>(allWaiting(recipe -> recipe == Recipe.LEASE ? Caller.LONG_TTL : SHORT_TTL));
        Caller party = caller(Recipe.BARRIER).start(client, FOREVER, SHORT_TTL);
        awaitWaiting(callers);
        List<Caller> impatient = Caller.BLOCKING.stream().map(this::caller).toList();
        List<Caller> late = Stream.of(Recipe.values()).map(this::caller).toList();
        Held released = client.lock("app/released").ttl(Caller.LONG_TTL).acquire(FOREVER);
        List<String> queued = all.stream()
                .filter(caller -> caller.recipe == Recipe.LOCK || caller.recipe == Recipe.ELECTION)
                .map(caller -> caller.name)
                .toList();
        List<Long> entries = queueEntries(queued);
        Lease expiring = peer.lease(SHORT_TTL);
        server.close();
        try (expiring) {
            released.close();
            party.interrupt();
            late.forEach(caller -> all.add(caller.start(client, FOREVER, Caller.LONG_TTL)));
            impatient.forEach(caller -> caller.start(client, Duration.ofMillis(100), SHORT_TTL));
            impatient.forEach(caller -> caller.expect("deadline"));
            party.expect("unknown: interrupted");
            assertThat(expiring.lost().get()).startsWith("the lease was not renewed");
        } finally {
            server.start();
        }
        awaitWaiting(all);
        assertThat(queueEntries(queued)).hasSize(2).isEqualTo(entries);
        all.forEach(Caller::letProceed);
        all.forEach(caller -> caller.expect(Caller.OK));
        assertThat(late).filteredOn(caller -> caller.wasReset.get()).hasSize(1);
    }

    private List<Long> queueEntries(List<String> locks) {
        return locks.stream()
                .flatMap(name -> peer.lock(name).info().orElseThrow().queue().stream())
                .map(LockInfo.QueueEntry::lease)
                .toList();
    }

    /** The client may no longer remove its entries, so they expire. */
    @Test
    @Tag("slow")
    void revokingPermissionsEndsHeldLocksAndFailsBlockedRecipeCalls() {
        List<Caller> all = allWaiting(recipe -> SHORT_TTL);
        List<Lease> held = List.of(
                client.lock("app/held").acquire(FOREVER),
                client.semaphore("app/held", 1).acquire(FOREVER));
        peer.access().putRole(Role.named("app"));
        try (LeaderElection election = client.elect("app/later", "", leader -> new CountDownLatch(1).await())) {
            all.forEach(caller -> caller.expect(
                    switch (caller.recipe) {
                        case LEASE -> "lost: .*403 forbidden.*";
                        case CACHE -> "false";
                        default -> "forbidden";
                    }));
            held.forEach(lease -> assertThat(lease.lost().join()).contains("403 forbidden"));
            for (Recipe recipe : Recipe.values()) {
                caller(recipe).start(client, FOREVER, SHORT_TTL).expect("forbidden");
            }
            RecipeServer.eventually(() -> election.rejection().isPresent());
            peer.access().putRole(APP);
            RecipeServer.eventually(election::isLeader);
            assertThat(election.rejection()).isEmpty();
        } finally {
            peer.access().putRole(APP);
        }
    }

    /** A restore drops all leases: holders lose what they had, and waiters join again. */
    @Test
    @Tag("slow")
    void backupRestoreDropsLeasesButBlockedRecipeCallsStillSucceed() throws Exception {
        List<Caller> all = allWaiting(recipe -> recipe == Recipe.LEASE ? SHORT_TTL : Caller.LONG_TTL);
        server.backUpAndRestore();
        for (Caller caller : all) {
            if (List.of(Recipe.BARRIER, Recipe.WATCH, Recipe.CACHE).contains(caller.recipe)) {
                caller.letProceed();
            }
            caller.expect(caller.recipe == Recipe.LEASE ? "lost: .*" : Caller.OK);
            assertThat(caller.wasReset.get()).isEqualTo(caller.recipe == Recipe.WATCH);
        }
    }

    private Caller caller(Recipe recipe) {
        return caller(recipe, "app/" + NAMES.incrementAndGet() + "-" + recipe);
    }

    private Caller caller(Recipe recipe, String name) {
        Caller caller = new Caller(recipe, name, peer);
        callers.add(caller);
        return caller;
    }

    private Caller waiting(Recipe recipe) {
        Caller caller = caller(recipe).start(client, FOREVER, Caller.LONG_TTL);
        awaitWaiting(List.of(caller));
        return caller;
    }

    private List<Caller> allWaiting(Function<Recipe, Duration> ttl) {
        List<Caller> all = Stream.of(Recipe.values())
                .map(recipe -> caller(recipe).start(client, FOREVER, ttl.apply(recipe)))
                .toList();
        awaitWaiting(all);
        return all;
    }

    private static void awaitWaiting(List<Caller> all) {
        long acquisitions = count(all, Recipe.LOCK, Recipe.READ_LOCK);
        long polls = Math.min(4, acquisitions);
        long own = count(all, Recipe.WATCH, Recipe.CACHE);
        // All other waits share one stream, once their handoffs have ended.
        long expected = polls + own + Math.min(1, all.size() - polls - own - count(all, Recipe.LEASE));
        RecipeServer.eventually(() -> all.stream().allMatch(Caller::isWaiting) && server.waiters() == expected);
    }

    private static long count(List<Caller> all, Recipe... recipes) {
        return all.stream()
                .filter(caller -> Set.of(recipes).contains(caller.recipe))
                .count();
    }

    private void awaitNoThread(String pattern) {
        RecipeServer.eventually(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().matches(pattern) && !threadsBefore.contains(thread)));
    }

    /** Without waiting, because a party's key would soon expire anyway. */
    private void assertNoParty() {
        assertThat(keys("barriers/")).allMatch(key -> key.endsWith("/open"));
    }

    private Stream<String> keys(String prefix) {
        return peer.list(ListQuery.prefix(prefix)).map(item -> item.key().toString());
    }
}
