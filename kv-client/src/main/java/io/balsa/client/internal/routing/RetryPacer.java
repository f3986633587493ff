package io.balsa.client.internal.routing;

import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a client retries its background work: renewals, watches, waits and revocations. Thread-safe.
 *
 * <p>The first failure starts a backoff, during which the failed {@link Job jobs} wait in one queue. They take turns,
 * so the load on the servers does not depend on their number. The pause between two turns is the age of the backoff.
 * Any success of the client ends it, and retries all jobs.
 *
 * <p>A job that fails again after such a success has a problem of its own, such as a proxy that rejects its route. It
 * pauses alone from then on, so that it neither spins with each success nor takes the turns of others.
 */
public final class RetryPacer {
    /** Most failures are over at once, like a closed connection or a redirect to a leader that has just died. */
    private static final long FIRST_PAUSE_NANOS = Duration.ofMillis(5).toNanos();

    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(100).toNanos();
    /** Leaves time to confirm all leases within five seconds of a recovery. */
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(3_500).toNanos();

    private static final long NEW_CONNECTION_NANOS_MIN =
            Duration.ofMillis(1_500).toNanos();

    private final Scheduler timer;

    private volatile long lastResponseNanos;
    /** Changed under the lock. */
    private volatile boolean isBackingOff;

    // Guarded by this.
    /** Renewals come first, because only they limit their pauses, and because a response to them is never far. */
    private final NavigableSet<Retry> queue = new TreeSet<>(
            Comparator.<Retry>comparingLong(retry -> retry.pauseNanosMax).thenComparingLong(retry -> retry.number));

    private long retries;
    private long recoveries;
    private long backoffSinceNanos;
    private long turnAtNanos;
    private Runnable cancelTurn = () -> {};

    public RetryPacer(Scheduler timer) {
        this.timer = timer;
    }

    /** Reports that the cluster has served a request, which ends the backoff. */
    public void succeeded() {
        if (isBackingOff) {
            synchronized (this) {
                isBackingOff = false;
                recoveries++;
                armTurn(0);
            }
        }
    }

    public boolean isBackingOff() {
        return isBackingOff;
    }

    /** Records how long a server took to respond. */
    public void responded(long nanos) {
        lastResponseNanos = nanos;
    }

    /** Returns how long to allow for a request on a new connection, which takes up to four round trips. */
    public long newConnectionNanos() {
        return Math.max(NEW_CONNECTION_NANOS_MIN, 4 * lastResponseNanos);
    }

    /** Restarts the turns if an internal error has dropped their timer. */
    public synchronized void resumeIfStalled() {
        if (!queue.isEmpty() && timer.nanoTime() - turnAtNanos > PAUSE_NANOS_MIN) {
            armTurn(0);
        }
    }

    private synchronized void armTurn(long nanos) {
        cancelTurn.run();
        turnAtNanos = timer.nanoTime() + nanos;
        cancelTurn = timer.arm(Duration.ofNanos(nanos), () -> {
            for (Retry next = takeTurn(); next != null; next = takeTurn()) {
                next.run();
            }
        });
    }

    private synchronized @Nullable Retry takeTurn() {
        long now = timer.nanoTime();
        if (queue.isEmpty() || (isBackingOff && now - turnAtNanos < 0)) {
            return null;
        }
        if (isBackingOff) {
            armTurn(pauseNanos(now - backoffSinceNanos, queue.first().pauseNanosMax));
        }
        return queue.pollFirst();
    }

    private static long pauseNanos(long ageNanos, long maxNanos) {
        long grown = ageNanos == 0 ? FIRST_PAUSE_NANOS : Math.clamp(ageNanos, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
        long nanos = Math.min(grown, maxNanos);
        return nanos - ThreadLocalRandom.current().nextLong(nanos / 4 + 1);
    }

    /** Background work that retries until it succeeds. It has one retry at a time. */
    public final class Job {
        /** Whether the work loses nothing by waiting for a slow server. */
        public volatile boolean mayWait;

        /** Whether the job starts together with many others, like the election of a partition. */
        public volatile boolean isOneOfMany;

        // Guarded by the pacer.
        private long pauseNanosMax = TimeLimit.FOREVER.toNanos();
        private boolean isFailing;
        private long failingSinceNanos;
        private long recoveriesBefore;
        private Runnable cancelRetry = () -> {};

        /** Returns whether this job or the whole client is backing off. */
        public boolean isBackingOff() {
            synchronized (RetryPacer.this) {
                return isFailing || isBackingOff;
            }
        }

        /** Limits the time between two turns while this job waits for one. */
        public void pauseAtMost(long nanos) {
            synchronized (RetryPacer.this) {
                pauseNanosMax = nanos;
            }
        }

        /** Notes that a busy server has asked this job to wait. That is no outage, so the job pauses alone. */
        public void slowDown(Duration retryAfter) {
            synchronized (RetryPacer.this) {
                failingSinceNanos = isFailing ? failingSinceNanos : timer.nanoTime() - retryAfter.toNanos();
                isFailing = true;
                recoveriesBefore = -1;
            }
        }

        /**
         * Reports a failure, and runs {@code task} on the timer thread when it is time to try again.
         *
         * @param waitMax the time after which {@code task} runs in any case
         * @return an action that cancels this retry
         */
        public Runnable retry(Duration waitMax, Runnable task) {
            synchronized (RetryPacer.this) {
                long now = timer.nanoTime();
                if (!isFailing) {
                    isFailing = true;
                    failingSinceNanos = now;
                    recoveriesBefore = recoveries;
                }
                Duration ownPause = Duration.ofNanos(pauseNanos(now - failingSinceNanos, pauseNanosMax));
                cancelRetry = recoveriesBefore == recoveries
                        ? enqueue(new Retry(pauseNanosMax, waitMax, task), now)
                        : timer.arm(TimeLimit.min(ownPause, waitMax), task);
                return cancelRetry;
            }
        }

        /** Forgets the failures of this job, and cancels its retry. */
        public void reset() {
            synchronized (RetryPacer.this) {
                isFailing = false;
                cancelRetry.run();
            }
        }
    }

    private synchronized Runnable enqueue(Retry retry, long nowNanos) {
        queue.add(retry);
        if (!isBackingOff) {
            isBackingOff = true;
            backoffSinceNanos = nowNanos;
            armTurn(pauseNanos(0, retry.pauseNanosMax));
        } else if (turnAtNanos - nowNanos <= 0 || turnAtNanos - nowNanos > retry.pauseNanosMax) {
            // The last turn has found the queue empty, or the next one is too far away for this job.
            armTurn(pauseNanos(turnAtNanos - nowNanos <= 0 ? 0 : PAUSE_NANOS_MAX, retry.pauseNanosMax));
        }
        return retry::cancel;
    }

    /** A task in the queue. */
    private final class Retry {
        private final long number = retries++;
        private final long pauseNanosMax;
        private final Runnable task;
        private final Runnable disarm;
        private boolean hasEnded;

        Retry(long pauseNanosMax, Duration waitMax, Runnable task) {
            this.pauseNanosMax = pauseNanosMax;
            this.task = task;
            this.disarm = timer.arm(waitMax, this::run);
        }

        /** Returns false if the task has already run or was cancelled. */
        boolean cancel() {
            synchronized (RetryPacer.this) {
                boolean wasWaiting = !hasEnded;
                hasEnded = true;
                queue.remove(this);
                disarm.run();
                return wasWaiting;
            }
        }

        void run() {
            if (cancel()) {
                task.run();
            }
        }
    }
}
