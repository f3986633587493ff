package io.balsa.spring.internal.job;

import io.balsa.spring.internal.election.Candidate;
import io.balsa.spring.internal.election.Term;
import io.balsa.spring.internal.job.JobRecord.Outcome;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;

/**
 * Starts the runs of one schedule, one at a time, from a dedicated thread.
 *
 * <p>A leader computes each scheduled time from the stored record, and claims it before the run starts. A follower only
 * counts skips, on a local schedule. A leader that is not allowed to record runs also uses the local schedule.
 */
final class JobTimer {
    private static final Log LOG = LogFactory.getLog("io.balsa.spring.JobTimer");
    /** The longest wait, after which the timer retries a failed request or notices a change of the wall clock. */
    private static final Duration POLL = Duration.ofSeconds(1);

    private static final Blockage NO_THREAD = new Blockage(
            Blockage.Reason.NO_THREAD,
            "a due run is waiting for a scheduler thread. Look for a task that hangs, or raise"
                    + " spring.task.scheduling.pool.size.");
    private static final Blockage OVERRUN = new Blockage(
            Blockage.Reason.OVERRUN,
            "a run has not ended, and the next one is overdue. To limit its time, set @LeaderOnly(timeout = ...).");

    /** A step of a run that blocks the job if it takes much longer than {@code expected}. */
    private record Phase(Blockage blockage, long startNanos, Duration expected) {
        boolean isLateBy(Duration time) {
            return Duration.ofNanos(System.nanoTime() - startNanos).compareTo(expected.plus(time)) > 0;
        }
    }

    private final JobRegistry registry;
    private final Job job;
    private final int number;
    private final Schedule schedule;
    private final @Nullable ZoneId cronZone;
    private final Runnable task;
    private final Handle handle = new Handle();
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile Duration delay = Duration.ZERO;
    private volatile @Nullable Phase phase;
    private volatile @Nullable Loop loop;

    JobTimer(JobRegistry registry, Job job, Schedule schedule, @Nullable ZoneId cronZone, Runnable task) {
        this.registry = registry;
        this.job = job;
        this.number = job.addSchedule();
        this.schedule = schedule;
        this.cronZone = cronZone;
        this.task = task;
        var _ = handle.whenComplete((result, cancelled) -> {
            job.removeSchedule(number);
            wakeUps.release();
        });
    }

    Job job() {
        return job;
    }

    /** Returns why this schedule's runs do not start, if they do not. Thread-safe. */
    Optional<Blockage> blockage() {
        return Optional.ofNullable(phase)
                .filter(current -> current.isLateBy(registry.properties().warnAfter()))
                .map(Phase::blockage)
                .or(() -> leadersStore().flatMap(JobStore::blockage));
    }

    private Optional<JobStore> leadersStore() {
        Loop current = loop;
        return current != null && registry.elections().isLeader(job.election())
                ? Optional.of(current.store)
                : Optional.empty();
    }

    /** Returns the future through which Spring cancels the schedule and reports its next time, to within a second. */
    ScheduledFuture<?> future() {
        return handle;
    }

    void start(TaskScheduler scheduler) {
        loop = new Loop(scheduler, startScheduler(scheduler));
        Thread thread = new Thread(loop, "balsa-job-" + job.name());
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Runs an empty task, and returns the clock that the scheduler gives to triggers. This checks the qualifier, and
     * starts the scheduler's thread, which is all that keeps the JVM of some applications alive.
     */
    private Clock startScheduler(TaskScheduler scheduler) {
        CompletableFuture<Clock> clock = new CompletableFuture<>();
        var _ = scheduler.schedule(
                new Handoff(task, () -> {}), context -> clock.complete(context.getClock()) ? Instant.EPOCH : null);
        return clock.getNow(Clock.system(ZoneId.systemDefault()));
    }

    /** The timer's state. A run accesses it from the scheduler's thread, while the timer's thread waits. */
    private final class Loop implements Runnable {
        private final TaskScheduler scheduler;
        private final Clock clock;
        private final JobStore store;
        private Instant start;
        private JobRecord local;
        private @Nullable Term term;
        private Instant leaderSince;

        Loop(TaskScheduler scheduler, Clock clock) {
            this.scheduler = scheduler;
            this.clock = clock;
            this.start = clock.instant();
            this.store = new JobStore(registry, job, number, clock);
            this.local = JobRecord.empty(start);
            this.leaderSince = start;
        }

        @Override
        public void run() {
            Runnable wakeUp = wakeUps::release;
            Semaphore permit = job.recordPermit(number);
            permit.acquireUninterruptibly();
            try {
                registry.elections().addTermListener(wakeUp);
                runUntilCancelled();
            } finally {
                permit.release();
                registry.remove(JobTimer.this);
                registry.elections().removeTermListener(wakeUp);
            }
        }

        private void runUntilCancelled() {
            while (!handle.isDone()) {
                try {
                    step();
                } catch (Throwable failure) {
                    report(failure);
                    Candidate.pauseForMemory();
                }
            }
        }

        private void report(Throwable failure) {
            try {
                LOG.error("The " + job + " failed", failure);
            } catch (Throwable again) {
                // Memory is short, and the timer must survive that.
            }
        }

        private void step() {
            wakeUps.drainPermits();
            forgetFutureTimes();
            Term current = registry.elections().term(job.election()).orElse(null);
            if (current != null && current != term) {
                leaderSince = Schedule.later(start, clock.instant().minus(current.age()));
                store.beginTerm();
            }
            term = current;
            if (current == null) {
                followLocalSchedule();
            } else if (store.synchronize(current.held(), this::takeOver)) {
                followRecord(current);
            } else {
                pause(POLL);
            }
        }

        /** Corrects the times that were read from the clock while it was ahead. */
        private void forgetFutureTimes() {
            Instant now = clock.instant();
            start = start.isAfter(now) ? now : start;
            leaderSince = leaderSince.isAfter(now) ? now : leaderSince;
            if (store.isAhead(local)) {
                local = JobRecord.empty(now);
            }
        }

        private Schedule.Times times(Instant responsibleSince) {
            return new Schedule.Times(
                    start, responsibleSince, clock.instant(), cronZone != null ? cronZone : clock.getZone());
        }

        /** Adapts a record to this schedule, and abandons its run if that has used all attempts. */
        private JobRecord takeOver(JobRecord last) {
            boolean isExhausted = job.catchUp()
                    && last.started() != null
                    && last.outcome() == null
                    && last.attempt() >= registry.properties().maxAttempts();
            return schedule.takeOver(isExhausted ? last.abandon() : last, times(leaderSince));
        }

        private void followRecord(Term current) {
            Schedule.Times times = times(leaderSince);
            JobRecord last = store.record();
            Instant due = awaitDue(job.catchUp() ? schedule.nextWithCatchUp(last, times) : schedule.next(last, times));
            if (due != null) {
                dispatch(current, due);
                if (store.isFailing()) {
                    pause(POLL);
                }
            }
        }

        private void followLocalSchedule() {
            if (registry.elections().isCandidate(job.election())) {
                store.observe();
            }
            Instant due = awaitDue(schedule.next(local, times(start)));
            if (due != null) {
                job.skips(Job.Skip.NOT_LEADER).increment();
                advanceLocalSchedule(due);
            }
        }

        private void advanceLocalSchedule(Instant due) {
            Instant now = clock.instant();
            local = JobRecord.empty(start).start(due, now).finish(Outcome.SUCCESS, now, null);
        }

        /** Returns {@code time} if it has passed. Otherwise, waits briefly and returns null. */
        private @Nullable Instant awaitDue(@Nullable Instant time) {
            Duration left = time == null ? POLL : Duration.between(clock.instant(), time);
            delay = time == null ? Duration.ZERO : left;
            if (left.compareTo(Duration.ZERO) <= 0) {
                return time;
            }
            pause(left.compareTo(POLL) < 0 ? left : POLL);
            return null;
        }

        private void pause(Duration time) {
            try {
                var _ = wakeUps.tryAcquire(time.toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException ignored) {
                // A method that ran on this thread has left the interrupt flag set.
            }
        }

        private void dispatch(Term current, Instant due) {
            Term.Run run = current.tryReserve(job).orElse(null);
            if (run == null) {
                pause(POLL);
                return;
            }
            try {
                phase = new Phase(NO_THREAD, System.nanoTime(), Duration.ZERO);
                new Handoff(task, () -> run.execute(() -> claimAndRun(current, run, due)))
                        .execute(scheduler, current::isDraining, () -> !current.isActive() || handle.isDone());
            } finally {
                phase = null;
                current.leave(run);
            }
        }

        private void claimAndRun(Term current, Term.Run run, Instant due) {
            phase = null;
            if (run.isInterrupted() || handle.isDone()) {
                return;
            }
            if (!store.claim(due, current.held())) {
                job.skips(Job.Skip.CLAIM_FAILED).increment();
                return;
            }
            if (store.record().attempt() > 1) {
                LOG.warn("Repeating the unfinished run of the " + job + " for " + due + ": attempt "
                        + store.record().attempt() + " of "
                        + registry.properties().maxAttempts());
            }
            ScheduledRun scheduled = new ScheduledRun(job, due, run);
            try {
                phase = running(due);
                scheduled.execute(task);
            } finally {
                phase = null;
                record(scheduled.outcome(), current);
                advanceLocalSchedule(due);
            }
        }

        /** Expects a run to end before the next one is due, unless the job has a time limit. */
        private @Nullable Phase running(Instant due) {
            Schedule.Times times = times(clock.instant());
            Instant next = schedule.next(JobRecord.empty(start).start(due, times.now()), times);
            return next == null || !job.timeout().isZero()
                    ? null
                    : new Phase(OVERRUN, System.nanoTime(), Duration.between(times.now(), next));
        }

        /** Records the outcome within the run, so that a stopping leader resigns only afterwards. */
        private void record(Outcome outcome, Term current) {
            boolean interrupted = Thread.interrupted();
            try {
                store.finish(outcome, current.held());
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    private final class Handle extends CompletableFuture<Object> implements ScheduledFuture<Object> {
        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(delay);
        }

        @Override
        public int compareTo(Delayed other) {
            return other == this
                    ? 0
                    : Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
