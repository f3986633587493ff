package io.balsa.server.vitals;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/** Measures the heap allocation of a server's event loops, which excludes that of an embedding application. Thread-safe. */
final class LoopAllocation {
    private final Set<Long> threadIds = ConcurrentHashMap.newKeySet();

    /** Looks the bean up once, and only at its first use, which is slow. */
    private static final class Beans {
        static final Object THREADS = ManagementFactory.getThreadMXBean();
    }

    LoopAllocation(List<Executor> loops) {
        loops.forEach(
                loop -> loop.execute(() -> threadIds.add(Thread.currentThread().threadId())));
    }

    /** Returns the total so far, or 0 if the JVM does not measure it. */
    long bytes() {
        long bytes = 0;
        if (Beans.THREADS instanceof ThreadMXBean threads && threads.isThreadAllocatedMemorySupported()) {
            for (long id : threadIds) {
                bytes += Math.max(0, threads.getThreadAllocatedBytes(id));
            }
        }
        return bytes;
    }
}
