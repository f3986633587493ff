package io.balsa.process;

import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.Held;
import io.balsa.client.LeaderElection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** An application whose heap fills up while it leads, holds a lock and caches keys. See {@link FullHeapTest}. */
final class FullHeapProgram {
    private static final Duration TTL = Duration.ofSeconds(9);
    private static final long WAIT_NANOS = Duration.ofSeconds(60).toNanos();
    private static final AtomicInteger TERMS = new AtomicInteger();

    private static volatile Object @Nullable [] ballast;
    private static volatile boolean working;

    private FullHeapProgram() {}

    public static void main(String[] arguments) throws Exception {
        try (BalsaClient client = BalsaClient.connect(arguments[0]);
                LeaderElection election = client.lock("leader").ttl(TTL).elect(held -> work());
                CachedPrefix cache = client.cached("settings/")) {
            for (int round = 1; round <= 2; round++) {
                Held lock = client.lock("lock").ttl(TTL).acquire(Duration.ofMinutes(1));
                CompletableFuture<String> lost = lock.lost();
                require("leads", await(() -> working));
                awaitRenewal(lock);
                int terms = TERMS.get();
                BooleanSupplier isLost = () -> !working && !lock.isAlive();
                var _ = isLost.getAsBoolean(); // Link the lambda while memory is still available.

                boolean stoppedInTime = await(() -> fillHeap() && isLost.getAsBoolean());
                ballast = null;

                require("is interrupted while the heap is full", stoppedInTime);
                require("reports the lost lock", await(lost::isDone));
                require("leads again", await(() -> TERMS.get() > terms && election.isLeader()));
                lock.close();
                String key = "settings/" + round;
                client.put(key, "new");
                require("updates its cache", await(() -> cache.get(key).isPresent()));
            }
        }
        System.out.println("passed");
    }

    private static void work() throws InterruptedException {
        TERMS.incrementAndGet();
        working = true;
        try {
            Thread.sleep(Long.MAX_VALUE);
        } finally {
            working = false;
        }
    }

    /**
     * Waits for one renewal to load its classes. A class whose initialization runs out of memory is permanently
     * unusable.
     */
    private static void awaitRenewal(Held lock) throws InterruptedException {
        long end = System.nanoTime() + lock.remaining().plus(TTL.dividedBy(8)).toNanos();
        require("renews", await(() -> System.nanoTime() + lock.remaining().toNanos() - end > 0));
    }

    /** Allocates all free heap memory. */
    private static boolean fillHeap() {
        for (int size = 1 << 14; size >= 1; ) {
            try {
                Object[] more = new Object[size];
                more[0] = ballast;
                ballast = more;
            } catch (OutOfMemoryError full) {
                size /= 128;
            }
        }
        return true;
    }

    private static boolean await(BooleanSupplier condition) throws InterruptedException {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > WAIT_NANOS) {
                return false;
            }
            Thread.sleep(100);
        }
        return true;
    }

    private static void require(String what, boolean holds) {
        if (!holds) {
            throw new AssertionError("expected that the application " + what);
        }
    }
}
