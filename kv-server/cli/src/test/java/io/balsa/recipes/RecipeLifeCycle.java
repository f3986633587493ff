package io.balsa.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.Changes;
import io.balsa.client.ClientObserver;
import io.balsa.client.Held;
import io.balsa.client.LeaderElection;
import io.balsa.client.Lease;
import io.balsa.client.LeaseLoss;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Registration;
import io.balsa.client.Watch;
import io.balsa.client.WatchListener;
import io.balsa.client.Watched;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/**
 * Takes one recipe from its start to its end, on a client with {@link AllocationFaults}. It requires only what must
 * eventually happen, since a fault may cost the client a call or a lease at any point.
 */
public final class RecipeLifeCycle implements Callable<Boolean> {
    static final Duration TIME_MAX = Duration.ofSeconds(90);

    private static final Duration TTL = Duration.ofSeconds(6);
    private static final Duration DEADLINE = Duration.ofSeconds(5);
    private static final CallOption LONG_DEADLINE = CallOption.deadline(TIME_MAX);

    private final String recipe;
    private final String name;
    private final RecipePeer peer;
    private final Supplier<BalsaClient> faulty;
    private final AtomicInteger observedLosses = new AtomicInteger();

    /** Creates a run. The signature names no class of the client, because the caller has another copy. */
    public RecipeLifeCycle(String recipe, String name, String url, String token, RecipePeer peer) {
        this.recipe = recipe;
        this.name = name;
        this.peer = peer;
        ClientObserver observer = new ClientObserver() {
            @Override
            public void lost(LeaseLoss loss) {
                observedLosses.incrementAndGet();
            }
        };
        this.faulty = () -> {
            // Two endpoints, one of them a name, so that the leader search and the resolver take part.
            return BalsaClient.builder()
                    .endpoints(url.replace("127.0.0.1", "localhost"), url)
                    .token(token)
                    .deadline(DEADLINE)
                    .observer(observer)
                    .build();
        };
    }

    @Override
    public Boolean call() {
        try (BalsaClient client = faulty.get()) {
            switch (recipe) {
                case "LOCK" -> lock(client);
                case "ELECTION" -> election(client);
                case "SEMAPHORE" -> semaphore(client);
                case "READ_LOCK", "WRITE_LOCK" -> readWriteLock(client, recipe.equals("READ_LOCK"));
                case "BARRIER" -> barrier(client);
                case "LEASE" -> lease(client);
                case "REGISTRATION" -> registration(client);
                case "WATCH" -> watch(client);
                case "CACHE" -> cache(client);
                default -> throw new IllegalArgumentException(recipe);
            }
            await("the client can still renew a lease", () -> renews(client));
        }
        return true;
    }

    private static boolean renews(BalsaClient client) {
        try (Lease lease = retry(() -> client.lease(TTL))) {
            long end =
                    System.nanoTime() + lease.remaining().plus(TTL.dividedBy(8)).toNanos();
            await(
                    "the lease is renewed or lost",
                    () -> !lease.isAlive()
                            || System.nanoTime() + lease.remaining().toNanos() - end > 0);
            return lease.isAlive();
        }
    }

    private void lock(BalsaClient client) {
        Runnable obstacle = peer.lock(name);
        closeSoon(obstacle);
        CompletableFuture<Held> queued;
        do { // A fault may fail an acquisition, but must not make it hang.
            queued = client.lock(name).ttl(TTL).acquireAsync(TIME_MAX);
            await("the acquisition ends", queued::isDone);
        } while (queued.isCompletedExceptionally() && !(queued.exceptionNow() instanceof BalsaException));
        renewAndLose(queued.join());
        peer.lock(name).run();
    }

    private void election(BalsaClient client) {
        List<Held> terms = new CopyOnWriteArrayList<>();
        List<Held> ended = new CopyOnWriteArrayList<>();
        Runnable obstacle = peer.lock(name);
        try (LeaderElection election = client.lock(name).ttl(TTL).elect(held -> {
            try {
                terms.add(held);
                new CountDownLatch(1).await();
            } finally {
                ended.add(held);
            }
        })) {
            closeSoon(obstacle);
            await("the candidate leads", () -> !terms.isEmpty());
            Held first = terms.get(0);
            awaitRenewal(first);
            peer.revoke(first.id());
            await("the task is interrupted", () -> ended.contains(first));
            await("the loss is reported", first.lost()::isDone);
            await("the candidate leads again", () -> terms.size() > 1 && election.isLeader());
        }
        peer.lock(name).run();
    }

    private void semaphore(BalsaClient client) {
        closeSoon(peer.permit(name));
        renewAndLose(retry(() -> client.semaphore(name, 1).ttl(TTL).acquire(TIME_MAX)));
        peer.permit(name).run();
    }

    private void readWriteLock(BalsaClient client, boolean reads) {
        closeSoon(peer.readWriteLock(name, !reads));
        var lock = client.readWriteLock(name).ttl(TTL);
        renewAndLose(retry(() -> reads ? lock.acquireRead(TIME_MAX) : lock.acquireWrite(TIME_MAX)));
        peer.readWriteLock(name, !reads).run();
    }

    private void barrier(BalsaClient client) {
        CompletableFuture<Void> other =
                CompletableFuture.runAsync(() -> peer.arrive(name), task -> new Thread(task).start());
        retry(() -> {
            client.barrier(name, 2).await(TIME_MAX);
            return true;
        });
        other.join();
    }

    private void lease(BalsaClient client) {
        for (int i = 0; i < 3; i++) {
            String key = name + "/" + i;
            try {
                client.put(key, "once");
            } catch (NotAppliedException claimed) {
                assertThat(peer.exists(key))
                        .as("a write that was reported as not applied")
                        .isFalse();
            } catch (BalsaException unknown) {
                // Either outcome is possible.
            }
        }
        renewAndLose(retry(() -> client.lease(TTL)));
    }

    private void registration(BalsaClient client) {
        try (Registration registration = client.register(name, "up", TTL)) {
            await("the key is written", () -> registration.isConfirmed() && peer.exists(name));
            peer.delete(name);
            await("the key is written again", () -> registration.isConfirmed() && peer.exists(name));
        }
        await("the key is removed", () -> !peer.exists(name));
    }

    private void watch(BalsaClient client) {
        List<Long> revisions = new CopyOnWriteArrayList<>();
        AtomicInteger resets = new AtomicInteger();
        Watch watch = client.watch(Watched.key(name), new WatchListener() {
            @Override
            public void changed(Changes changes) {
                revisions.add(changes.revision());
            }

            @Override
            public void reset(long revision) {
                resets.incrementAndGet();
            }
        });
        try (watch) {
            long first = peer.put(name);
            await("the first change, or a reset", () -> revisions.contains(first) || resets.get() > 0);
            long second = peer.put(name);
            await("the second change", () -> revisions.contains(second));
            assertThat(revisions).doesNotHaveDuplicates().isSorted();
        }
    }

    private void cache(BalsaClient client) {
        peer.put(name + "/old");
        try (CachedPrefix cache = client.cached(name + "/", LONG_DEADLINE)) {
            peer.put(name + "/new");
            await("the cache has both keys", () -> cache.snapshot().size() == 2);
        }
    }

    private void renewAndLose(Lease lease) {
        try (lease) {
            CompletableFuture<String> listener = lease.lost().thenApply(why -> why);
            awaitRenewal(lease);
            peer.revoke(lease.id());
            await("the listener is notified", listener::isDone);
            await("the observer is notified", () -> observedLosses.get() > 0);
        }
    }

    /** Waits until a renewal is due. If the renewal task has died, the later check of the loss listener fails. */
    private static void awaitRenewal(Lease lease) {
        long end = System.nanoTime() + TTL.toNanos() / 3;
        await(
                "a renewal is due",
                () -> System.nanoTime() - end > 0 || lease.lost().isDone());
    }

    /** Leaves the client some time to queue behind the obstacle. The run is valid either way. */
    private static void closeSoon(Runnable obstacle) {
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run).execute(obstacle);
    }

    private static <T> T retry(Supplier<T> call) {
        AtomicReference<T> result = new AtomicReference<>();
        await("a call succeeds", () -> {
            try {
                result.set(call.get());
                return true;
            } catch (BalsaException | IllegalStateException failed) {
                return false;
            }
        });
        return Objects.requireNonNull(result.get());
    }

    private static void await(String what, BooleanSupplier condition) {
        Awaitility.await(what)
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .atMost(TIME_MAX)
                .until(condition::getAsBoolean);
    }
}
