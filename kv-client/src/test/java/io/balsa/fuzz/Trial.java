package io.balsa.fuzz;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/**
 * Runs a fuzz test on an input, with allocation and CPU limits that grow with the input's size. An input that exceeds
 * them is retried a few times, to exclude class loading and JIT compilation. Not thread-safe.
 */
final class Trial {
    private static final int RUNS_MAX = 4;
    private static final long BASE_BYTES = 4 << 20;
    private static final long BYTES_PER_BYTE = 1 << 10;
    private static final long BASE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long NANOS_PER_BYTE = TimeUnit.MICROSECONDS.toNanos(10);

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final FuzzTest test;

    private final long bytesFactor;

    Trial(FuzzTest test) {
        this(test, 1);
    }

    /** @param bytesFactor multiplies the allocation limit */
    Trial(FuzzTest test, int bytesFactor) {
        this.test = test;
        this.bytesFactor = bytesFactor;
    }

    void run(byte[] input) throws Exception {
        long bytesMax = bytesFactor * (BASE_BYTES + BYTES_PER_BYTE * input.length);
        long nanosMax = BASE_NANOS + NANOS_PER_BYTE * input.length;
        for (int run = 1; ; run++) {
            long bytesBefore = THREADS.getCurrentThreadAllocatedBytes();
            long nanosBefore = THREADS.getCurrentThreadCpuTime();
            test.check(input.clone());
            long nanos = THREADS.getCurrentThreadCpuTime() - nanosBefore;
            long bytes = THREADS.getCurrentThreadAllocatedBytes() - bytesBefore;
            if (bytes <= bytesMax && nanos <= nanosMax) {
                return;
            }
            if (run == RUNS_MAX) {
                throw new AssertionError("an input of " + input.length + " bytes allocated " + bytes
                        + " bytes and used the CPU for " + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms");
            }
        }
    }
}
