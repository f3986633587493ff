package io.balsa.server.options;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import io.balsa.report.health.ControlGroup;
import io.netty.util.internal.PlatformDependent;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;

/**
 * The memory that the JVM may use, from which the sizes of the server's buffers are derived.
 *
 * @param totalBytes the container's memory limit, or else the machine's memory
 */
public record MemoryLimits(long totalBytes, long heapBytes, long directBytes) {
    /** The flush of a larger checkpoint would delay the log for longer than the shortest election timeout. */
    private static final long WRITE_BUFFER_BYTES_MAX = 32 << 20;

    /** The key index, responses and watches need most of the direct memory. */
    private static final int DIRECT_DIVISOR = 8;

    /** A server needs about twice its heap without the buffer. */
    private static final int HEAP_TIMES = 2;

    /** A checkpoint copies the buffer into LMDB's dirty pages, and from there into the page cache. */
    private static final int SPARE_DIVISOR = 4;

    /** The off-heap memory of the JVM itself and of the default buffer for watches. */
    private static final long FIXED_BYTES = 128 << 20;

    private static final long CLIENT_BUDGET_BYTES_MIN = 128 << 20;

    private static final long BUFFER_POOL_SPARE_BYTES_MIN = 512 << 20;

    public static MemoryLimits ofThisJvm() {
        return new MemoryLimits(
                Math.min(
                        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                                .getTotalMemorySize(),
                        Math.min(maxRam(), new ControlGroup(Path.of("/"), "self").memoryBytes())),
                Runtime.getRuntime().maxMemory(),
                PlatformDependent.maxDirectMemory());
    }

    /** Returns {@code -XX:MaxRAM}, which declares a limit that the JVM cannot detect. */
    private static long maxRam() {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            long bytes =
                    jvm == null ? 0 : Long.parseLong(jvm.getVMOption("MaxRAM").getValue());
            return bytes > 0 ? bytes : Long.MAX_VALUE;
        } catch (IllegalArgumentException noSuchFlag) {
            return Long.MAX_VALUE;
        }
    }

    /** Returns the budget for requests and responses: the heap size, unless little memory is left outside the heap. */
    public long clientBudgetBytes() {
        return Math.min(heapBytes, Math.max(CLIENT_BUDGET_BYTES_MIN, totalBytes - heapBytes - FIXED_BYTES));
    }

    /** Returns whether there is memory for the unused buffers that a pool keeps. */
    public boolean allowsBufferPool() {
        return totalBytes - HEAP_TIMES * heapBytes >= BUFFER_POOL_SPARE_BYTES_MIN;
    }

    /** Returns the default of {@code --write-buffer-mb}. */
    long writeBufferBytes() {
        long spareBytes = Math.max(0, totalBytes - HEAP_TIMES * heapBytes);
        return Math.min(WRITE_BUFFER_BYTES_MAX, Math.min(directBytes / DIRECT_DIVISOR, spareBytes / SPARE_DIVISOR));
    }
}
