package io.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Threads that create unique keys as fast as possible, rotating through the servers, and record each write's outcome.
 */
public final class Writers implements AutoCloseable {
    static final String PREFIX = "load/";

    /** The initial pause after a rejected write. It avoids spinning, but is short compared with an election. */
    private static final long BACKOFF_NANOS = 5_000_000;

    /** The pause doubles up to this limit while a server keeps rejecting writes, which leaves it CPU time to start. */
    private static final long BACKOFF_NANOS_MAX = 160_000_000;

    private final KvHttp kv;
    private final List<URI> servers;
    private final Map<String, String> applied = new ConcurrentHashMap<>();
    private final Map<String, String> notApplied = new ConcurrentHashMap<>();
    private final Map<String, String> unknown = new ConcurrentHashMap<>();
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicLong markNanos = new AtomicLong(Long.MAX_VALUE);
    private final AtomicLong firstAppliedNanos = new AtomicLong();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean awaited;
    private volatile boolean stopped;

    private Writers(ProcessCluster cluster, int count) {
        this.kv = cluster.kv();
        this.servers = cluster.servers().stream().map(ServerProcess::http).toList();
        for (int i = 0; i < count; i++) {
            int first = i;
            Thread thread = new Thread(() -> run(first), "writer-" + i);
            threads.add(thread);
            thread.start();
        }
    }

    public static Writers start(ProcessCluster cluster, int count) {
        return new Writers(cluster, count);
    }

    private void run(int first) {
        try {
            long[] pauses = new long[servers.size()];
            for (int i = first; !stopped; i++) {
                int server = i % servers.size();
                boolean rejected = write(servers.get(server)) == KvHttp.Outcome.NOT_APPLIED;
                pauses[server] =
                        rejected ? Math.min(Math.max(BACKOFF_NANOS, 2 * pauses[server]), BACKOFF_NANOS_MAX) : 0;
                pause(pauses[server]);
            }
        } catch (RuntimeException | Error broken) {
            failure.compareAndSet(null, broken);
        }
    }

    /** Ends early once the test waits for writes, so that the fault that follows meets the full load. */
    private void pause(long nanos) {
        for (long paused = 0; paused < nanos && (paused == 0 || !awaited); paused += BACKOFF_NANOS) {
            LockSupport.parkNanos(BACKOFF_NANOS);
        }
    }

    private KvHttp.Outcome write(URI server) {
        int number = next.getAndIncrement();
        String key = PREFIX + number;
        String value = "value-" + number + "-" + "x".repeat(number % 200);
        long start = System.nanoTime();
        KvHttp.Outcome outcome = kv.create(server, key, value);
        switch (outcome) {
            case APPLIED -> {
                applied.put(key, value);
                if (start - markNanos.get() >= 0) {
                    firstAppliedNanos.compareAndSet(0, System.nanoTime());
                }
            }
            case NOT_APPLIED -> notApplied.put(key, value);
            case UNKNOWN -> unknown.put(key, value);
        }
        return outcome;
    }

    /** Waits until {@code more} additional writes are acknowledged. */
    public void awaitApplied(int more) {
        int target = applied.size() + more;
        awaited = true;
        await(more + " more acknowledged writes")
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> {
                    rethrow();
                    return applied.size() >= target;
                });
        awaited = false;
    }

    /** Sets the start time for {@link #awaitFirstAppliedSinceMark}. */
    public void mark() {
        firstAppliedNanos.set(0);
        markNanos.set(System.nanoTime());
    }

    /** Returns the milliseconds from {@link #mark} to the first acknowledgement of a write that began after it. */
    public double awaitFirstAppliedSinceMark() {
        await("an acknowledged write")
                .atMost(Duration.ofSeconds(30))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    rethrow();
                    return firstAppliedNanos.get() != 0;
                });
        double millis = (firstAppliedNanos.get() - markNanos.get()) / 1e6;
        markNanos.set(Long.MAX_VALUE);
        return millis;
    }

    private void rethrow() {
        Throwable broken = failure.get();
        if (broken != null) {
            throw new AssertionError("a writer failed", broken);
        }
    }

    /** Stops the load, and waits for the requests in flight. */
    public void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        rethrow();
    }

    /**
     * Checks that all servers have the same data: acknowledged writes were applied exactly once, rejected ones never,
     * and those with an unknown outcome at most once. Call it after {@link #stop}.
     */
    public void verify(ProcessCluster cluster) throws IOException, InterruptedException {
        cluster.awaitSameRevision();
        Map<String, KvHttp.Item> content = null;
        for (ServerProcess server : cluster.servers()) {
            Map<String, KvHttp.Item> own = kv.listAll(server.http(), PREFIX, "stale");
            if (content == null) {
                content = own;
                verify(content);
            } else {
                assertThat(own).as("the content of %s", server).isEqualTo(content);
            }
        }
    }

    private void verify(Map<String, KvHttp.Item> content) {
        Map<String, String> lost = new TreeMap<>(applied);
        lost.keySet().removeAll(content.keySet());
        assertThat(lost).as("acknowledged writes that were lost").isEmpty();
        int found = 0;
        Set<String> values = new HashSet<>();
        for (Map.Entry<String, KvHttp.Item> entry : content.entrySet()) {
            String key = entry.getKey();
            KvHttp.Item item = entry.getValue();
            String expected = applied.containsKey(key) ? applied.get(key) : unknown.get(key);
            assertThat(notApplied)
                    .as("rejected writes, which must not be applied")
                    .doesNotContainKey(key);
            assertThat(item.value()).as("the value of %s", key).isEqualTo(expected);
            assertThat(item.version()).as("the version of %s", key).isEqualTo(1);
            assertThat(values.add(item.value()))
                    .as("%s is unique", item.value())
                    .isTrue();
            found += unknown.containsKey(key) ? 1 : 0;
        }
        System.out.println("writes: " + applied.size() + " acknowledged, " + notApplied.size() + " rejected, "
                + unknown.size() + " unknown of which " + found + " were applied");
    }

    @Override
    public void close() {
        stopped = true;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
