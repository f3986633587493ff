package io.balsa.launch;

import com.sun.management.OperatingSystemMXBean;
import io.netty.util.internal.PlatformDependent;
import java.lang.management.ManagementFactory;

/** Derives the default of {@code --write-buffer-mb} from the memory that the JVM may use. */
final class WriteBufferSize {
    private static final long BYTES_MAX = 256 << 20;

    /** The key index, responses and watches need most of the direct memory. */
    private static final int DIRECT_DIVISOR = 8;

    /** A server needs about twice its heap without the buffer. */
    private static final int HEAP_TIMES = 2;

    /** A checkpoint copies the buffer into LMDB's dirty pages, and from there into the page cache. */
    private static final int SPARE_DIVISOR = 4;

    private WriteBufferSize() {}

    static long ofThisJvm() {
        return of(
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize(),
                Runtime.getRuntime().maxMemory(),
                PlatformDependent.maxDirectMemory());
    }

    /** @param totalBytes the container's memory limit, or else the machine's memory */
    static long of(long totalBytes, long heapBytes, long directBytes) {
        long spareBytes = Math.max(0, totalBytes - HEAP_TIMES * heapBytes);
        return Math.min(BYTES_MAX, Math.min(directBytes / DIRECT_DIVISOR, spareBytes / SPARE_DIVISOR));
    }
}
