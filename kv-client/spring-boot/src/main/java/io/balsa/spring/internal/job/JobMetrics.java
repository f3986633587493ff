package io.balsa.spring.internal.job;

import io.balsa.spring.internal.job.JobRecord.Outcome;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** The meters of elections and jobs. No tag is named {@code job}, because Prometheus uses that label itself. */
public final class JobMetrics implements MeterBinder {
    private final JobRegistry jobs;

    public JobMetrics(JobRegistry jobs) {
        this.jobs = jobs;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        jobs.elections().subscribe(election -> bindElection(registry, election));
        jobs.subscribe(job -> bindJob(registry, job));
    }

    private void bindElection(MeterRegistry registry, String election) {
        Gauge.builder("balsa.election.leader", jobs.elections(), elections -> elections.isLeader(election) ? 1 : 0)
                .description("Whether this instance leads the election")
                .tag("election", election)
                .register(registry);
    }

    private static void bindJob(MeterRegistry registry, Job job) {
        Tags tags = Tags.of("election", job.election(), "name", job.name());
        for (Outcome outcome : List.of(Outcome.SUCCESS, Outcome.FAILURE, Outcome.INTERRUPTED)) {
            FunctionTimer.builder(
                            "balsa.job.runs",
                            job.runs(outcome),
                            runs -> runs.count().sum(),
                            runs -> runs.nanos().doubleValue(),
                            TimeUnit.NANOSECONDS)
                    .description("Runs that have ended on this instance")
                    .tags(tags.and("outcome", outcome.label()))
                    .register(registry);
        }
        for (Job.Skip reason : Job.Skip.values()) {
            FunctionCounter.builder("balsa.job.skips", job.skips(reason), LongAdder::doubleValue)
                    .description("Due runs that this instance did not start")
                    .tags(tags.and("reason", reason.label()))
                    .register(registry);
        }
        for (Blockage.Reason reason : Blockage.Reason.values()) {
            Gauge.builder("balsa.job.blocked", job, measured -> isBlocked(measured, reason) ? 1 : 0)
                    .description("Whether the job cannot run on this instance")
                    .tags(tags.and("reason", reason.label()))
                    .register(registry);
        }
        Gauge.builder("balsa.job.last.success.age", job, JobMetrics::ageSeconds)
                .description("Time since the last successful run on any instance")
                .baseUnit("seconds")
                .tags(tags)
                .register(registry);
    }

    private static double ageSeconds(Job job) {
        return job.successAge().map(age -> age.toMillis() / 1000.0).orElse(Double.NaN);
    }

    private static boolean isBlocked(Job job, Blockage.Reason reason) {
        return job.blockage().filter(blockage -> blockage.reason() == reason).isPresent();
    }
}
