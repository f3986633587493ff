package io.balsa.spring.internal.election;

import io.balsa.client.BalsaException;
import io.balsa.client.DistributedLock;
import io.balsa.client.HealthCheck;
import io.balsa.client.Held;
import io.balsa.client.LeaderElection;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.Tenure;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;

/**
 * This instance's participation in one election. The election's own thread never runs application code, so nothing
 * that blocks can delay the interrupts when leadership is lost.
 */
public final class Candidate {
    private static final Log LOG = LogFactory.getLog("io.balsa.spring.Candidate");
    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);
    private static final long POLL_MILLIS = 1_000;
    private static final long MEMORY_PAUSE_MILLIS = 250;

    private final BackgroundLog background = new BackgroundLog();
    private final String name;
    private final ApplicationContext events;
    private final Runnable termBegan;
    private final Duration gracePeriod;
    private final LeaderElection election;

    // Guarded by this.
    private @Nullable Term term;
    private @Nullable TermEvents termEvents;
    private boolean stopping;

    /** Joins the election in the background. */
    Candidate(
            DistributedLock lock,
            @Nullable HealthCheck check,
            ApplicationContext events,
            Runnable termBegan,
            Duration gracePeriod) {
        this.gracePeriod = gracePeriod;
        this.name = lock.name();
        this.events = events;
        this.termBegan = termBegan;
        this.election = check == null ? lock.elect(this::lead) : lock.elect(check, this::lead);
    }

    public synchronized Optional<Term> term() {
        return Optional.ofNullable(term).filter(Term::isActive);
    }

    public Optional<BalsaException> lastError() {
        return election.lastError();
    }

    public Optional<String> checkFailure() {
        return election.checkFailure();
    }

    /** Ends the current term like a lost lease. The lock is released when its tasks have ended, or else expires. */
    public void stepDown(String reason) {
        election.stepDown(reason);
    }

    /** Stops admitting tasks. The future completes when the running tasks have ended and the candidate has resigned. */
    synchronized CompletableFuture<Void> stop() {
        stopping = true;
        Term last = term;
        if (last != null) {
            last.drain();
        }
        if (termEvents != null) {
            termEvents.stop();
        }
        Runnable resign = () -> {
            if (last != null && !last.awaitIdle(gracePeriod)) {
                background.write(() -> LOG.warn("Interrupting the leader's tasks of election '" + name
                        + "': they outlasted balsa.election.shutdown-grace-period"));
            }
            election.close();
            background.flush();
        };
        return CompletableFuture.runAsync(resign, task -> {
            Thread thread = new Thread(task, "balsa-election-stop-" + name);
            thread.setDaemon(true);
            thread.start();
        });
    }

    /**
     * Runs one term of leadership. The election resigns when this method returns, so it first waits until no
     * application code runs under the term.
     */
    private void lead(Held held) {
        Term current = new Term(held);
        TermEvents listeners = new TermEvents(current, events);
        if (!begin(current, listeners)) {
            awaitEnd(held);
            return;
        }
        try {
            if (held instanceof Tenure tenure) {
                tenure.drainBeforeStepDown(() -> drain(current));
            }
            listeners.start();
            termBegan.run();
            background.write(
                    () -> LOG.info("Became the leader of election '" + name + "' with fencing token " + held.fence()));
            awaitEnd(held);
        } finally {
            current.end();
            while (!finish(current, listeners)) {
                pauseForMemory();
            }
        }
    }

    /** Lets running tasks finish, but leaves half of the lease's remaining time for those that must be interrupted. */
    private void drain(Term asked) {
        asked.drain();
        asked.awaitIdle(TimeLimit.min(gracePeriod, asked.held().remaining().dividedBy(2)));
    }

    /** Reports the end of a term, and waits for its tasks and listeners. Returns false if memory ran out. */
    private boolean finish(Term ended, TermEvents listeners) {
        try {
            String reason = reason(ended.held());
            listeners.lost(reason);
            background.write(() -> LOG.info("No longer the leader of election '" + name + "': " + reason));
            while (!ended.awaitIdle(WARNING_INTERVAL)) {
                background.write(() -> LOG.warn(
                        "A task of election '" + name + "' is still running after it was interrupted. This instance"
                                + " neither resigns nor rejoins the election until the task ends."));
            }
            listeners.await();
            return true;
        } catch (OutOfMemoryError full) {
            return false;
        }
    }

    public static void pauseForMemory() {
        try {
            Thread.sleep(MEMORY_PAUSE_MILLIS);
        } catch (InterruptedException | OutOfMemoryError interrupted) {
            // A shorter pause is harmless: the caller only retries sooner.
        }
    }

    private synchronized boolean begin(Term next, TermEvents listeners) {
        if (!stopping) {
            term = next;
            termEvents = listeners;
        }
        return !stopping;
    }

    /**
     * Blocks until leadership ends. The client interrupts the election's thread when leadership is lost or the election
     * is closed. Polling detects that the application has closed the lock itself.
     */
    private static void awaitEnd(Held held) {
        try {
            while (held.isAlive()) {
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException | OutOfMemoryError expected) {
            // The caller ends the term. If the heap is full, an interrupt can surface as an OutOfMemoryError.
        }
    }

    private synchronized String reason(Held held) {
        if (held instanceof Tenure tenure && tenure.isAskedToStepDown()) {
            return Tenure.ASKED;
        }
        return held.lost().getNow(stopping ? "the application is stopping" : "the lease has expired or was closed");
    }
}
