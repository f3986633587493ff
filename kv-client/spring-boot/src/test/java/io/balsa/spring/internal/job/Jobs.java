package io.balsa.spring.internal.job;

import io.balsa.client.Held;
import io.balsa.spring.Instance;
import io.balsa.spring.LeaderContext;
import io.balsa.spring.LeaderOnly;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.scheduling.annotation.Scheduled;

/** Beans with leader-only methods that a test can observe. */
public final class Jobs {
    private Jobs() {}

    /** Reports the leadership of each run. */
    public static class Quick {
        public final BlockingQueue<Held> runs = new LinkedBlockingQueue<>();
        final AtomicInteger ticks = new AtomicInteger();

        @Scheduled(fixedDelay = 10)
        @LeaderOnly
        void onLeader() {
            runs.add(LeaderContext.held());
        }

        @Scheduled(fixedDelay = 10)
        void everywhere() {
            ticks.incrementAndGet();
        }

        /** Waits until the scheduler has had several occasions to run the leader's method. */
        public void awaitTicks() {
            int start = ticks.get();
            Instance.eventually(() -> ticks.get() > start + 5);
        }
    }

    /** Counts interrupts, but keeps running until the test releases it. */
    public static class Uninterruptible {
        public final BlockingQueue<Held> runs = new LinkedBlockingQueue<>();
        public final AtomicInteger interrupts = new AtomicInteger();
        public final CountDownLatch release = new CountDownLatch(1);

        @Scheduled(fixedDelay = 10)
        @LeaderOnly
        void run() {
            runs.add(LeaderContext.held());
            while (release.getCount() > 0) {
                try {
                    release.await();
                } catch (InterruptedException counted) {
                    interrupts.incrementAndGet();
                }
            }
        }
    }
}
