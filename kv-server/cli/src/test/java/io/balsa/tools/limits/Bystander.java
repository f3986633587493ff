package io.balsa.tools.limits;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.Held;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** An ordinary user of the cluster: holds a lock, by default with a TTL of 5 seconds, and writes regularly, by default every 10 ms. */
final class Bystander implements AutoCloseable {
    /**
     * The TTL for loads that saturate the machine. Three servers with cold JIT compilers and the load generator leave
     * an event loop a sixth of a core when they share two cores. A renewal can then take over 2 s, which is all that a
     * TTL of 5 s allows. This one allows 4 s.
     */
    static final Duration SATURATED_TTL = Duration.ofSeconds(10);

    private final BalsaClient client;
    private final Held lock;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong longestGapNanos = new AtomicLong();
    private volatile long writtenAtNanos;

    Bystander(BalsaClient client) {
        this(client, Duration.ofSeconds(5), Duration.ofMillis(10));
    }

    Bystander(BalsaClient client, Duration ttl, Duration writeInterval) {
        this.client = client;
        lock = client.lock("bystander").ttl(ttl).acquire(Duration.ofSeconds(60));
        writtenAtNanos = System.nanoTime();
        var _ = thread.scheduleWithFixedDelay(this::write, 0, writeInterval.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void write() {
        try {
            client.put("bystander", "here");
            long now = System.nanoTime();
            longestGapNanos.accumulateAndGet(now - writtenAtNanos, Math::max);
            writtenAtNanos = now;
        } catch (BalsaException failed) {
            // It shows as a gap between two successful writes.
        }
    }

    boolean holdsLock() {
        return lock.isAlive();
    }

    /** Returns why the lock was lost. Blocks while it is held. */
    String lossReason() {
        return lock.lost().join();
    }

    /** Returns the longest time without a successful write since the last call. */
    long takeLongestGapMillis() {
        return TimeUnit.NANOSECONDS.toMillis(
                Math.max(longestGapNanos.getAndSet(0), System.nanoTime() - writtenAtNanos));
    }

    @Override
    public void close() {
        thread.shutdownNow();
        lock.close(); // Otherwise the next bystander would wait for it to expire.
        client.close();
    }
}
