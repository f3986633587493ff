package io.balsa.spring.internal.job;

import static io.balsa.spring.Instance.eventually;
import static io.balsa.spring.Instance.next;
import static io.balsa.spring.ManualClock.time;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Held;
import io.balsa.junit.BalsaCluster;
import io.balsa.junit.TestCluster;
import io.balsa.spring.Health;
import io.balsa.spring.Instance;
import io.balsa.spring.LeaderContext;
import io.balsa.spring.LeaderHealthCheck;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.LeadershipGainedEvent;
import io.balsa.spring.LeadershipLostEvent;
import io.balsa.spring.ManualClock;
import io.balsa.spring.Warnings;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.scheduling.annotation.Scheduled;

/** A job that cannot run moves to another instance, or is reported in the log, the metrics and the health. */
@BalsaCluster(nodes = 1)
@Timeout(180)
@Tag("slow")
class BlockedJobsIT {
    private final Warnings warnings = new Warnings();
    private TestCluster cluster;
    private String election;

    @EnableAutoConfiguration
    static class Actuator {}

    @BeforeEach
    void nameTheElection(TestCluster shared, TestInfo test) {
        cluster = shared;
        election = test.getTestMethod().orElseThrow().getName();
    }

    private Instance start(List<String> properties, Object... beans) {
        List<String> all = new ArrayList<>(List.of(
                "balsa.endpoints=" + String.join(",", cluster.urls()),
                "balsa.election.ttl=1h",
                "balsa.election.shutdown-grace-period=0",
                "balsa.jobs.warn-after=100ms",
                "balsa.health-check.interval=20ms",
                "spring.application.name=" + election));
        all.addAll(properties);
        return new Instance(all, beans);
    }

    private static void awaitGauge(Instance instance, String job, String reason, int value) {
        var gauge = instance.context
                .getBean(MeterRegistry.class)
                .get("balsa.job.blocked")
                .tags("name", job, "reason", reason)
                .gauge();
        eventually(() -> gauge.value() == value);
    }

    private void awaitReport(Instance instance, String job, String reason, String status) {
        awaitGauge(instance, job, reason, 1);
        assertThat(warnings.messages)
                .anyMatch(message -> message.contains("job '" + job + "'") && message.contains("(" + reason + ")"));
        Health health = Health.of(instance.context);
        assertThat(health.status()).isEqualTo(status);
        assertThat(health.details().get("jobs")).asString().contains(job + "=" + reason);
    }

    static class Tick {
        final BlockingQueue<Held> runs = new LinkedBlockingQueue<>();

        @Scheduled(cron = "${cron:* * * * * *}")
        @LeaderOnly(name = "tick")
        void run() {
            runs.add(LeaderContext.held());
        }
    }

    static class Hanging {
        final CompletableFuture<Held> started = new CompletableFuture<>();
        final CompletableFuture<Boolean> release = new CompletableFuture<>();

        @Scheduled(fixedDelay = 10)
        @LeaderOnly(name = "hanging", timeout = "${limit:}")
        void run() {
            started.complete(LeaderContext.held());
            release.join(); // Ignores interrupts.
        }
    }

    @Test
    void anInstanceLeadsOnlyWithAnActiveScheduleOrOnRequest() throws Exception {
        Tick job = new Tick();
        try (Instance web = start(List.of("cron=-"), Actuator.class, warnings, new Tick())) {
            awaitReport(web, "tick", "unscheduled", "UP");
            try (Instance worker = start(List.of(), job)) {
                next(job.runs);
                assertThat(web.elections().isLeader()).isFalse();

                web.elections().join(election);
                worker.context.getBeanFactory().destroyBean(job);
                web.nextEvent(LeadershipGainedEvent.class);
                eventually(() -> warnings.messages.stream().anyMatch(message -> message.contains("runs nowhere")));
            }
        }
    }

    @Test
    void aHungJobAndTheJobsThatItDelaysAreReported() {
        Hanging job = new Hanging();
        try (Instance instance =
                start(List.of("spring.task.scheduling.pool.size=1"), Actuator.class, warnings, job, new Tick())) {
            awaitReport(instance, "hanging", "overrun", "UP");
            awaitReport(instance, "tick", "no_thread", "UP");
            job.release.complete(true);
            awaitGauge(instance, "tick", "no_thread", 0);
        }
    }

    @Test
    void aRunBeyondItsLimitEndsTheLeadershipButKeepsTheLockUntilItReturns() throws Exception {
        Hanging job = new Hanging();
        try (Instance instance = start(List.of("limit=100ms"), Actuator.class, warnings, job)) {
            long fence = instance.nextEvent(LeadershipGainedEvent.class).fence();
            assertThat(instance.nextEvent(LeadershipLostEvent.class).reason()).contains("time limit of 100 ms");
            awaitReport(instance, "hanging", "timeout", "DOWN");
            assertThat(job.started.get().isAlive()).isFalse();
            assertThat(cluster.client().lock(election).holder().orElseThrow().fence())
                    .isEqualTo(fence);
            job.release.complete(true);
            assertThat(instance.nextEvent(LeadershipGainedEvent.class).fence()).isGreaterThan(fence);
        }
    }

    @Test
    void aRunThatNeverFinishesIsAbandoned() throws Exception {
        JobsIT.CatchingUp job = new JobsIT.CatchingUp();
        ManualClock clock = new ManualClock("02T12:00");
        cluster.client().put(JobStore.prefix(election) + "report", "since=" + time("01T12:00"));
        try (Instance instance =
                start(List.of("balsa.jobs.timeout=100ms"), Actuator.class, warnings, clock.scheduler(), job)) {
            awaitReport(instance, "report", "abandoned", "UP");
            assertThat(job.runs).hasSize(3).containsOnly(time("02T00:00"));
            assertThat(warnings.messages).anyMatch(message -> message.endsWith("attempt 3 of 3"));
            job.runs.clear();
            job.release.countDown();
            clock.set("03T00:00");
            assertThat(next(job.runs)).isEqualTo(time("03T00:00"));
        }
    }

    @Test
    void deletingTheRecordResumesAJobAfterTheClockWasAhead() throws Exception {
        JobsIT.Daily job = new JobsIT.Daily();
        ManualClock clock = new ManualClock("20T12:00");
        String key = JobStore.prefix(election) + "daily";
        try (Instance instance = start(List.of(), Actuator.class, warnings, clock.scheduler(), job)) {
            eventually(() -> cluster.client().get(key).isPresent());
            clock.set("01T12:00");
            awaitReport(instance, "daily", "clock", "DOWN");
            cluster.client().delete(key);
            awaitGauge(instance, "daily", "clock", 0);
            clock.set("02T00:00");
            assertThat(next(job.runs)).isEqualTo(time("02T00:00"));
        }
    }

    @Test
    void anOutageIsReportedByTheLeaderAndByANewCandidate() throws Exception {
        Tick job = new Tick();
        List<String> properties = List.of("balsa.deadline=1s");
        try (Instance leader = start(properties, Actuator.class, warnings, job)) {
            next(job.runs);
            cluster.kill("n1");
            try (Instance candidate = start(properties, Actuator.class, new Tick())) {
                awaitReport(leader, "tick", "record_failed", "DOWN");
                awaitGauge(candidate, "tick", "cannot_join", 1);
                assertThat(Health.of(candidate.context).details().get("error"))
                        .asString()
                        .contains(election, cluster.url("n1").replace("http://", ""));
                cluster.restart("n1");
                eventually(() -> Health.of(leader.context).status().equals("UP"));
                eventually(() -> Health.of(candidate.context).status().equals("UP"));
            }
        }
    }

    @Test
    void anInstanceLeadsOnlyWhileItsHealthCheckPasses() throws Exception {
        AtomicBoolean healthy = new AtomicBoolean();
        LeaderHealthCheck check = name -> name.equals(election) && healthy.get();
        try (Instance instance = start(List.of(), Actuator.class, check, new Tick())) {
            awaitGauge(instance, "tick", "unhealthy", 1);
            assertThat(Health.of(instance.context).details().get("elections"))
                    .asString()
                    .contains("ineligible");
            assertThat(instance.recorder.events).isEmpty();
            healthy.set(true);
            instance.nextEvent(LeadershipGainedEvent.class);
            healthy.set(false);
            assertThat(instance.nextEvent(LeadershipLostEvent.class).reason()).contains("health check");
            eventually(() -> cluster.client().lock(election).holder().isEmpty());
            healthy.set(true);
            instance.nextEvent(LeadershipGainedEvent.class);
        }
    }
}
