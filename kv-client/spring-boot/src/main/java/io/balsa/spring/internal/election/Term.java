package io.balsa.spring.internal.election;

import io.balsa.client.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/** One uninterrupted period of leadership, and the threads that run under it. Thread-safe. */
public final class Term {
    private static final Log LOG = LogFactory.getLog("io.balsa.spring.Term");
    private static final ThreadLocal<Term.@Nullable Run> INNERMOST = new ThreadLocal<>();

    @FunctionalInterface
    public interface Task<X extends Throwable> {
        void run() throws X;
    }

    private final Held held;
    private final long startNanos = System.nanoTime();

    // Guarded by this.
    private final List<Run> runs = new ArrayList<>();
    /** The jobs that have had a run since the term began to drain. */
    private final Set<Object> drainingJobs = new HashSet<>();

    private boolean draining;
    private boolean ended;

    Term(Held held) {
        this.held = held;
    }

    public static Optional<Term> ofCurrentThread() {
        return currentRun().map(Run::term);
    }

    public static Optional<Run> currentRun() {
        return Optional.ofNullable(INNERMOST.get());
    }

    public Duration age() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    public synchronized boolean isDraining() {
        return draining;
    }

    public Held held() {
        return held;
    }

    public synchronized boolean isActive() {
        return !ended && held.isAlive();
    }

    /**
     * Registers a run for the current thread. Returns empty if the term has ended or is draining, except that a thread
     * that is already running may make nested calls while the term drains.
     */
    synchronized Optional<Run> tryEnter() {
        Thread thread = Thread.currentThread();
        boolean admitted = isActive() && (!draining || runs.stream().anyMatch(run -> run.thread == thread));
        Optional<Run> run = admitted ? Optional.of(new Run(thread, null, !draining)) : Optional.empty();
        run.ifPresent(runs::add); // Added last, so that a failed allocation cannot leak a registered run.
        return run;
    }

    /**
     * Registers a scheduled run, whose thread is not known yet. The caller must {@link #leave} it.
     *
     * <p>While a long run delays the resignation, no other instance can lead, so a draining term continues to admit
     * scheduled runs. Only one run of each job can prolong that, or overlapping jobs would do so indefinitely.
     *
     * @param job identifies the job among those of this election
     */
    public synchronized Optional<Run> tryReserve(Object job) {
        if (!isActive() || (draining && runs.stream().noneMatch(run -> run.prolongsDrain))) {
            return Optional.empty();
        }
        Optional<Run> run = Optional.of(new Run(null, job, !draining || drainingJobs.add(job)));
        runs.add(run.get());
        return run;
    }

    /** Registers a run for {@code thread} unconditionally. That thread must call {@link Run#execute}. */
    synchronized Run enter(Thread thread) {
        Run run = new Run(thread, null, true);
        runs.add(run);
        return run;
    }

    /** Lets the current runs continue, and stops admitting others, except as described for {@link #tryReserve}. */
    synchronized void drain() {
        draining = true;
        runs.stream().map(run -> run.job).filter(Objects::nonNull).forEach(drainingJobs::add);
    }

    /** Stops admitting runs, and interrupts the current ones. Allocates no iterator, so it works with a full heap. */
    synchronized void end() {
        ended = true;
        for (int i = 0; i < runs.size(); i++) {
            Run run = runs.get(i);
            run.interrupted = true;
            if (run.thread != null) {
                run.thread.interrupt();
            }
        }
    }

    /** Waits until nothing runs, even if the thread is interrupted. Returns false on timeout. */
    synchronized boolean awaitIdle(Duration timeout) {
        long start = System.nanoTime();
        long limit = TimeUnit.NANOSECONDS.convert(timeout);
        while (!runs.isEmpty()) {
            long left = limit - (System.nanoTime() - start);
            if (left <= 0) {
                return false;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException ignored) {
                // Keep waiting: the election thread must not resign while a task is running.
            }
        }
        return true;
    }

    public synchronized void leave(Run run) {
        runs.remove(run);
        notifyAll();
    }

    /** One execution of a method or listener. */
    public final class Run {
        private final @Nullable Object job;
        private final boolean prolongsDrain;
        private volatile boolean interrupted;
        private @Nullable Run outer;

        // Guarded by the term.
        private @Nullable Thread thread;

        private Run(@Nullable Thread thread, @Nullable Object job, boolean prolongsDrain) {
            this.thread = thread;
            this.job = job;
            this.prolongsDrain = prolongsDrain;
        }

        /** Returns whether the term has ended, even if the interrupt has not been sent yet, as after a long pause. */
        public boolean isInterrupted() {
            return interrupted || !held.isAlive();
        }

        /** Returns whether the run was interrupted and has cleared the flag since. Its own thread must call this. */
        boolean hasHandledInterrupt() {
            synchronized (Term.this) {
                return interrupted && !Thread.currentThread().isInterrupted();
            }
        }

        public void throwIfInterrupted(@Nullable Throwable cause) {
            if (isInterrupted()) {
                throw cause instanceof RunInterruptedException same
                        ? same
                        : new RunInterruptedException(held.name(), cause);
            }
        }

        public void warnInterrupted(Object task, @Nullable Throwable failure) {
            LOG.warn("The " + task + " was interrupted, because the leadership has ended", failure);
        }

        private Term term() {
            return Term.this;
        }

        /** Runs the task. An {@link InterruptedException} caused by the end of the term is not rethrown. */
        public <X extends Throwable> void execute(Task<X> task) throws X {
            try {
                synchronized (Term.this) {
                    thread = Thread.currentThread();
                }
                outer = INNERMOST.get();
                INNERMOST.set(this);
                task.run();
            } catch (Throwable failure) {
                if (!(interrupted && failure instanceof InterruptedException)) {
                    throw failure;
                }
                LOG.debug("Interrupted a task because leadership of '" + held.name() + "' ended", failure);
            } finally {
                leave(this);
                restoreThread();
            }
        }

        /**
         * Restores the enclosing run and clears this run's interrupt, so that it does not affect the thread's next
         * task. The interrupt stays set if the term of an enclosing run has also ended.
         */
        private void restoreThread() {
            if (outer == null) {
                INNERMOST.remove();
            } else {
                INNERMOST.set(outer);
            }
            if (interrupted) {
                var _ = Thread.interrupted();
                for (Run run = outer; run != null; run = run.outer) {
                    if (run.interrupted) {
                        Thread.currentThread().interrupt();
                    }
                }
            }
        }
    }
}
