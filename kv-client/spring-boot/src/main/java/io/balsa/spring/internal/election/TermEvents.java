package io.balsa.spring.internal.election;

import io.balsa.client.BalsaException;
import io.balsa.client.Held;
import io.balsa.spring.LeadershipGainedEvent;
import io.balsa.spring.LeadershipLostEvent;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Arrays;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ErrorHandler;

/** Publishes the two events of one term in order, on a dedicated thread. */
final class TermEvents {
    private static final Log LOG = LogFactory.getLog("io.balsa.spring.TermEvents");
    private static final long POLL_MILLIS = 100;

    private final Term term;
    private final Held held;
    private final ApplicationContext events;
    private final Thread thread;
    private final Term.Run gained;
    /** Created in advance, because the heap may be full when the leadership ends. */
    private final ErrorHandler lostFailures = this::lostListenerFailed;

    // Guarded by this.
    private @Nullable String reason;
    private boolean abandoned;

    TermEvents(Term term, ApplicationContext events) {
        this.term = term;
        this.held = term.held();
        this.events = events;
        this.thread = new Thread(this::publishBoth, "balsa-election-events-" + held.name());
        thread.setDaemon(true);
        this.gained = term.enter(thread);
    }

    /** Publishes the gained event, as a run of the term. If this method throws, neither event is published. */
    void start() {
        try {
            thread.start();
        } catch (RuntimeException | Error notStarted) {
            term.leave(gained);
            throw notStarted;
        }
    }

    /** Publishes the lost event, once the listeners of the gained event have returned. */
    synchronized void lost(String why) {
        reason = reason == null ? why : reason;
        notifyAll();
    }

    /**
     * Notes that the application is stopping. If a listener is stopping it, the shutdown must not wait for that
     * listener, because the listener waits for the shutdown.
     */
    void stop() {
        boolean byListener = Thread.currentThread() == thread || isExiting();
        if (byListener) {
            term.leave(gained);
        }
        synchronized (this) {
            abandoned |= byListener;
        }
    }

    /** Returns whether a listener has called {@code System.exit}, which blocks while a hook closes the context. */
    private boolean isExiting() {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit"));
    }

    private synchronized boolean isAbandoned() {
        return abandoned;
    }

    /** Waits until all listeners have returned or one stops the application, even if the thread is interrupted. */
    void await() {
        while (thread.isAlive() && !isAbandoned()) {
            try {
                thread.join(POLL_MILLIS);
            } catch (InterruptedException ignored) {
                // The candidate must not resign yet.
            }
        }
    }

    private void publishBoth() {
        try {
            gained.execute(this::publishGained);
        } catch (Throwable failure) {
            log(failure);
        } finally {
            term.leave(gained);
        }
        while (!publishLost()) {
            Candidate.pauseForMemory();
        }
    }

    /**
     * Publishes the gained event. Unwraps an {@link InterruptedException} that Spring has wrapped, and ignores an
     * interrupted client call, so that a normal interrupt is not logged as a failure.
     */
    private void publishGained() throws InterruptedException {
        try {
            EventDelivery.publish(events, new LeadershipGainedEvent(held), null);
        } catch (UndeclaredThrowableException wrapped) {
            if (wrapped.getCause() instanceof InterruptedException interrupt) {
                throw interrupt;
            }
            throw wrapped;
        } catch (BalsaException failure) {
            if (!gained.isInterrupted() || !failure.code().equals("interrupted")) {
                throw failure;
            }
        }
    }

    /**
     * Publishes the lost event. Returns false if memory ran out, and the caller then retries: notifying a listener
     * twice is safer than not notifying it.
     */
    private boolean publishLost() {
        try {
            EventDelivery.publish(
                    events, new LeadershipLostEvent(held.name(), held.fence(), awaitReason()), lostFailures);
        } catch (OutOfMemoryError full) {
            return false;
        } catch (Throwable failure) {
            log(failure);
        }
        return true;
    }

    private void lostListenerFailed(Throwable failure) {
        if (failure instanceof OutOfMemoryError full) {
            throw full;
        }
        log(failure);
    }

    private synchronized String awaitReason() {
        while (reason == null) {
            try {
                wait();
            } catch (InterruptedException ignored) {
                // The interrupt was meant for a listener of the gained event; keep waiting.
            }
        }
        return reason;
    }

    private void log(Throwable failure) {
        try {
            LOG.error("A listener for the leadership events of election '" + held.name() + "' failed", failure);
        } catch (OutOfMemoryError full) {
            // Skip the log message, so that the lost event is still published.
        }
    }
}
