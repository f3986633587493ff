package io.balsa.spring;

import static io.balsa.spring.Instance.eventually;
import static io.balsa.spring.Instance.next;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallInfo;
import io.balsa.client.CallObserver;
import io.balsa.client.CallOption;
import io.balsa.client.ClientObserver;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.Txn;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.junit.BalsaCluster;
import io.balsa.junit.TestCluster;
import io.balsa.spring.lock.BalsaLock;
import io.balsa.spring.lock.BalsaLockAutoConfiguration;
import io.balsa.spring.lock.BalsaLockProvider;
import io.balsa.spring.lock.BalsaLockRegistry;
import io.balsa.telemetry.ClientMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.tools.ToolProvider;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import net.javacrumbs.shedlock.support.LockException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.Scheduled;

/** The adapters for ShedLock and Spring Integration. */
@BalsaCluster(nodes = 1)
@Timeout(180)
@SuppressWarnings("LockNotBeforeTry") // The tests check each step of locking and unlocking.
class LocksIT {
    private static final Duration HOUR = Duration.ofHours(1);

    private TestCluster cluster;
    private BalsaClient client;
    private String prefix;
    private BalsaLockProvider provider;
    private BalsaLockRegistry registry;

    @BeforeEach
    void createAdapters(TestCluster shared, TestInfo test) {
        cluster = shared;
        client = shared.client();
        prefix = test.getTestMethod().orElseThrow().getName() + "/";
        provider = new BalsaLockProvider(client, prefix);
        registry = new BalsaLockRegistry(client, prefix, HOUR);
    }

    private Optional<SimpleLock> lock(Duration atMost, Duration atLeast) {
        return provider.lock(new LockConfiguration(Instant.now(), "job", atMost, atLeast));
    }

    private Duration remaining() {
        return client.leaseInfo(client.get(prefix + "job").orElseThrow().lease())
                .remaining();
    }

    private static <T> T inOtherThread(Callable<T> task) throws Exception {
        FutureTask<T> result = new FutureTask<>(task);
        new Thread(result).start();
        return result.get();
    }

    @ImportAutoConfiguration(BalsaLockAutoConfiguration.class)
    static class Adapters {}

    @EnableSchedulerLock(defaultLockAtMostFor = "1h")
    static class ShedLock {}

    static class Report {
        static final BlockingQueue<Long> FENCES = new LinkedBlockingQueue<>();
        private final BalsaLockProvider locks;

        Report(BalsaLockProvider locks) {
            this.locks = locks;
        }

        @Scheduled(fixedDelay = 10)
        @SchedulerLock(name = "report", lockAtLeastFor = "30m")
        public void run() {
            LockAssert.assertLocked();
            FENCES.add(locks.fence("report"));
        }
    }

    @Test
    void bothAdaptersAreConfiguredUnlessTheApplicationHasItsOwn() throws Exception {
        List<String> properties =
                List.of("balsa.endpoints=" + String.join(",", cluster.urls()), "spring.application.name=orders");
        try (Instance instance = new Instance(properties, Adapters.class, ShedLock.class, Report.class)) {
            long fence = next(Report.FENCES);
            assertThat(client.get("balsa/shedlock/orders/report").orElseThrow().createRevision())
                    .isEqualTo(fence);
            instance.context.getBean(Report.class).run();
            assertThat(Report.FENCES).isEmpty();

            LockRegistry locks = instance.context.getBean(LockRegistry.class);
            assertThat(locks.executeLocked(
                            "invoice", () -> client.lock("orders/invoice").holder()))
                    .isPresent();
        }
        LockProvider own = configuration -> Optional.empty();
        try (Instance instance = new Instance(properties, Adapters.class, own, new DefaultLockRegistry())) {
            assertThat(instance.context.getBean(LockProvider.class)).isSameAs(own);
            assertThat(instance.context.getBean(LockRegistry.class)).isInstanceOf(DefaultLockRegistry.class);
        }
    }

    @Test
    void unnamedApplicationGetsNoSharedNamespace() {
        List<String> properties = List.of("balsa.endpoints=" + cluster.url("n1"));
        assertThatThrownBy(() -> new Instance(properties, Adapters.class, ShedLock.class))
                .hasMessageContaining("The locks have no namespace");
        try (Instance instance = new Instance(properties, Adapters.class)) {
            for (Class<?> type : List.of(LockProvider.class, LockRegistry.class)) {
                assertThatThrownBy(() -> instance.context.getBean(type))
                        .hasMessageContaining("Set spring.application.name or balsa.locks.namespace");
            }
        }
    }

    @Test
    @Tag("slow")
    void shedLockExcludesOthersAndFencesFormerHolders() throws Exception {
        int leases = client.listLeases(null).items().size();
        SimpleLock first = lock(HOUR, Duration.ZERO).orElseThrow();
        long fence = provider.fence("job");
        Txn write = Txn.when(provider.stillHeld("job")).then(Txn.put(prefix + "result", "x"));
        assertThat(lock(HOUR, Duration.ZERO)).isEmpty();
        assertThatThrownBy(() -> inOtherThread(() -> provider.fence("job")))
                .hasCauseInstanceOf(IllegalStateException.class);

        SimpleLock extended = first.extend(HOUR.multipliedBy(3), Duration.ZERO).orElseThrow();
        assertThat(remaining()).isGreaterThan(HOUR.multipliedBy(2));
        assertThat(provider.fence("job")).isEqualTo(fence);
        assertThat(client.commit(write).succeeded()).isTrue();
        assertThatThrownBy(first::unlock).isInstanceOf(IllegalStateException.class);

        Thread.currentThread().interrupt();
        extended.unlock();
        assertThat(Thread.interrupted()).isTrue();
        assertThatThrownBy(() -> provider.fence("job")).isInstanceOf(IllegalStateException.class);
        assertThat(client.listLeases(null).items().size()).isLessThanOrEqualTo(leases);
        assertThat(lock(HOUR, Duration.ZERO)).isPresent();
        assertThat(provider.fence("job")).isGreaterThan(fence);
        assertThat(client.commit(write).succeeded()).isFalse();
    }

    @Test
    @Tag("slow")
    void shedLockHoldsForAtLeastAndAtMostTheGivenTimes() {
        SimpleLock expired = lock(Duration.ofMillis(10), Duration.ZERO).orElseThrow();
        eventually(() -> client.get(prefix + "job").isEmpty());
        SimpleLock successor = lock(HOUR, Duration.ofMillis(500)).orElseThrow();
        expired.unlock();
        assertThat(lock(HOUR, Duration.ZERO)).isEmpty();
        successor.unlock();
        eventually(() -> client.get(prefix + "job").isEmpty());

        SimpleLock revoked = lock(HOUR, Duration.ZERO).orElseThrow();
        client.delete(prefix + "job");
        assertThat(revoked.extend(HOUR, Duration.ZERO)).isEmpty();

        lock(HOUR, Duration.ofMinutes(30)).orElseThrow().unlock();
        assertThat(lock(HOUR, Duration.ZERO)).isEmpty();
        assertThat(remaining()).isBetween(Duration.ofMinutes(25), Duration.ofMinutes(30));
    }

    @Test
    @Tag("slow")
    void shedLockIsReleasedAfterAnOutageDuringUnlockOrLock() {
        try (BalsaClient impatient = BalsaClient.builder()
                .endpoints(cluster.urls())
                .deadline(Duration.ofSeconds(2))
                .build()) {
            provider = new BalsaLockProvider(impatient, prefix);
            SimpleLock held = lock(HOUR, Duration.ZERO).orElseThrow();
            cluster.kill("n1");
            held.unlock();
            cluster.restart("n1");
            eventually(() -> client.get(prefix + "job").isEmpty());

            provider = new BalsaLockProvider(impatient, prefix);
            cluster.pause("n1");
            assertThatThrownBy(() -> lock(HOUR, Duration.ZERO))
                    .isInstanceOf(LockException.class)
                    .hasCauseInstanceOf(UnknownOutcomeException.class);
            cluster.resume("n1");
            eventually(() -> client.get(prefix + "job").isEmpty());
            assertThat(lock(HOUR, Duration.ZERO)).isPresent();
        }
    }

    @Test
    void shedLockIsReleasedAfterAnExtensionWhoseResponseWasLost() {
        SimpleLock first = lock(HOUR, Duration.ZERO).orElseThrow();
        extendUnnoticed();
        first.unlock();
        SimpleLock second = lock(HOUR, Duration.ofMinutes(30)).orElseThrow();
        extendUnnoticed();
        second.unlock();
        assertThat(remaining()).isBetween(Duration.ofMinutes(25), Duration.ofMinutes(30));
    }

    private void extendUnnoticed() {
        client.put(prefix + "job", client.get(prefix + "job").orElseThrow().valueText(), CallOption.ttl(HOUR));
    }

    @Test
    void registryKeysMayBeLongButNeedAStableText() throws Exception {
        String key = "\u9375".repeat(90);
        registry.executeLocked(key, () -> {
            assertThat(inOtherThread(() -> registry.obtain(key).tryLock())).isFalse();
            assertThat(inOtherThread(() -> registry.obtain(key + "2").tryLock()))
                    .isTrue();
        });
        String longest = "x".repeat(255 - prefix.length());
        assertThat(registry.executeLocked(
                        longest, HOUR, () -> client.lock(prefix + longest).holder()))
                .isPresent();
        assertThat(registry.obtain(42L)).isEqualTo(registry.obtain("42"));
        assertThatThrownBy(() -> registry.obtain(new byte[1]))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("byte[]");
    }

    /** Compiles its bean at run time, because slow tests are built with Spring Integration 6 but run with 7. */
    @Test
    @Tag("slow")
    void integration7KeepsResultTypesAndWarnsOfAnotherLockType(@TempDir Path directory) throws Exception {
        Path source = Files.writeString(directory.resolve("Billing.java"), """
                import org.springframework.integration.support.locks.*;
                class Billing {
                    LockRegistry<DistributedLock> typed;
                    LockRegistry<?> any;
                    Billing(LockRegistry<DistributedLock> registry) {}
                    long count(io.balsa.spring.lock.BalsaLockRegistry locks) throws InterruptedException {
                        return locks.executeLocked("a", () -> 1L);
                    }
                }
                """);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()))
                .isZero();
        Warnings warnings = new Warnings();
        List<String> properties = List.of("balsa.endpoints=" + cluster.url("n1"), "balsa.locks.namespace=billing");
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
            new Instance(properties, warnings, Adapters.class, loader.loadClass("Billing")).close();
        }
        assertThat(warnings.messages)
                .filteredOn(message -> message.contains("Billing"))
                .singleElement()
                .asString()
                .contains("Billing.typed as a LockRegistry<?>");
    }

    @Test
    void unlockingRevokesOnce() throws Exception {
        MeterRegistry meters = new SimpleMeterRegistry();
        ClientMetrics metrics = new ClientMetrics();
        metrics.bindTo(meters);
        try (BalsaClient measured = BalsaClient.builder()
                .endpoints(cluster.urls())
                .deadline(Duration.ofMinutes(1))
                .observer(metrics)
                .build()) {
            new BalsaLockRegistry(measured, prefix, HOUR).executeLocked("a", () -> {});
        }
        assertThat(meters.get("balsa.client.calls").tag("kind", "endLease").timers())
                .extracting(Timer::count)
                .containsExactly(1L);
    }

    @Test
    void registryLocksAreReentrantAndOwnedByAThread() throws Exception {
        BalsaLock lock = registry.obtain("a");
        lock.lock();
        assertThat(registry.obtain("a").tryLock()).isTrue();
        assertThat(registry.obtain("a")).isEqualTo(lock).isNotEqualTo(registry.obtain("b"));
        long fence = lock.held().fence();
        assertThat(LocksIT.<Boolean>inOtherThread(lock::tryLock)).isFalse();
        assertThat(inOtherThread(() -> lock.tryLock(50, TimeUnit.MILLISECONDS))).isFalse();
        assertThatThrownBy(() -> inOtherThread(Executors.callable(lock::unlock)))
                .hasCauseInstanceOf(IllegalMonitorStateException.class);

        lock.unlock();
        client.put(prefix + "result", "x", CallOption.fence(lock.held()));
        lock.unlock();
        assertThat(client.lock(prefix + "a").holder().filter(holder -> holder.fence() == fence))
                .isEmpty();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        assertThat(inOtherThread(
                        () -> lock.tryLock(1, TimeUnit.MINUTES) ? lock.held().fence() : 0))
                .isGreaterThan(fence);
    }

    @Test
    void shedLockWorksDespiteInterruptsAndABusyCallbackExecutor() {
        Thread caller = Thread.currentThread();
        AtomicInteger attempts = new AtomicInteger();
        CompletableFuture<Boolean> retried = new CompletableFuture<>();
        CallObserver interrupting = new CallObserver() {
            @Override
            public void attempted(String server, @Nullable String problem) {
                if (attempts.incrementAndGet() == 1) {
                    caller.interrupt();
                    retried.join();
                }
            }
        };
        ClientObserver observer = new ClientObserver() {
            @Override
            public CallObserver called(CallInfo call) {
                if (attempts.get() > 0) {
                    retried.complete(true);
                }
                return interrupting;
            }
        };
        try (BalsaClient busy = BalsaClient.builder()
                .endpoints(cluster.urls())
                .callbackExecutor(neverRun -> {})
                .deadline(Duration.ofSeconds(30))
                .observer(observer)
                .build()) {
            provider = new BalsaLockProvider(busy, prefix);
            lock(HOUR, Duration.ZERO).orElseThrow().unlock();
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(client.get(prefix + "job")).isEmpty();
    }

    @Test
    void lockWhoseWaitThrowsLeavesTheQueue() throws Exception {
        // This pool cannot replace a blocked thread, so waiting for a future throws.
        ForkJoinPool full = new ForkJoinPool(
                1, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, false, 1, 1, 1, null, 1, TimeUnit.MINUTES);
        BalsaLock lock = registry.obtain("a");
        lock.lock();
        try {
            assertThatThrownBy(CompletableFuture.runAsync(lock::lock, full)::get)
                    .hasCauseInstanceOf(RejectedExecutionException.class);
        } finally {
            full.shutdown();
            lock.unlock();
        }
        assertThat(lock.tryLock(30, TimeUnit.SECONDS)).isTrue();
        lock.unlock();
    }

    @Test
    @Tag("slow")
    void onlyInterruptibleAcquisitionsReactToInterrupts() throws Exception {
        BalsaLock lock = registry.obtain("a");
        Thread.currentThread().interrupt();
        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
        lock.lock();
        assertThat(Thread.interrupted()).isTrue();

        FutureTask<Boolean> waiting = new FutureTask<>(() -> {
            assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
            return Thread.interrupted();
        });
        Thread waiter = new Thread(waiting);
        waiter.start();
        eventually(() -> waiter.getState() != Thread.State.RUNNABLE);
        waiter.interrupt();
        assertThat(waiting.get()).isFalse();
        lock.unlock();
    }

    @Test
    @Tag("slow")
    void theRegistryNeedsOnlyTheLockPermission() {
        String secret = client.access().enable().orElseThrow().secret();
        try (BalsaClient operator = clientWith(secret)) {
            try {
                operator.access().putRole(Role.named("app").with(prefix, Right.LOCK));
                operator.access().putUser("app", List.of("app"));
                try (BalsaClient user =
                        clientWith(operator.access().newToken("app").secret())) {
                    BalsaLock lock = new BalsaLockRegistry(user, prefix, HOUR).obtain("a");
                    lock.lock();
                    lock.unlock();
                    assertThat(operator.lock(prefix + "a").holder()).isEmpty();
                    assertThatThrownBy(new BalsaLockRegistry(user, "other/", HOUR).obtain("a")::lock)
                            .isInstanceOf(CannotAcquireLockException.class);
                }
            } finally {
                operator.access().disable();
            }
        }
    }

    private BalsaClient clientWith(String token) {
        return BalsaClient.builder().endpoints(cluster.urls()).token(token).build();
    }

    @Test
    @Tag("slow")
    void aLostRegistryLockIsReported() {
        BalsaLock lock = registry.obtain("a");
        lock.lock();
        var _ = client.endLease(lock.held().id());
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);

        lock.lock();
        lock.held().close();
        assertThatThrownBy(lock::lock).isInstanceOf(CannotAcquireLockException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
    }
}
