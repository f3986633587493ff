package io.balsa.cli.files.pull;

import io.balsa.cli.support.ExitCodes;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Lets hosts switch and reload one at a time.
 *
 * <p>The lock alone cannot stop a bad change, because it passes to the next host after a crash, a restart or an outage.
 * Before its switch, a host therefore also acquires the <em>trial</em> {@code NAME/trying/ID} for that set of files. This
 * second lock outlives the process, and is released only after a successful reload. It holds back no other set of files,
 * so a host that never returns does not block the next change. Unlike a key, it needs no write permission.
 */
final class RolloutLock implements AutoCloseable {
    /** Leaves space for the suffix of a trial. */
    static final int NAME_BYTES_MAX = 200;

    static final Duration YEAR = Duration.ofDays(365);

    private static final String REPAIR = "repair the service there and restart its pull";

    private final BalsaClient client;
    private final DistributedLock lock;
    private final String trials;
    private final String host;
    private final Duration waitMax;
    private final Runnable wake;
    private final Reporter reporter;

    private @Nullable CompletableFuture<Held> request;
    private long requestedAtNanos;

    /**
     * Creates a lock that runs {@code wake} when it is acquired or lost.
     *
     * @param client must not release its locks when it is closed
     */
    RolloutLock(BalsaClient client, String name, String host, Duration waitMax, Runnable wake, Reporter reporter) {
        this.client = client;
        this.lock = client.lock(name).value(host);
        this.trials = name + "/trying/";
        this.host = host;
        this.waitMax = waitMax;
        this.wake = wake;
        this.reporter = reporter;
    }

    /**
     * Returns the lock if this host holds it. Otherwise, joins the queue or stays in it, and returns null.
     *
     * @throws PullException if it has waited too long
     */
    @Nullable
    Held poll(FileSet files) throws PullException {
        if (request != null) {
            try {
                Held held = request.getNow(null);
                if (held == null && System.nanoTime() - requestedAtNanos >= waitMax.toNanos()) {
                    close();
                    throw new PullException(
                            ExitCodes.CONDITION_FAILED,
                            "revision " + files.revision() + " was not applied, because the lock " + lock.name()
                                    + " was not free within --lock-timeout; 'balsa locks' shows its holder");
                }
                if (held == null || held.isAlive()) {
                    return held;
                }
                close();
                reporter.print("lost the lock " + lock.name());
            } catch (CompletionException failure) {
                close();
                throw failure.getCause() instanceof BalsaException cause ? cause : failure;
            }
        }
        request = lock.tryAcquire().map(CompletableFuture::completedFuture).orElseGet(() -> joinQueue(files));
        var _ = request.whenComplete(this::onResult);
        return null;
    }

    /**
     * Reports the lock's holder, and joins its queue. Call this only after an attempt to acquire the lock has failed: all hosts see
     * a change at the same time, so an earlier query would find no holder to report.
     */
    private CompletableFuture<Held> joinQueue(FileSet files) {
        lock.holder()
                .ifPresent(other -> reporter.print("waiting for the lock " + lock.name() + ", held by " + other.value()
                        + "; if revision " + files.revision() + " does not work there, " + REPAIR + ", "
                        + reporter.remedies(files)));
        requestedAtNanos = System.nanoTime();
        CompletableFuture<Held> queued = lock.acquireAsync(YEAR);
        var _ = queued.copy().orTimeout(waitMax.toNanos(), TimeUnit.NANOSECONDS).whenComplete((held, failure) -> {
            if (failure instanceof TimeoutException) {
                wake.run();
            }
        });
        return queued;
    }

    private void onResult(@Nullable Held held, @Nullable Throwable failure) {
        if (held != null) {
            var _ = held.lost().thenRun(wake);
        }
        if (!(failure instanceof CancellationException)) {
            wake.run();
        }
    }

    /** Throws, and releases the lock, if another host has tried these files without success. */
    void requireNoOtherTrial(FileSet files, @Nullable String token) throws PullException {
        Holder trial = client.lock(trials + files.id()).holder().orElse(null);
        if (trial != null && !isOwn(trial, token)) {
            close();
            throw new PullException(
                    ExitCodes.CONDITION_FAILED,
                    "revision " + files.revision() + " is held back, because its reload has not succeeded on "
                            + trial.value() + "; " + REPAIR + ", " + reporter.remedies(files)
                            + "; to apply it anyway, run: " + reporter.revokeCommand(trial.fence()));
        }
    }

    /**
     * Ensures that this host has the trial of these files.
     *
     * @return the new trial, or null if that of an earlier attempt continues
     */
    @Nullable
    Held beginTrial(FileSet files, String token) throws IOException {
        DistributedLock trial =
                client.lock(trials + files.id()).value(host + suffix(token)).ttl(YEAR);
        Held acquired = trial.tryAcquire().orElse(null);
        if (acquired == null
                && trial.holder().filter(holder -> isOwn(holder, token)).isEmpty()) {
            throw new IOException("another host is trying revision " + files.revision());
        }
        return acquired;
    }

    /** Releases a trial whose files were never installed. Returns false if that has failed. */
    boolean abandon(Held trial) {
        try {
            client.endLease(trial.fence());
            return true;
        } catch (BalsaException failure) {
            reporter.print(failure.getMessage() + "; other hosts may hold this change back until you run: "
                    + reporter.revokeCommand(trial.fence()));
            return false;
        }
    }

    /** Releases all trials of this host, including those of earlier processes. */
    void endTrials(@Nullable String token) {
        for (Holder trial : client.locks(trials)) {
            if (isOwn(trial, token)) {
                client.endLease(trial.fence());
            }
        }
    }

    private static boolean isOwn(Holder trial, @Nullable String token) {
        return token != null && trial.value().endsWith(suffix(token));
    }

    private static String suffix(String token) {
        return " (" + token + ")";
    }

    /** Releases the lock or leaves its queue, but keeps the trials. The lock can be requested again. */
    @Override
    public void close() {
        if (request != null) {
            request.cancel(false);
            var _ = request.thenAccept(Held::close);
            request = null;
        }
    }
}
