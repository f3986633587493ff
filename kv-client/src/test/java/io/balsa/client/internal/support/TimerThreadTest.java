package io.balsa.client.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TimerThreadTest {
    @Test
    void cancelledTimeoutsDoNotWakeTheThread() {
        try (TimerThread timer = new TimerThread()) {
            CompletableFuture<Thread> thread = new CompletableFuture<>();
            timer.arm(Duration.ZERO, () -> thread.complete(Thread.currentThread()));
            long waitsBefore = waits(thread.join());
            long startNanos = System.nanoTime();

            for (int call = 0; call < 500; call++) {
                Runnable cancel = timer.arm(Duration.ofMinutes(1), () -> {});
                LockSupport.parkNanos(200_000);
                cancel.run();
            }

            long waits = waits(thread.join()) - waitsBefore;
            long placeholders = Duration.ofNanos(System.nanoTime() - startNanos).toMillis() / 100 + 1;
            assertThat(waits).isLessThan(10 * placeholders);
        }
    }

    private static long waits(Thread thread) {
        return ManagementFactory.getThreadMXBean()
                .getThreadInfo(thread.threadId())
                .getWaitedCount();
    }
}
