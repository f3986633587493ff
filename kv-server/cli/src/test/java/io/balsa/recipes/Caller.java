package io.balsa.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.Changes;
import io.balsa.client.LeaderElection;
import io.balsa.client.Lease;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Registration;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.client.Watch;
import io.balsa.client.WatchListener;
import io.balsa.client.Watched;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** An application thread that uses one recipe, and has to wait until a peer lets it proceed. */
final class Caller {
    static final String OK = "ok";
    /** Longer than any test, so that expiry cannot hide a leak. */
    static final Duration LONG_TTL = Duration.ofHours(1);

    static final List<Recipe> BLOCKING =
            List.of(Recipe.LOCK, Recipe.SEMAPHORE, Recipe.READ_LOCK, Recipe.WRITE_LOCK, Recipe.BARRIER);

    private static final CallOption LONG_DEADLINE = CallOption.deadline(RecipeServer.LONG);

    final Recipe recipe;
    final String name;
    final AtomicBoolean wasReset = new AtomicBoolean();
    final AtomicBoolean keptInterrupt = new AtomicBoolean();
    final AtomicLong leaseId = new AtomicLong();

    private final BalsaClient peer;
    private final @Nullable Lease obstacle;
    private final CompletableFuture<String> event = new CompletableFuture<>();
    private final CompletableFuture<String> outcome = new CompletableFuture<>();
    private volatile boolean isSetUp;
    private @Nullable Thread thread;

    Caller(Recipe recipe, String name, BalsaClient peer) {
        this.recipe = recipe;
        this.name = name;
        this.peer = peer;
        this.isSetUp = BLOCKING.contains(recipe);
        this.obstacle = switch (recipe) {
            case LOCK, ELECTION -> peer.lock(name).ttl(LONG_TTL).acquire(Duration.ZERO);
            case SEMAPHORE -> peer.semaphore(name, 1).ttl(LONG_TTL).acquire(Duration.ZERO);
            case READ_LOCK -> peer.readWriteLock(name).ttl(LONG_TTL).acquireWrite(Duration.ZERO);
            case WRITE_LOCK -> reader(peer, name);
            case REGISTRATION -> otherWriter(peer, name);
            default -> null;
        };
    }

    /** Returns a read lock whose holder has left the queue, so that the caller waits only for its key. */
    private static Lease reader(BalsaClient peer, String name) {
        Lease reader = peer.readWriteLock(name).ttl(LONG_TTL).acquireRead(Duration.ZERO);
        RecipeServer.eventually(() -> peer.lock("rwlocks/" + name).holder().isEmpty());
        return reader;
    }

    /** Returns the lease of a key that the caller's registration must leave alone. */
    private static Lease otherWriter(BalsaClient peer, String name) {
        Lease lease = peer.lease(LONG_TTL);
        peer.put(name, "peer", CallOption.lease(lease));
        return lease;
    }

    Caller start(BalsaClient client, Duration wait, Duration ttl) {
        thread = new Thread(() -> {
            try {
                outcome.complete(use(client, wait, ttl));
            } catch (BalsaException failure) {
                keptInterrupt.set(Thread.currentThread().isInterrupted());
                outcome.complete((failure instanceof UnknownOutcomeException ? "unknown: " : "") + failure.code());
            } catch (InterruptedException interrupted) {
                outcome.complete("interrupted");
            } catch (RuntimeException | Error unexpected) {
                outcome.completeExceptionally(unexpected);
            }
        });
        thread.start();
        return this;
    }

    private String use(BalsaClient client, Duration wait, Duration ttl) throws InterruptedException {
        return switch (recipe) {
            case LOCK -> hold(client.lock(name).ttl(ttl).acquire(wait));
            case ELECTION -> elect(client, wait, ttl);
            case SEMAPHORE -> hold(client.semaphore(name, 1).ttl(ttl).acquire(wait));
            case READ_LOCK -> hold(client.readWriteLock(name).ttl(ttl).acquireRead(wait));
            case WRITE_LOCK -> hold(client.readWriteLock(name).ttl(ttl).acquireWrite(wait));
            case BARRIER -> {
                client.barrier(name, 2).await(wait);
                yield OK;
            }
            case LEASE -> lease(client, wait, ttl);
            case REGISTRATION -> register(client, wait, ttl);
            case WATCH -> watch(client, wait);
            case CACHE -> cache(client, wait);
        };
    }

    private static String hold(Lease held) {
        try (held) {
            return held.isAlive() ? OK : "not alive";
        }
    }

    private String elect(BalsaClient client, Duration wait, Duration ttl) {
        try (LeaderElection election = client.lock(name).ttl(ttl).elect(held -> {
            event.complete(OK);
            new CountDownLatch(1).await();
        })) {
            return awaitEvent(wait, () -> election.rejection().ifPresent(why -> event.complete(why.code())));
        }
    }

    private String lease(BalsaClient client, Duration wait, Duration ttl) {
        try (Lease lease = client.lease(ttl, LONG_DEADLINE)) {
            leaseId.set(lease.id());
            client.put(name, "up", CallOption.lease(lease), LONG_DEADLINE);
            var _ = lease.lost().thenAccept(why -> event.complete("lost: " + why));
            String result = awaitEvent(wait, () -> {});
            if (result.equals(OK)) {
                client.put(name, "still up", CallOption.lease(lease), CallOption.exactlyOnce(), LONG_DEADLINE);
            }
            return result;
        }
    }

    private String register(BalsaClient client, Duration wait, Duration ttl) {
        try (Registration registration = client.register(name, "up", ttl)) {
            return awaitEvent(wait, () -> {
                if (registration.isConfirmed()) {
                    event.complete(OK);
                }
                registration
                        .lastError()
                        .map(BalsaException::code)
                        .filter("forbidden"::equals)
                        .ifPresent(event::complete);
            });
        }
    }

    private String watch(BalsaClient client, Duration wait) {
        Watch watch = client.watch(Watched.key(name), new WatchListener() {
            @Override
            public void changed(Changes changes) {
                event.complete(OK);
            }

            @Override
            public void reset(long revision) {
                wasReset.set(true);
                client.get(name).ifPresent(found -> event.complete(OK));
            }

            @Override
            public void refused(NotAppliedException reason) {
                event.complete(reason.code());
            }
        });
        try (watch) {
            return awaitEvent(wait, () -> {});
        }
    }

    private String cache(BalsaClient client, Duration wait) throws InterruptedException {
        try (CachedPrefix cache = client.cached(name, LONG_DEADLINE)) {
            isSetUp = true;
            for (long seen = cache.revision(); cache.get(name).isEmpty(); seen = cache.revision()) {
                if (!cache.await(seen + 1, wait)) {
                    return "false";
                }
            }
            return OK;
        }
    }

    /**
     * Waits for a recipe that runs in the background. Keeps the interrupt flag, so that closing is tested with it set.
     */
    private String awaitEvent(Duration wait, Runnable poll) {
        isSetUp = true;
        while (!wait.isZero()) {
            try {
                return event.get(50, TimeUnit.MILLISECONDS);
            } catch (TimeoutException | ExecutionException notYet) {
                poll.run();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return "interrupted";
            }
        }
        return "timeout";
    }

    boolean isWaiting() {
        assertThat(outcome).as(name).isNotDone();
        return isSetUp;
    }

    void interrupt() {
        Objects.requireNonNull(thread).interrupt();
    }

    /** Unblocks the caller, for example by releasing the lock that it waits for. */
    void letProceed() {
        switch (recipe) {
            case LOCK, ELECTION, SEMAPHORE, READ_LOCK, WRITE_LOCK, REGISTRATION -> removeObstacle();
            case BARRIER -> peer.barrier(name, 2).await(RecipeServer.LONG);
            case LEASE -> event.complete(OK);
            case WATCH, CACHE -> peer.put(name, "go", CallOption.exactlyOnce());
        }
    }

    void removeObstacle() {
        if (obstacle != null) {
            obstacle.close();
        }
    }

    void expect(String expected) {
        assertThat(outcome)
                .as(name)
                .succeedsWithin(RecipeServer.LONG)
                .asString()
                .matches(expected);
    }
}
