package io.balsa.spring.internal.job;

import io.balsa.spring.internal.election.RunInterruptedException;
import io.balsa.spring.internal.election.Term;
import io.balsa.spring.internal.job.JobRecord.Outcome;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One scheduled execution of a job. It connects the {@link JobTimer} with the proxy that intercepts the method. */
public final class ScheduledRun {
    private static final ThreadLocal<@Nullable ScheduledRun> CURRENT = new ThreadLocal<>();

    private final Job job;
    private final Instant scheduled;
    private final Term.Run run;
    private boolean intercepted;
    private Outcome outcome = Outcome.FAILURE;

    ScheduledRun(Job job, Instant scheduled, Term.Run run) {
        this.job = job;
        this.scheduled = scheduled;
        this.run = run;
    }

    public static Optional<ScheduledRun> ofCurrentThread() {
        return Optional.ofNullable(CURRENT.get());
    }

    Job job() {
        return job;
    }

    public Instant scheduled() {
        return scheduled;
    }

    Outcome outcome() {
        return outcome;
    }

    /** Runs Spring's task, which calls the method through its proxy. Throws the method's failure, unless interrupted. */
    void execute(Runnable task) {
        long start = System.nanoTime();
        try {
            CURRENT.set(this);
            task.run();
            outcome = intercepted ? Outcome.SUCCESS : Outcome.SUBMITTED;
        } catch (RuntimeException | Error failure) {
            if (!run.isInterrupted()) {
                throw failure;
            }
            outcome = Outcome.INTERRUPTED;
            run.warnInterrupted(job, failure instanceof RunInterruptedException ? failure.getCause() : failure);
        } finally {
            CURRENT.remove();
            job.ran(outcome, System.nanoTime() - start);
        }
    }

    /** Calls the method. Throws if the run is interrupted, so that Spring's metrics do not count a success. */
    void intercept(Term.Task<Throwable> method) throws Throwable {
        intercepted = true;
        run.throwIfInterrupted(null);
        try {
            method.run();
        } catch (Exception failure) {
            run.throwIfInterrupted(failure);
            throw failure;
        }
        run.throwIfInterrupted(null);
    }
}
