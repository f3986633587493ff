package io.balsa.tools.compatibility;

import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.Held;
import io.balsa.client.LeaderElection;
import io.balsa.client.Lease;
import io.balsa.client.ListQuery;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Txn;
import io.balsa.testkit.compatibility.ClientLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Checks that the last release's Java client works with upgraded servers, and shares its recipes with the current client. This class
 * is loaded once with each client, so it may use only the API of that release.
 */
public final class MixedClients implements Callable<Void> {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration BRIEF = Duration.ofMillis(300);
    private static final int BATCHED_PUTS = 100;

    private final List<String> endpoints;
    private final String own;
    private final String other;

    /** Creates the program of one client. Both run at the same time, each with the other's name. */
    public MixedClients(List<String> endpoints, String own, String other) {
        this.endpoints = endpoints;
        this.own = own;
        this.other = other;
    }

    /** Runs both clients against these servers. Throws {@link AssertionError} if a call fails or has a wrong result. */
    static void check(Path releasedJar, List<String> endpoints) throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            Callable<?> released = (Callable<?>) ClientLoader.of(releasedJar)
                    .loadClass(MixedClients.class.getName())
                    .getConstructor(List.class, String.class, String.class)
                    .newInstance(endpoints, "released", "current");
            CompletionService<Object> results = new ExecutorCompletionService<>(threads);
            var unusedFirst = results.submit(released::call);
            var unusedSecond = results.submit(new MixedClients(endpoints, "current", "released")::call);
            // A failure comes first, because the other client waits at the barrier.
            results.take().get();
            results.take().get();
        } catch (ReflectiveOperationException | ExecutionException failed) {
            throw new AssertionError("the released and the current client do not work together", failed);
        } finally {
            threads.shutdownNow();
        }
    }

    @Override
    public Void call() throws Exception {
        try (BalsaClient client =
                BalsaClient.builder().endpoints(endpoints).deadline(WAIT).build()) {
            useKeys(client);
            shareRecipes(client);
        }
        return null;
    }

    private void useKeys(BalsaClient client) throws InterruptedException {
        String prefix = "mixed/" + own + "/";
        try (CachedPrefix cache = client.cached(prefix)) {
            long created = client.create(prefix + "n", "1").modRevision();
            expect(2L, client.compareAndSet(prefix + "n", "2", created).version());
            expect("precondition_failed", rejection(() -> client.create(prefix + "n", "")));
            expect(
                    3L,
                    client.commit(Txn.when(Txn.present(prefix + "n")).then(Txn.increment(prefix + "n", 1)))
                            .number(0));
            IntStream.range(0, BATCHED_PUTS)
                    .mapToObj(i -> client.putAsync(prefix + "batch/" + i, ""))
                    .toList()
                    .forEach(put -> expect(1L, put.join().version()));
            expect(
                    (long) BATCHED_PUTS,
                    client.list(ListQuery.prefix(prefix + "batch/").withPageSize(30))
                            .count());
            expect((long) BATCHED_PUTS, client.deletePrefix(prefix + "batch/"));
            expect(false, client.get(prefix + "batch/0").isPresent());
            expect(true, cache.await(client.put(prefix + "last", "").modRevision(), WAIT));
            expect(2, cache.snapshot().size());
        }
    }

    /** Each client takes the recipes with its own name, and then finds the other's taken until they are released. */
    private void shareRecipes(BalsaClient client) throws Exception {
        CompletableFuture<Long> elected = new CompletableFuture<>();
        CompletableFuture<Held> next;
        try (Held lock = client.lock(own).acquire(WAIT);
                Lease permit = client.semaphore(own, 1).acquire(WAIT);
                Lease writer = client.readWriteLock(own).acquireWrite(WAIT);
                LeaderElection election = client.elect("leader/" + own, own, held -> {
                    elected.complete(held.fence());
                    new CountDownLatch(1).await();
                })) {
            elected.get(WAIT.toNanos(), TimeUnit.NANOSECONDS);
            client.put("mixed/fenced", own, CallOption.fence(lock));
            client.barrier("taken", 2).await(WAIT);

            expect(false, client.lock(other).tryAcquire().isPresent());
            expect("lock_held", rejection(() -> client.semaphore(other, 1).acquire(BRIEF)));
            expect("lock_held", rejection(() -> client.readWriteLock(other).acquireRead(BRIEF)));
            expect(other, client.lock("leader/" + other).holder().orElseThrow().value());
            expect(true, permit.isAlive() && writer.isAlive() && election.isLeader());
            next = client.lock(other).acquireAsync(WAIT);
            client.barrier("checked", 2).await(WAIT);
        }
        next.get().close();
        client.semaphore(other, 1).acquire(WAIT).close();
        client.readWriteLock(other).acquireRead(WAIT).close();
    }

    private static String rejection(Runnable call) {
        try {
            call.run();
            return "no rejection";
        } catch (NotAppliedException rejected) {
            return rejected.code();
        }
    }

    private void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError("the " + own + " client got " + actual + " instead of " + expected);
        }
    }
}
