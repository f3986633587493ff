package io.balsa.spring.internal.job;

import static io.balsa.spring.Instance.eventually;
import static io.balsa.spring.Instance.next;
import static io.balsa.spring.ManualClock.time;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.junit.BalsaCluster;
import io.balsa.junit.TestCluster;
import io.balsa.spring.Health;
import io.balsa.spring.Instance;
import io.balsa.spring.LeaderContext;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.LeadershipGainedEvent;
import io.balsa.spring.LeadershipLostEvent;
import io.balsa.spring.ManualClock;
import io.balsa.spring.Warnings;
import io.balsa.spring.internal.election.Candidacies;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfiguration;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** How scheduled runs are claimed, caught up, interrupted and measured. */
@BalsaCluster(nodes = 1)
@Timeout(180)
class JobsIT {
    private static final List<String> NO_GRACE = List.of("balsa.election.shutdown-grace-period=0");

    private TestCluster cluster;
    private String election;

    @BeforeEach
    void nameTheElection(TestCluster shared, TestInfo test) {
        cluster = shared;
        election = test.getTestMethod().orElseThrow().getName();
    }

    private Instance start(List<String> properties, Object... beans) {
        List<String> all = new ArrayList<>(List.of(
                "balsa.endpoints=" + String.join(",", cluster.urls()),
                "balsa.election.ttl=1h",
                "spring.application.name=" + election));
        all.addAll(properties);
        return new Instance(all, beans);
    }

    private String record(String job) {
        return cluster.client()
                .get("balsa/jobs/" + election + "/" + job)
                .map(KeyValue::valueText)
                .orElse("");
    }

    private static ScheduledTask task(Instance instance, String method) {
        return instance.context.getBean(ScheduledTaskHolder.class).getScheduledTasks().stream()
                .filter(task -> task.toString().endsWith("." + method))
                .findFirst()
                .orElseThrow();
    }

    /** Waits until Spring reports that the method is due in so many minutes. */
    private static void awaitDueIn(Instance instance, String method, long minutes) {
        eventually(() -> {
            Instant now = Instant.now();
            Instant next = task(instance, method).nextExecution();
            return next != null && Duration.between(now, next).plusSeconds(30).toMinutes() == minutes;
        });
    }

    static class Daily {
        final BlockingQueue<Instant> runs = new LinkedBlockingQueue<>();

        @Scheduled(cron = "0 0 0 * * *")
        @LeaderOnly(name = "daily")
        void daily() {
            runs.add(LeaderContext.scheduledTime());
        }
    }

    @Test
    void aSuccessorWhoseClockLagsDoesNotRepeatARun() throws Exception {
        ManualClock ahead = new ManualClock("01T23:59");
        ManualClock behind = new ManualClock("01T23:59");
        Daily job = new Daily();
        try (Instance first = start(List.of("balsa.election.value=first"), ahead.scheduler(), job)) {
            eventually(() -> record("daily").contains("since="));
            try (Instance second = start(List.of(), behind.scheduler(), job)) {
                awaitDueIn(second, "daily", 1);
                ahead.set("02T00:00");
                assertThat(next(job.runs)).isEqualTo(time("02T00:00"));
                first.context.close();
                assertThat(record("daily"))
                        .contains("scheduled=2027-01-02T00:00:00Z\n", "outcome=success\n", "instance=first\n");

                awaitDueIn(second, "daily", 24 * 60 + 1);
                behind.set("03T00:00");
                assertThat(next(job.runs)).isEqualTo(time("03T00:00"));
            }
        }
    }

    static class CatchingUp {
        final BlockingQueue<Instant> runs = new LinkedBlockingQueue<>();
        final CountDownLatch release = new CountDownLatch(1);

        @Scheduled(cron = "0 0 0 * * *")
        @LeaderOnly(name = "report", catchUp = true)
        void report() throws InterruptedException {
            runs.add(LeaderContext.scheduledTime());
            release.await();
        }
    }

    @Test
    void catchUpRepeatsTheLatestMissedRunUntilItFinishes() throws Exception {
        CatchingUp job = new CatchingUp();
        Daily plain = new Daily();
        try (Instance instance = start(List.of(), new ManualClock("01T12:00").scheduler(), job, plain)) {
            instance.nextEvent(LeadershipGainedEvent.class);
            eventually(() -> !record("report").isEmpty() && !record("daily").isEmpty());
        }
        try (Instance instance = start(NO_GRACE, new ManualClock("04T12:00").scheduler(), job, plain)) {
            assertThat(next(job.runs)).isEqualTo(time("04T00:00"));
            assertThat(record("report")).contains("scheduled=2027-01-04").doesNotContain("outcome");
            awaitDueIn(instance, "daily", 12 * 60);
        }
        assertThat(record("report")).contains("outcome=interrupted");
        job.release.countDown();
        try (Instance instance = start(List.of(), new ManualClock("04T13:00").scheduler(), job)) {
            assertThat(next(job.runs)).isEqualTo(time("04T00:00"));
            awaitDueIn(instance, "report", 11 * 60);
        }
        assertThat(job.runs).isEmpty();
        assertThat(plain.runs).isEmpty();
    }

    static class Movable {
        final BlockingQueue<Instant> runs = new LinkedBlockingQueue<>();

        @Scheduled(cron = "0 0 3 * * *", zone = "${zone}")
        @LeaderOnly(name = "report", catchUp = true)
        void report() {
            runs.add(LeaderContext.scheduledTime());
        }
    }

    @Test
    void aChangedScheduleCatchesUpOnlyTimesAfterItsDeployment() throws Exception {
        Movable job = new Movable();
        cluster.client().put("balsa/jobs/" + election + "/report", "since=" + time("01T00:00"));
        try (Instance instance = start(List.of("zone=UTC"), new ManualClock("01T11:00").scheduler(), job)) {
            instance.nextEvent(LeadershipGainedEvent.class);
            assertThat(next(job.runs)).isEqualTo(time("01T03:00"));
        }
        ManualClock clock = new ManualClock("01T12:00");
        try (Instance instance = start(List.of("zone=GMT-01:00"), clock.scheduler(), job)) {
            eventually(() -> record("report").contains("cron=0 0 3 * * * -01:00\nsince=" + time("01T12:00")));
            awaitDueIn(instance, "report", 16 * 60);
            clock.set("02T12:00");
            assertThat(next(job.runs)).isEqualTo(time("02T04:00"));
        }
    }

    @Test
    void aRecreatedBeanContinuesItsPredecessorsRecordWithoutOverlap() throws Exception {
        CatchingUp old = new CatchingUp();
        CatchingUp fresh = new CatchingUp();
        fresh.release.countDown();
        ManualClock clock = new ManualClock("02T12:00");
        ThreadPoolTaskScheduler scheduler = clock.scheduler();
        scheduler.setPoolSize(2);
        cluster.client().put("balsa/jobs/" + election + "/report", "since=" + time("01T12:00"));
        try (Instance instance = start(List.of(), scheduler)) {
            ConfigurableListableBeanFactory beans = instance.context.getBeanFactory();
            beans.initializeBean(old, "report");
            assertThat(next(old.runs)).isEqualTo(time("02T00:00"));
            beans.destroyBean(old);
            beans.initializeBean(fresh, "report");
            assertThat(instance.context.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                    .hasSize(1);
            eventually(() -> instance.context
                    .getBean(JobRegistry.class)
                    .jobs()
                    .get(0)
                    .recordPermit(1)
                    .hasQueuedThreads());

            old.release.countDown();
            clock.set("03T00:00");
            assertThat(next(fresh.runs)).isEqualTo(time("03T00:00"));
        }
        assertThat(old.runs).isEmpty();
        assertThat(record("report#2")).isEmpty();
    }

    static class Intervals {
        final BlockingQueue<Instant> delayRuns = new LinkedBlockingQueue<>();
        final BlockingQueue<Instant> rateRuns = new LinkedBlockingQueue<>();
        final BlockingQueue<Instant> startupRuns = new LinkedBlockingQueue<>();

        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.HOURS)
        @LeaderOnly
        void delay() {
            delayRuns.add(LeaderContext.scheduledTime());
        }

        @Scheduled(fixedRateString = "1h")
        @LeaderOnly
        void rate() {
            rateRuns.add(LeaderContext.scheduledTime());
        }

        @Scheduled(initialDelay = 0)
        @LeaderOnly
        void startup() {
            startupRuns.add(LeaderContext.scheduledTime());
        }
    }

    @Test
    void intervalsRunAtStartupAndSurviveARestart() throws Exception {
        Intervals job = new Intervals();
        try (Instance instance = start(List.of(), new ManualClock("01T12:00").scheduler(), job)) {
            assertThat(List.of(next(job.delayRuns), next(job.rateRuns), next(job.startupRuns)))
                    .containsOnly(time("01T12:00"));
            awaitDueIn(instance, "delay", 60);
        }
        ManualClock clock = new ManualClock("01T12:40");
        try (Instance instance = start(List.of(), clock.scheduler(), job)) {
            assertThat(next(job.startupRuns)).isEqualTo(time("01T12:40"));
            awaitDueIn(instance, "delay", 20);
            awaitDueIn(instance, "rate", 20);
            clock.set("01T13:00");
            assertThat(List.of(next(job.delayRuns), next(job.rateRuns))).containsOnly(time("01T13:00"));
        }
        assertThat(job.startupRuns).isEmpty();
    }

    static class TwoSchedules {
        final BlockingQueue<String> threads = new LinkedBlockingQueue<>();

        @Scheduled(fixedDelay = 3_600_000)
        @Scheduled(fixedDelay = 7_200_000, scheduler = "special")
        @LeaderOnly(name = "both")
        void run() {
            threads.add(Thread.currentThread().getName());
        }
    }

    static class Schedulers {
        @Bean
        ThreadPoolTaskScheduler taskScheduler() {
            return new ThreadPoolTaskScheduler();
        }

        @Bean
        ThreadPoolTaskScheduler special() {
            return new ThreadPoolTaskScheduler();
        }
    }

    @Test
    void eachScheduleHasItsOwnRecordAndSchedulerAndDirectCallsAreNotClaimed() throws Exception {
        TwoSchedules job = new TwoSchedules();
        cluster.client().put("balsa/jobs/" + election + "/both", "malformed");
        try (Instance instance = start(List.of(), Schedulers.class, job)) {
            assertThat(List.of(next(job.threads), next(job.threads))).containsOnly("taskScheduler-1", "special-1");
            eventually(
                    () -> record("both").contains("outcome") && record("both#2").contains("outcome"));
            String before = record("both");
            instance.context.getBean(TwoSchedules.class).run();
            assertThat(job.threads).containsExactly(Thread.currentThread().getName());
            assertThat(record("both")).isEqualTo(before);
        }
    }

    @Test
    void aRunDoesNotStartUnlessItsClaimSucceeds() throws Exception {
        ManualClock clock = new ManualClock("01T23:59");
        Daily job = new Daily();
        try (Instance instance = start(List.of(), clock.scheduler(), job)) {
            long fence = instance.nextEvent(LeadershipGainedEvent.class).fence();
            eventually(() -> !record("daily").isEmpty());
            // A successor keeps the instance from being elected again, which would rightly claim the missed run.
            CompletableFuture<Held> successor = cluster.client().lock(election).acquireAsync(Duration.ofMinutes(1));
            eventually(() -> !cluster.client()
                    .lock(election)
                    .info()
                    .orElseThrow()
                    .queue()
                    .isEmpty());
            var _ = cluster.client().endLease(fence); // The leader notices this only at its next renewal.
            clock.set("02T00:00");
            Job counters = instance.context
                    .getBean(LeaderOnlyPostProcessor.class)
                    .job(job, Daily.class.getDeclaredMethod("daily"))
                    .orElseThrow();
            eventually(() -> counters.skips(Job.Skip.CLAIM_FAILED).sum() > 0 || !job.runs.isEmpty());
            assertThat(job.runs).isEmpty();
            assertThat(record("daily")).doesNotContain("scheduled");
            instance.beginClose().get();
            successor.get().close();
        }
    }

    @Test
    void aStoppingLeaderRunsOtherJobsWhileALongOneOccupiesItsScheduler() throws Exception {
        Jobs.Uninterruptible slow = new Jobs.Uninterruptible();
        Jobs.Quick quick = new Jobs.Quick();
        List<String> properties =
                List.of("spring.task.scheduling.pool.size=1", "balsa.election.shutdown-grace-period=1h");
        try (Instance instance = start(properties, slow, quick)) {
            next(slow.runs);
            CompletableFuture<Void> closed = instance.beginClose();
            quick.runs.clear();
            for (int i = 0; i < 5; i++) {
                assertThat(next(quick.runs).isAlive()).isTrue();
            }
            assertThat(closed).isNotDone();
            slow.release.countDown();
            closed.get();
            assertThat(slow.interrupts).hasValue(0);
            assertThat(cluster.client().lock(election).holder()).isEmpty();
        } finally {
            slow.release.countDown();
        }
    }

    @SuppressWarnings("serial")
    static class RecordingManager extends AbstractPlatformTransactionManager {
        final BlockingQueue<String> ends = new LinkedBlockingQueue<>();

        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            ends.add("commit " + status.getTransactionName().replaceAll(".*\\.", ""));
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {
            ends.add("rollback " + status.getTransactionName().replaceAll(".*\\.", ""));
        }
    }

    @EnableTransactionManagement(proxyTargetClass = true)
    static class Transactions {}

    static class Accounts {
        @Transactional
        public void transfer(CountDownLatch started) throws InterruptedException {
            started.countDown();
            new CountDownLatch(1).await();
        }

        @Transactional
        public void saveProgress() {}
    }

    static class Transfers {
        final CountDownLatch started = new CountDownLatch(3);

        @Autowired
        Accounts accounts = new Accounts();

        @Scheduled(fixedDelay = 10)
        @LeaderOnly(name = "throwing")
        @Transactional
        public void throwing() throws InterruptedException {
            started.countDown();
            new CountDownLatch(1).await();
        }

        @Scheduled(fixedDelay = 10)
        @LeaderOnly(name = "returning")
        @Transactional
        public void returning() {
            started.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        }

        @Scheduled(fixedDelay = 10)
        @LeaderOnly(name = "delegating")
        public void delegating() throws InterruptedException {
            try {
                accounts.transfer(started);
            } finally {
                accounts.saveProgress();
            }
        }
    }

    @Test
    void interruptedTransactionsRollBackWithAWarning() throws Exception {
        RecordingManager manager = new RecordingManager();
        Transfers job = new Transfers();
        Warnings warnings = new Warnings();
        try (Instance instance = start(NO_GRACE, Transactions.class, manager, Accounts.class, job, warnings)) {
            job.started.await();
            instance.context.close();
        }
        assertThat(manager.ends)
                .containsExactlyInAnyOrder(
                        "rollback throwing", "rollback returning", "rollback transfer", "commit saveProgress");
        for (String name : List.of("throwing", "returning", "delegating")) {
            assertThat(record(name)).contains("outcome=interrupted");
            assertThat(warnings.messages)
                    .anyMatch(message -> message.contains("job '" + name) && message.contains("was interrupted"));
        }
    }

    static class ClosesOnLoss {
        final CompletableFuture<ConfigurableApplicationContext> context = new CompletableFuture<>();
        final CountDownLatch closed = new CountDownLatch(1);

        @EventListener
        void on(LeadershipLostEvent lost) {
            context.join().close();
            closed.countDown();
        }
    }

    @Test
    void aListenerCanCloseTheContext() throws Exception {
        ClosesOnLoss listener = new ClosesOnLoss();
        List<String> properties = List.of("spring.lifecycle.timeout-per-shutdown-phase=1h");
        Instance instance = start(properties, listener, new Jobs.Quick());
        listener.context.complete(instance.context);
        instance.nextEvent(LeadershipGainedEvent.class).held().close();
        assertThat(listener.closed.await(1, TimeUnit.MINUTES)).isTrue();
    }

    static class SelfInjected {
        static final AtomicInteger RUNS = new AtomicInteger();

        @Autowired
        SelfInjected self = this;

        @Scheduled(fixedDelay = 10)
        @LeaderOnly
        void run() {
            RUNS.incrementAndGet();
        }

        void callSelf() {
            self.run();
        }
    }

    @Test
    void selfInjectionDoesNotBypassTheCheck() {
        Jobs.Quick witness = new Jobs.Quick();
        List<String> properties = List.of("spring.main.allow-circular-references=true", "balsa.election.enabled=false");
        try (Instance instance = start(properties, SelfInjected.class, witness)) {
            instance.context.getBean(SelfInjected.class).callSelf();
            witness.awaitTicks();
            assertThat(SelfInjected.RUNS).hasValue(0);
        }
    }

    static class WarmUp implements ApplicationRunner {
        private final Candidacies elections;
        boolean wasCandidate = true;

        WarmUp(Candidacies elections) {
            this.elections = elections;
        }

        @Override
        public void run(ApplicationArguments arguments) {
            wasCandidate = !elections.candidates().isEmpty();
        }
    }

    @Test
    void candidacyCanWaitUntilTheApplicationIsReady() throws Exception {
        Jobs.Quick job = new Jobs.Quick();
        try (Instance instance = start(List.of("balsa.election.await-readiness=true"), WarmUp.class, job)) {
            assertThat(instance.context.getBean(WarmUp.class).wasCandidate).isFalse();
            assertThat(next(job.runs).name()).isEqualTo(election);
        }
    }

    @EnableAutoConfiguration
    static class Actuator {}

    static class Measured {
        @Scheduled(fixedDelay = 20)
        @LeaderOnly(name = "good")
        void good() {}

        @Scheduled(fixedDelay = 3_600_000)
        @LeaderOnly(name = "bad")
        void bad() {
            throw new IllegalStateException("a failing job");
        }
    }

    private static double runs(MeterRegistry meters, String job, String outcome) {
        return meters.get("balsa.job.runs")
                .tags("name", job, "outcome", outcome)
                .functionTimer()
                .count();
    }

    private static double age(MeterRegistry meters, String job) {
        return meters.get("balsa.job.last.success.age").tag("name", job).gauge().value();
    }

    private static long springSuccesses(MeterRegistry meters) {
        return meters.find("tasks.scheduled.execution").tag("outcome", "SUCCESS").timers().stream()
                .mapToLong(Timer::count)
                .sum();
    }

    @Test
    void metersDistinguishRunsFromSkips() {
        Instant yesterday = Instant.now().minus(Duration.ofDays(1));
        cluster.client()
                .put("balsa/jobs/" + election + "/bad", "since=2020-01-01T00:00:00Z\nlast-success=" + yesterday);
        try (Instance leader = start(List.of(), Actuator.class, Measured.class)) {
            MeterRegistry leading = leader.context.getBean(MeterRegistry.class);
            eventually(() -> runs(leading, "good", "success") > 1 && runs(leading, "bad", "failure") == 1);
            assertThat(springSuccesses(leading)).isPositive();
            assertThat(runs(leading, "bad", "success")).isZero();
            assertThat(age(leading, "good")).isLessThan(3_600);
            assertThat(age(leading, "bad")).isBetween(86_400.0, 90_000.0);
            assertThat(leading.get("balsa.election.leader").gauge().value()).isOne();

            try (Instance follower = start(List.of(), Actuator.class, Measured.class)) {
                MeterRegistry following = follower.context.getBean(MeterRegistry.class);
                var skips = following.get("balsa.job.skips").tags("name", "good", "reason", "not_leader");
                eventually(() -> skips.functionCounter().count() > 2 && age(following, "bad") >= 86_400);
                assertThat(runs(following, "good", "success")).isZero();
                assertThat(springSuccesses(following)).isZero();
                assertThat(following.get("balsa.election.leader").gauge().value())
                        .isZero();
            }
        }
    }

    @Test
    @Tag("slow")
    void jobIsBlockedUntilItsUserMayRecordIt() throws Exception {
        String secret = cluster.client().access().enable().orElseThrow().secret();
        try (BalsaClient operator =
                BalsaClient.builder().endpoints(cluster.urls()).token(secret).build()) {
            try {
                assertBlocked(operator, "read", Right.LOCK);
                assertBlocked(operator, "write", Right.LOCK, Right.READ);
            } finally {
                operator.access().disable();
            }
        }
    }

    private void assertBlocked(BalsaClient operator, String missing, Right... granted) throws Exception {
        operator.access().putRole(Role.named("app").with("", granted));
        operator.access().putUser("app", List.of("app"));
        String token = operator.access().newToken("app").secret();
        Jobs.Quick job = new Jobs.Quick();
        Warnings warnings = new Warnings();
        try (Instance instance = start(List.of("balsa.token=" + token), Actuator.class, warnings, job, new Daily())) {
            eventually(() -> warnings.messages.stream()
                    .anyMatch(message -> message.contains("Quick.onLeader")
                            && message.contains("cannot " + missing)
                            && message.contains("--grant read,write:balsa/jobs/" + election + "/")));
            assertThat(Health.of(instance.context).status()).isEqualTo("DOWN");
            assertThat(job.runs).isEmpty();

            operator.access().putRole(Role.named("app").with("", Right.LOCK, Right.READ, Right.WRITE));
            assertThat(next(job.runs).name()).isEqualTo(election);
        }
    }

    @Test
    void springCanCancelASchedule() throws Exception {
        Jobs.Quick job = new Jobs.Quick();
        try (Instance instance = start(List.of(), job)) {
            next(job.runs);
            task(instance, "onLeader").cancel();
            eventually(() -> Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread -> thread.getName().endsWith("Quick.onLeader")));
            job.runs.clear();
            job.awaitTicks();
            assertThat(job.runs).isEmpty();
        }
    }

    static class SameName extends Daily {}

    static class AsyncCatchUp {
        @Async
        @Scheduled(fixedDelay = 10)
        @LeaderOnly(catchUp = true)
        void run() {}
    }

    @Test
    void runsAreRecordedWhateverTheNameOfSpringsConfiguration() {
        try (Instance instance = start(List.of(), Daily.class, SchedulingConfiguration.class)) {
            assertThat(instance.context.getBeanNamesForType(SchedulingConfiguration.class))
                    .containsExactly("schedulingConfiguration");
            eventually(() -> record("daily").contains("since="));
        }
    }

    /** Replaces the processor of {@code @EnableScheduling} with the application's own. */
    static class OwnProcessor implements BeanDefinitionRegistryPostProcessor {
        @Override
        public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
            Class<?> type = ScheduledAnnotationBeanPostProcessor.class;
            List.of(((ListableBeanFactory) registry).getBeanNamesForType(type, false, false))
                    .forEach(registry::removeBeanDefinition);
            registry.registerBeanDefinition("ownProcessor", new RootBeanDefinition(type));
        }
    }

    @Test
    void misuseFailsAtStartup() {
        assertThatThrownBy(
                        () -> start(List.of(), Daily.class, OwnProcessor.class).close())
                .hasStackTraceContaining("own ScheduledAnnotationBeanPostProcessor does not record their runs");
        assertThatThrownBy(() -> start(List.of(), Daily.class, SameName.class).close())
                .hasStackTraceContaining("must not both have the name 'daily'");
        assertThatThrownBy(() -> start(List.of(), AsyncCatchUp.class).close())
                .hasStackTraceContaining("must not be @Async with catchUp");
    }
}
