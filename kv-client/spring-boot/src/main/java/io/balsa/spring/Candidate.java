package io.balsa.spring;

import io.balsa.client.BalsaException;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import io.balsa.client.LeaderElection;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;

/**
 * This instance's participation in one election. The election's own thread never runs application code, so nothing
 * that blocks can delay the interrupts when leadership is lost.
 */
final class Candidate {
    private static final Log LOG = LogFactory.getLog(Candidate.class);
    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final String name;
    private final ApplicationEventPublisher events;
    private final LeaderElection election;

    // Guarded by this.
    private @Nullable Term term;
    private boolean stopping;

    /** Joins the election in the background. */
    Candidate(DistributedLock lock, ApplicationEventPublisher events) {
        this.name = lock.name();
        this.events = events;
        this.election = lock.elect(this::lead);
    }

    synchronized Optional<Term> term() {
        return Optional.ofNullable(term).filter(Term::isActive);
    }

    Optional<BalsaException> rejection() {
        return election.rejection();
    }

    /** Admits no further runs. The future completes when the current ones have ended and the candidate has resigned. */
    synchronized CompletableFuture<Void> stop(Duration gracePeriod) {
        stopping = true;
        Term last = term;
        if (last != null) {
            last.drain();
        }
        Runnable resign = () -> {
            if (last != null && !last.awaitIdle(gracePeriod)) {
                LOG.warn("Interrupting the leader's tasks of election '" + name
                        + "': they outlasted balsa.election.shutdown-grace-period");
            }
            election.close();
        };
        return CompletableFuture.runAsync(resign, task -> daemon("stop", task).start());
    }

    /** Returning resigns, so this method returns only when no application code runs under the term. */
    private void lead(Held held) {
        Term current = new Term(held);
        CompletableFuture<Term.Run> gained = new CompletableFuture<>();
        CompletableFuture<String> lost = new CompletableFuture<>();
        CompletableFuture<Boolean> published = new CompletableFuture<>();
        Thread publisher = daemon("events", () -> {
            publish(() -> gained.join().execute(() -> announce(held)));
            publish(() -> events.publishEvent(new LeadershipLostEvent(name, held.fence(), lost.join())));
            published.complete(true);
        });
        gained.complete(current.enter(publisher));
        if (!begin(current)) {
            awaitEnd(held);
            return;
        }
        LOG.info("Became the leader of election '" + name + "' with fencing token " + held.fence());
        publisher.start();

        awaitEnd(held);
        current.end();
        String reason = reason(held);
        lost.complete(reason);
        LOG.info("No longer the leader of election '" + name + "': " + reason);
        while (!current.awaitIdle(WARNING_INTERVAL)) {
            LOG.warn("A task of election '" + name + "' is still running after it was interrupted. This instance"
                    + " neither resigns nor rejoins the election until the task ends.");
        }
        boolean unused = published.join();
    }

    private synchronized boolean begin(Term next) {
        if (!stopping) {
            term = next;
        }
        return !stopping;
    }

    /**
     * The client interrupts the election's thread when leadership is lost or the election is closed. Polling detects an
     * application that has closed the lock itself.
     */
    private static void awaitEnd(Held held) {
        try {
            while (held.isAlive()) {
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
        } catch (InterruptedException expected) {
            // The caller ends the term.
        }
    }

    private synchronized String reason(Held held) {
        return held.lost().getNow(stopping ? "the application is stopping" : "the lease has expired or was closed");
    }

    /** Spring wraps the checked exceptions of listeners, which would make a normal interrupt look like a failure. */
    private void announce(Held held) throws InterruptedException {
        try {
            events.publishEvent(new LeadershipGainedEvent(held));
        } catch (UndeclaredThrowableException wrapped) {
            if (wrapped.getCause() instanceof InterruptedException interrupt) {
                throw interrupt;
            }
            throw wrapped;
        }
    }

    private void publish(Term.Task<InterruptedException> publication) {
        try {
            publication.run();
        } catch (Throwable failure) {
            LOG.error("A listener for the leadership events of election '" + name + "' failed", failure);
        }
    }

    private Thread daemon(String purpose, Runnable task) {
        Thread thread = new Thread(task, "balsa-election-" + purpose + "-" + name);
        thread.setDaemon(true);
        return thread;
    }
}
