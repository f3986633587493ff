package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.Watched;
import io.balsa.junit.BalsaCluster;
import io.balsa.junit.TestCluster;
import io.balsa.spring.lock.BalsaLockRegistry;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Blocking calls in a task of the common pool that has started further tasks. */
@BalsaCluster(nodes = 1)
@Timeout(120)
final class NestedTasksIT {
    private static final Duration HOUR = Duration.ofHours(1);

    enum BlockingCall {
        PUT,
        ACQUIRE,
        WATCH,
        BACKUP,
        REGISTRY_LOCK
    }

    @ParameterizedTest
    @EnumSource
    void callRunsNoOtherTaskOnItsThread(BlockingCall call, TestCluster cluster) throws Exception {
        int nested = inCommonPool(() -> {
            Thread caller = Thread.currentThread();
            AtomicInteger onCaller = new AtomicInteger();
            CountDownLatch returned = new CountDownLatch(1);
            // Each other worker can steal only one task, so some remain in the caller's queue.
            for (int i = 0; i < 100; i++) {
                var _ = CompletableFuture.runAsync(new FutureTask<>(() -> {
                    if (Thread.currentThread().equals(caller)) {
                        return onCaller.incrementAndGet();
                    }
                    returned.await();
                    return 0;
                }));
            }
            try {
                run(call, cluster.client());
                return onCaller.get();
            } finally {
                returned.countDown();
            }
        });
        assertThat(nested).isZero();
    }

    private static void run(BlockingCall call, BalsaClient client) throws Exception {
        switch (call) {
            case PUT -> client.put("key", "value");
            case ACQUIRE -> client.lock("lock").acquire(HOUR).close();
            case WATCH -> client.watch(Watched.prefix("key"), changes -> {}).close();
            case BACKUP -> client.backup(OutputStream.nullOutputStream());
            case REGISTRY_LOCK -> locked(new BalsaLockRegistry(client, "one/", HOUR).obtain("lock"), () -> {});
        }
    }

    @Test
    void tasksStartedByAHolderWaitForItsLock(TestCluster cluster) throws Exception {
        BalsaClient client = cluster.client();
        Lock lock = new BalsaLockRegistry(client, "many/", HOUR).obtain("lock");
        AtomicInteger counter = new AtomicInteger();
        CountDownLatch finished = new CountDownLatch(10);
        Runnable increment = () -> {
            locked(lock, counter::incrementAndGet);
            finished.countDown();
        };
        inCommonPool(() -> {
            locked(lock, () -> {
                int before = counter.get();
                for (int i = 0; i < 10; i++) {
                    var _ = CompletableFuture.runAsync(increment);
                }
                client.put("key", "value");
                counter.set(before + 1);
            });
            return true;
        });
        finished.await();
        assertThat(counter).hasValue(11);
    }

    private static void locked(Lock lock, Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    private static <T> T inCommonPool(Callable<T> task) throws Exception {
        assertThat(ForkJoinPool.getCommonPoolParallelism())
                .as("the parallelism from the POM, without which futures do not use the common pool")
                .isGreaterThan(1);
        FutureTask<T> result = new FutureTask<>(task);
        ForkJoinPool.commonPool().execute(result);
        return result.get();
    }
}
