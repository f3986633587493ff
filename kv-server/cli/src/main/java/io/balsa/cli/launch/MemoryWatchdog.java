package io.balsa.cli.launch;

import io.balsa.base.platform.NativeMemory;
import io.netty.util.internal.PlatformDependent;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.ref.SoftReference;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Detects that memory has run out even if no error is reported. Its checks allocate nothing. Runs on a dedicated
 * thread.
 */
final class MemoryWatchdog {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * A cleared soft reference indicates an exhausted heap only if it was used within this time. The reason is that the
     * JVM also clears soft references for being idle: after one second per MiB of free heap.
     */
    private static final long SOFT_REFERENCE_IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private static final long THRASHING_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int THRASHING_PERCENT = 90;

    /**
     * The fewest garbage collections that count as thrashing. A single long one may only mean that the process was
     * suspended.
     */
    private static final int THRASHING_COLLECTIONS_MIN = 10;

    /** Netty allocates direct memory in chunks of up to this size. */
    private static final long DIRECT_CHUNK_BYTES = 4 << 20;

    private static final long DIRECT_GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

    // These are instance fields because resolving a string constant allocates memory.
    private final String heapExhausted = "the heap is exhausted";
    private final String thrashing = "the heap is so full that garbage collection takes nearly all the time";
    private final String directExhausted = "direct memory is exhausted";

    private final FatalErrorExit exit;
    private final Runtime jvm = Runtime.getRuntime();
    private final GarbageCollectorMXBean[] collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
            // Concurrent collections do not pause the server.
            .filter(collector -> !collector.getName().matches(".*(Cycles|Concurrent).*"))
            .toArray(GarbageCollectorMXBean[]::new);
    private final BufferPoolMXBean directBuffers = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("direct"))
            .findFirst()
            .orElseThrow();

    /** Whether a cleared {@link #sentinel} means exhaustion. ZGC and Shenandoah clear it whenever they fall behind. */
    private final boolean trustsSentinel = ManagementFactory.getGarbageCollectorMXBeans().stream()
            .noneMatch(collector -> collector.getName().matches("(ZGC|Shenandoah).*"));

    /**
     * An object that is only softly reachable. The JVM clears all soft references before it throws an OutOfMemoryError,
     * so a cleared reference is a sign that the heap ran out.
     */
    private SoftReference<Object> sentinel = new SoftReference<>(new Object());

    private long collections;

    /**
     * A lower bound on the time of the most recent garbage collection: the time of the last watchdog check before it.
     * The JVM counts a soft reference as idle since that collection, so this tells whether the sentinel may have been
     * cleared merely for being idle.
     */
    private long beforeCollectionNanos = System.nanoTime();

    private long lastCheckNanos = System.nanoTime();
    private long windowStartNanos = System.nanoTime();
    private long windowCollections;
    private long windowCollectionMillis;
    private boolean directIsFull;
    private long directFullSinceNanos;

    MemoryWatchdog(FatalErrorExit exit) {
        this.exit = exit;
    }

    void run() {
        while (true) {
            long count = 0;
            long millis = 0;
            for (GarbageCollectorMXBean collector : collectors) {
                count += collector.getCollectionCount();
                millis += collector.getCollectionTime();
            }
            long now = System.nanoTime();
            checkSentinel(now, count);
            checkThrashing(now, count, millis);
            checkDirectMemory(now);
            LockSupport.parkNanos(INTERVAL_NANOS);
        }
    }

    private void checkSentinel(long now, long count) {
        if (sentinel.get() == null) {
            if (trustsSentinel && now - beforeCollectionNanos < SOFT_REFERENCE_IDLE_NANOS_MAX && isHeapUsed(50)) {
                exit.exit(heapExhausted, null);
            }
            sentinel = new SoftReference<>(new Object());
        }
        if (count != collections) {
            collections = count;
            beforeCollectionNanos = lastCheckNanos;
        }
        lastCheckNanos = now;
    }

    private void checkThrashing(long now, long count, long millis) {
        long elapsedNanos = now - windowStartNanos;
        if (elapsedNanos < THRASHING_NANOS) {
            return;
        }
        long percent = 100 * (millis - windowCollectionMillis) / (elapsedNanos / 1_000_000);
        if (percent >= THRASHING_PERCENT && count - windowCollections >= THRASHING_COLLECTIONS_MIN && isHeapUsed(75)) {
            exit.exit(thrashing, null);
        }
        windowStartNanos = now;
        windowCollections = count;
        windowCollectionMillis = millis;
    }

    private boolean isHeapUsed(int percent) {
        return jvm.totalMemory() - jvm.freeMemory() >= jvm.maxMemory() / 100 * percent;
    }

    /** Exits if direct memory stays full. The JDK, Netty and the store count their buffers separately, against the same limit. */
    private void checkDirectMemory(long now) {
        long used = Math.max(directBuffers.getMemoryUsed(), PlatformDependent.usedDirectMemory());
        used = Math.max(used, NativeMemory.usedBytes());
        if (used <= PlatformDependent.maxDirectMemory() - DIRECT_CHUNK_BYTES) {
            directIsFull = false;
        } else if (!directIsFull) {
            directIsFull = true;
            directFullSinceNanos = now;
            System.gc(); // Frees the buffers that are no longer reachable.
        } else if (now - directFullSinceNanos >= DIRECT_GRACE_NANOS) {
            exit.exit(directExhausted, null);
        }
    }
}
