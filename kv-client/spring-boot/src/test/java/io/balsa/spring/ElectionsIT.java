package io.balsa.spring;

import static io.balsa.spring.Instance.eventually;
import static io.balsa.spring.Instance.next;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.DistributedLock;
import io.balsa.client.FenceLostException;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.junit.BalsaCluster;
import io.balsa.junit.TestCluster;
import io.balsa.spring.internal.job.Jobs;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncConfigurer;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;

/** Leader-only methods and leadership events, against an external cluster. */
@BalsaCluster(nodes = 1)
@Timeout(180)
class ElectionsIT {
    private TestCluster cluster;
    private String election;

    @BeforeEach
    void nameTheElection(TestCluster shared, TestInfo test) {
        cluster = shared;
        election = test.getTestMethod().orElseThrow().getName();
    }

    private Instance start(List<String> properties, Object... beans) {
        List<String> all = new ArrayList<>(properties);
        all.add("balsa.endpoints=" + String.join(",", cluster.urls()));
        all.add("spring.application.name=" + election);
        return new Instance(all, beans);
    }

    private Optional<Long> fenceOnServer() {
        return cluster.client().lock(election).holder().map(Holder::fence);
    }

    /** As an operator would. The holder finds out at its next renewal. */
    private void forceRelease(Held held) throws Exception {
        URI uri = URI.create(cluster.url("n1") + "/v1/locks/" + held.name() + "?fence=" + held.fence());
        HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection();
        request.setRequestMethod("DELETE");
        assertThat(request.getResponseCode()).isEqualTo(200);
        request.disconnect();
    }

    @Test
    void stepDownLetsARunningJobFinish() throws Exception {
        Jobs.Uninterruptible job = new Jobs.Uninterruptible();
        DistributedLock lock = cluster.client().lock(election);
        try (Instance leader = start(List.of("balsa.election.ttl=12s"), job)) {
            long fence = next(job.runs).fence();
            assertThat(leader.nextEvent(LeadershipGainedEvent.class).fence()).isEqualTo(fence);
            CompletableFuture<Held> successor = lock.acquireAsync(Duration.ofMinutes(1));
            Instance.eventually(() -> !lock.info().orElseThrow().queue().isEmpty());

            var moved = CompletableFuture.supplyAsync(() -> lock.requestStepDown(fence, Duration.ofMinutes(1)));
            Instance.eventually(() -> !leader.elections().runIfLeader(election, held -> {}));
            assertThat(job.interrupts).hasValue(0);
            assertThat(successor).isNotDone();
            job.release.countDown();

            assertThat(moved.get().map(Holder::fence)).contains(successor.get().fence());
            assertThat(leader.nextEvent(LeadershipLostEvent.class).reason()).contains("asked to step down");
            successor.get().close();
            assertThat(leader.nextEvent(LeadershipGainedEvent.class).fence()).isGreaterThan(fence);
        }
    }

    @Test
    void onlyTheLeaderRunsAndAnotherInstanceTakesOver() throws Exception {
        Jobs.Quick first = new Jobs.Quick();
        Jobs.Quick second = new Jobs.Quick();
        try (Instance leader = start(List.of("balsa.election.value=first", "balsa.election.ttl=1h"), first)) {
            long fence = next(first.runs).fence();
            assertThat(leader.nextEvent(LeadershipGainedEvent.class).fence()).isEqualTo(fence);
            assertThat(cluster.client().lock(election).holder()).hasValueSatisfying(holder -> {
                assertThat(holder.fence()).isEqualTo(fence);
                assertThat(holder.value()).isEqualTo("first");
                assertThat(holder.ttl()).hasHours(1);
            });
            try (Instance follower = start(List.of("spring.threads.virtual.enabled=true"), second)) {
                second.awaitTicks();
                assertThat(second.runs).isEmpty();
                assertThat(leader.elections().isLeader()).isTrue();
                assertThat(follower.elections().isLeader()).isFalse();
                assertThat(follower.elections().runIfLeader(election, second.runs::add))
                        .isFalse();

                leader.context.close();
                assertThat(leader.nextEvent(LeadershipLostEvent.class))
                        .isEqualTo(new LeadershipLostEvent(election, fence, "the application is stopping"));
                assertThat(next(second.runs).fence()).isGreaterThan(fence);
                assertThat(follower.nextEvent(LeadershipGainedEvent.class).election())
                        .isEqualTo(election);
            }
        }
    }

    @Test
    void blockedLogDoesNotHideALoss() throws Exception {
        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        Logger log = (Logger) LoggerFactory.getLogger("io.balsa.spring.Candidate");
        AppenderBase<ILoggingEvent> blocked = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                unblocked.join();
            }
        };
        Jobs.Quick job = new Jobs.Quick();
        Held first = cluster.client().lock(election).acquire(Duration.ofMinutes(1));
        try (Instance instance = start(List.of(), job)) {
            try {
                blocked.start();
                log.setLevel(Level.INFO);
                log.addAppender(blocked);
                first.close();
                instance.nextEvent(LeadershipGainedEvent.class);
                forceRelease(next(job.runs));
                instance.nextEvent(LeadershipLostEvent.class);
            } finally {
                unblocked.complete(true);
                log.detachAppender(blocked);
                log.setLevel(null);
            }
        }
    }

    @Test
    void shutdownWaitsForTheLastLinesOfASlowLog() throws Exception {
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        Logger log = (Logger) LoggerFactory.getLogger("io.balsa.spring.Candidate");
        AppenderBase<ILoggingEvent> slow = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, 500, TimeUnit.MILLISECONDS)
                        .join();
                lines.add(event.getFormattedMessage());
            }
        };
        try {
            try (Instance instance = start(List.of(), new Jobs.Quick())) {
                instance.nextEvent(LeadershipGainedEvent.class);
                slow.start();
                log.setLevel(Level.INFO);
                log.addAppender(slow);
            }
            assertThat(lines).anyMatch(line -> line.startsWith("No longer the leader"));
        } finally {
            log.detachAppender(slow);
            log.setLevel(null);
        }
    }

    static class BlockingListener {
        @EventListener
        void on(LeadershipGainedEvent gained) throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }

    static class Reports {
        final BlockingQueue<Held> runs = new LinkedBlockingQueue<>();

        @Scheduled(fixedDelay = 10)
        @LeaderOnly("${spring.application.name}-reports")
        void run() {
            runs.add(LeaderContext.held());
        }
    }

    @Test
    void lossInterruptsMethodsAndListenersOfThatElection() throws Exception {
        Jobs.Uninterruptible stubborn = new Jobs.Uninterruptible();
        Jobs.Quick quick = new Jobs.Quick();
        Reports reports = new Reports();
        List<String> properties = List.of("balsa.election.ttl=12s", "balsa.election.shutdown-grace-period=0");
        try (Instance instance = start(properties, stubborn, quick, reports, new BlockingListener())) {
            Held held = next(stubborn.runs);
            assertThat(next(quick.runs)).isSameAs(held);
            Held other = next(reports.runs);
            assertThat(other.name()).isEqualTo(election + "-reports");
            instance.nextEvent(LeadershipGainedEvent.class);
            instance.nextEvent(LeadershipGainedEvent.class);

            forceRelease(held);
            assertThat(instance.nextEvent(LeadershipLostEvent.class).fence()).isEqualTo(held.fence());
            eventually(() -> stubborn.interrupts.get() == 1);
            assertThatThrownBy(() -> instance.client().put("late", "x", CallOption.fence(held)))
                    .isInstanceOf(FenceLostException.class);
            assertThat(other.isAlive()).isTrue();

            quick.awaitTicks();
            assertThat(fenceOnServer())
                    .as("rejoined while a method was running")
                    .isEmpty();
            stubborn.release.countDown();
            long fence = instance.nextEvent(LeadershipGainedEvent.class).fence();
            assertThat(next(stubborn.runs).fence()).isEqualTo(fence).isGreaterThan(held.fence());
        }
    }

    static class LastWords {
        final BlockingQueue<LeadershipLostEvent> written = new LinkedBlockingQueue<>();
        final CompletableFuture<Runnable> write = new CompletableFuture<>();

        @EventListener
        void on(LeadershipLostEvent lost) {
            write.join().run();
            written.add(lost);
        }
    }

    @Test
    void shutdownResignsAfterMethodsAndListenersHaveEnded() throws Exception {
        Jobs.Uninterruptible job = new Jobs.Uninterruptible();
        LastWords listener = new LastWords();
        try (Instance instance = start(List.of("balsa.election.shutdown-grace-period=1h"), job, listener)) {
            Held held = next(job.runs);
            BalsaClient client = instance.client();
            LeaderElections elections = instance.elections();
            Runnable fencedWrite = () -> client.put("result", "x", CallOption.fence(held));
            listener.write.complete(fencedWrite);

            CompletableFuture<Void> closed = instance.beginClose();
            eventually(() -> !elections.runIfLeader(election, admitted -> {}));
            fencedWrite.run();
            assertThat(closed).isNotDone();
            assertThat(listener.written).isEmpty();

            job.release.countDown();
            closed.get();
            assertThat(job.interrupts).hasValue(0);
            assertThat(listener.written).hasSize(1);
            assertThat(fenceOnServer()).isEmpty();
        }
    }

    @Test
    void aMethodThatOutlastsShutdownIsInterruptedAndItsLeaseLeftToExpire() throws Exception {
        Jobs.Uninterruptible job = new Jobs.Uninterruptible();
        List<String> properties = List.of(
                "balsa.deadline=5s",
                "balsa.election.ttl=1h",
                "balsa.election.shutdown-grace-period=10ms",
                "spring.lifecycle.timeout-per-shutdown-phase=100ms");
        try (Instance instance = start(properties, job)) {
            long fence = next(job.runs).fence();
            instance.context.close();
            eventually(() -> job.interrupts.get() > 0);
            assertThat(fenceOnServer()).contains(fence);
        } finally {
            job.release.countDown();
        }
    }

    static class Failing {
        final BlockingQueue<Held> runs = new LinkedBlockingQueue<>();

        @Scheduled(fixedDelay = 50)
        @LeaderOnly
        void run() {
            runs.add(LeaderContext.held());
            throw new IllegalStateException("a failing method");
        }

        @EventListener
        void on(LeadershipEvent event) {
            throw new AssertionError("a failing listener");
        }
    }

    @Test
    void failuresDoNotEndLeadershipAndAClosedLockIsAcquiredAgain() throws Exception {
        Failing failing = new Failing();
        try (Instance instance = start(List.of(), failing)) {
            Held held = instance.nextEvent(LeadershipGainedEvent.class).held();
            assertThat(List.of(next(failing.runs), next(failing.runs))).containsOnly(held);

            held.close();
            assertThat(instance.nextEvent(LeadershipLostEvent.class).fence()).isEqualTo(held.fence());
            assertThat(instance.nextEvent(LeadershipGainedEvent.class).fence()).isGreaterThan(held.fence());
        }
    }

    static class Consumers {
        final BlockingQueue<String> stopped = new LinkedBlockingQueue<>();

        @EventListener(LeadershipLostEvent.class)
        @Order(1)
        void stopFirst() {
            stopped.add("first");
            throw new IllegalStateException("a failing listener");
        }

        @EventListener(LeadershipLostEvent.class)
        @Order(2)
        void stopSecond() {
            stopped.add("second");
        }
    }

    @Test
    void aFailingListenerDoesNotHideTheLossFromTheOthers() throws Exception {
        Consumers consumers = new Consumers();
        try (Instance instance = start(List.of("balsa.election.name=" + election), consumers)) {
            instance.nextEvent(LeadershipGainedEvent.class).held().close();
            instance.nextEvent(LeadershipLostEvent.class);
            instance.nextEvent(LeadershipGainedEvent.class);
            assertThat(consumers.stopped).containsExactly("first", "second");
        }
    }

    @Test
    void electionsWorkWithoutMethodsAndAfterARestartOfTheContext() throws Exception {
        try (Instance instance = start(List.of("balsa.election.name=named", "spring.main.lazy-initialization=true"))) {
            long fence = instance.nextEvent(LeadershipGainedEvent.class).fence();
            LeaderElections elections = instance.elections();
            assertThat(elections.isLeader("named")).isTrue();
            instance.context.stop();
            instance.nextEvent(LeadershipLostEvent.class);
            assertThat(elections.isLeader()).isFalse();
            instance.context.start();
            assertThat(instance.nextEvent(LeadershipGainedEvent.class).fence()).isGreaterThan(fence);

            assertThatThrownBy(() -> elections.isLeader(election)).hasMessageContaining("has not joined");
            elections.join(election);
            elections.join(election);
            Held held = instance.nextEvent(LeadershipGainedEvent.class).held();
            List<Held> given = new ArrayList<>();
            assertThat(elections.runIfLeader(election, given::add)).isTrue();
            assertThat(given).containsExactly(held);
            assertThatThrownBy(LeaderContext::fence).hasMessageContaining("not running a @LeaderOnly method");
        }
    }

    @Test
    void aDisabledInstanceNeverLeads() {
        Jobs.Quick job = new Jobs.Quick();
        try (Instance instance = start(List.of("balsa.election.enabled=false"), job)) {
            job.awaitTicks();
            assertThat(job.runs).isEmpty();
            assertThat(instance.elections().isLeader()).isFalse();
            assertThat(fenceOnServer()).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void startupAndShutdownDoNotWaitForTheCluster() throws Exception {
        Jobs.Quick job = new Jobs.Quick();
        cluster.kill("n1");
        start(List.of("balsa.deadline=5s"), new Jobs.Quick()).close();
        try (Instance instance = start(List.of(), job)) {
            assertThat(instance.elections().isLeader()).isFalse();
            cluster.restart("n1");
            assertThat(next(job.runs).name()).isEqualTo(election);
        }
    }

    /** Stands for {@code @Transactional}, which is applied in the same way. */
    @EnableAsync
    @Import(AopAutoConfiguration.class)
    static class Advice {
        static final BlockingQueue<Held> AFTER_METHOD = new LinkedBlockingQueue<>();

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor commit() {
            return new DefaultPointcutAdvisor(
                    new AnnotationMatchingPointcut(null, Async.class, true), (MethodInterceptor) call -> {
                        Object result = call.proceed();
                        AFTER_METHOD.add(LeaderContext.held());
                        return result;
                    });
        }
    }

    interface Job {
        @LeaderOnly
        void run();
    }

    static class Advised implements Job {
        final BlockingQueue<String> threads = new LinkedBlockingQueue<>();

        @Override
        @Async
        @Scheduled(fixedDelay = 10)
        public void run() {
            threads.add(Thread.currentThread().getName() + " "
                    + LeaderContext.held().name());
        }
    }

    @Test
    void leadershipCheckRunsInsideAsyncAndOutsideOtherAdvice() throws Exception {
        Advised job = new Advised();
        try (Instance instance = start(List.of(), Advice.class, Workers.class, job)) {
            assertThat(next(job.threads)).isEqualTo("worker " + election);
            assertThat(next(Advice.AFTER_METHOD))
                    .isSameAs(instance.nextEvent(LeadershipGainedEvent.class).held());
        }
    }

    static class Workers implements AsyncConfigurer {
        @Override
        public Executor getAsyncExecutor() {
            return task -> new Thread(task, "worker").start();
        }
    }

    static class Private {
        @Scheduled(fixedDelay = 10)
        @LeaderOnly
        @SuppressWarnings("UnusedMethod")
        private void run() {}
    }

    static class Final {
        @Scheduled(fixedDelay = 10)
        @LeaderOnly
        final void run() {}
    }

    static class Static {
        @Scheduled(fixedDelay = 10)
        @LeaderOnly
        static void run() {}
    }

    static final class FinalClass extends Jobs.Quick {}

    static class ReturnsFuture {
        @Scheduled(fixedDelay = 10)
        @LeaderOnly
        CompletableFuture<String> run() {
            return CompletableFuture.completedFuture("");
        }
    }

    static class NotScheduled {
        @LeaderOnly
        void run() {}
    }

    private void assertRejected(List<String> properties, Class<?> bean, String message) {
        assertThatThrownBy(() -> start(properties, bean).close()).rootCause().hasMessageContaining(message);
    }

    @Test
    void misuseFailsAtStartup() {
        assertRejected(List.of(), Private.class, "ElectionsIT$Private.run must not be private");
        assertRejected(List.of(), Final.class, "must not be final");
        assertRejected(List.of(), Static.class, "must not be static");
        assertRejected(List.of(), FinalClass.class, "must not be in a final class");
        assertRejected(List.of(), ReturnsFuture.class, "must return void, not CompletableFuture");
        assertRejected(List.of(), NotScheduled.class, "must also be @Scheduled");
        assertRejected(List.of("balsa.election.ttl=15"), Jobs.Quick.class, "between 1s and 365d, but is 15ms");
        assertRejected(List.of("balsa.election.nmae=x"), Jobs.Quick.class, "balsa.election.nmae");
        election = "";
        assertRejected(List.of(), Jobs.Quick.class, "Set spring.application.name or balsa.election.name");
    }

    static class Regional {
        final BlockingQueue<Held> runs = new LinkedBlockingQueue<>();

        @Scheduled(fixedDelay = 10)
        @LeaderOnly(value = "billing-#{@environment.getProperty('region')}", name = "#{${job}}", timeout = "#{5 * 2}m")
        void run() {
            runs.add(LeaderContext.held());
        }
    }

    @Test
    void attributesEvaluateExpressions() throws Exception {
        Regional job = new Regional();
        try (Instance instance = start(List.of("region=eu", "job='in' + 'voices'"), job)) {
            assertThat(next(job.runs).name()).isEqualTo("billing-eu");
            assertThat(instance.client().get("balsa/jobs/billing-eu/invoices")).isPresent();
        }
        assertThatThrownBy(() -> start(List.of(), new Regional())).hasStackTraceContaining("placeholder 'job'");
        assertThatThrownBy(() -> start(List.of("job=null"), new Regional()))
                .hasStackTraceContaining("evaluates to null");
    }

    record WritingListener(BalsaClient client) {
        @EventListener
        void on(LeadershipGainedEvent gained) {
            while (true) {
                client.put("listener", "v");
            }
        }
    }

    @Test
    void shutdownLogsNoFailureOfAListenerThatItInterruptsInACall() throws Exception {
        List<String> properties = List.of("balsa.election.name=" + election, "balsa.election.shutdown-grace-period=0");
        Warnings log = new Warnings();
        try (Instance instance = start(properties, new WritingListener(cluster.client()), log)) {
            instance.nextEvent(LeadershipGainedEvent.class);
        }
        assertThat(log.errors).isEmpty();
    }
}
