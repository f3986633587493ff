package io.balsa.spring.internal.job;

import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.Tenure;
import io.balsa.spring.internal.election.Candidacies;
import io.balsa.spring.internal.election.Candidate;
import io.balsa.spring.internal.job.Blockage.Reason;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * Enforces time limits and reports blocked jobs. It has a dedicated thread, which starts with the first job, because
 * the scheduler's threads and the timers may be the ones that hang.
 */
public final class JobMonitor implements AutoCloseable {
    private static final Log LOG = LogFactory.getLog("io.balsa.spring.JobMonitor");
    private static final long POLL_MILLIS = 500;
    private static final long POLLS_PER_WARNING = Duration.ofMinutes(10).toMillis() / POLL_MILLIS;

    /** The number of polls for which a blockage has lasted, in the same role. */
    private record Streak(Reason reason, boolean leads, long polls) {}

    private final BackgroundLog background = new BackgroundLog();
    private final JobRegistry registry;
    private final Candidacies elections;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Map<Job, Streak> streaks = new HashMap<>();

    public JobMonitor(JobRegistry registry) {
        this.registry = registry;
        this.elections = registry.elections();
        registry.subscribe(job -> start());
    }

    private void start() {
        if (started.compareAndSet(false, true)) {
            Thread thread = new Thread(this::run, "balsa-job-monitor");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void run() {
        while (closed.getCount() > 0) {
            try {
                for (Job job : registry.jobs()) {
                    job.overdueExecution().ifPresent(execution -> stepDown(job, execution));
                    // A refresh removes schedules until it has recreated their beans.
                    if (!elections.isRefreshingWithin(registry.properties().warnAfter())) {
                        report(job, elections.isActive() ? blockage(job).orElse(null) : null);
                    }
                }
                var _ = closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (Throwable failure) {
                log(failure);
                Candidate.pauseForMemory();
            }
        }
    }

    private void log(Throwable failure) {
        try {
            background.write(() -> LOG.error("Cannot monitor the jobs", failure));
        } catch (Throwable again) {
            // Memory is short, and the monitor must survive that.
        }
    }

    private void stepDown(Job job, Job.Execution execution) {
        if (execution.term().isActive()) {
            String reason = "the " + job + " exceeded its time limit of "
                    + job.timeout().toMillis() + " ms";
            Throwable location =
                    new TimeoutException("in thread " + execution.thread().getName());
            location.setStackTrace(execution.thread().getStackTrace());
            if (execution.term().held() instanceof Tenure tenure) {
                tenure.explain(Tenure.Cause.TIME_LIMIT, reason);
            }
            elections.candidate(job.election()).ifPresent(candidate -> candidate.stepDown(reason));
            background.write(() -> LOG.warn("Stepping down, because " + reason, location));
        }
    }

    private Optional<Blockage> blockage(Job job) {
        if (job.overdueExecution().isPresent()) {
            return Optional.of(new Blockage(
                    Reason.TIMEOUT,
                    "a run has exceeded its time limit and ignores the interrupt. Restart this instance."));
        }
        List<JobTimer> timers = registry.timers(job);
        if (timers.isEmpty()) {
            return Optional.of(unscheduled(job));
        }
        return timers.stream()
                .flatMap(timer -> timer.blockage().stream())
                .findFirst()
                .or(() -> elections.candidate(job.election()).flatMap(JobMonitor::exclusion));
    }

    private Blockage unscheduled(Job job) {
        String consequence = elections.wantsToLead(job.election())
                ? "It runs nowhere while this instance leads. If other instances should run it, give it a separate"
                        + " election, or set balsa.election.enabled=false here."
                : "This instance is not a candidate until a job of the election is scheduled.";
        return new Blockage(Reason.UNSCHEDULED, "its schedule is disabled, or its bean was destroyed. " + consequence);
    }

    private static Optional<Blockage> exclusion(Candidate candidate) {
        return candidate
                .checkFailure()
                .map(failure -> new Blockage(Reason.UNHEALTHY, failure))
                .or(() -> candidate.lastError().map(error -> new Blockage(Reason.CANNOT_JOIN, error.toString())));
    }

    /** Reports a blockage from its second poll on, which ignores brief ones such as the refresh of a bean. */
    private void report(Job job, @Nullable Blockage blockage) {
        Streak last = streaks.remove(job);
        if (blockage == null) {
            job.setBlockage(null);
            return;
        }
        Reason reason = blockage.reason();
        boolean leads = elections.isLeader(job.election());
        long polls = last != null && last.reason() == reason && last.leads() == leads ? last.polls() + 1 : 0;
        streaks.put(job, new Streak(reason, leads, polls));
        boolean warns = reason == Reason.UNSCHEDULED ? polls == 1 : polls % POLLS_PER_WARNING == 1;
        if (warns && !reason.isLoggedByClient()) {
            background.write(() -> LOG.warn(
                    "The " + job + " is blocked on this instance (" + reason.label() + "): " + blockage.explanation()));
        }
        if (polls > 0) {
            job.setBlockage(blockage);
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
