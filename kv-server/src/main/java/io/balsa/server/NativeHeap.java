package io.balsa.server;

import io.balsa.base.platform.NativeCalls;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Returns free native memory to the operating system while an embedded server starts. glibc would otherwise keep about
 * 20 MiB that the JIT compilers used during startup. The launchers of a standalone server use a JVM flag instead.
 */
public final class NativeHeap {
    private static final int TRIMS = 8;
    private static final long INTERVAL_SECONDS = 4;

    private NativeHeap() {}

    /** Trims the native heap several times, or until {@code stopped} is counted down. Does nothing without glibc. */
    public static void trimDuringStartup(CountDownLatch stopped) {
        try {
            for (int i = 0; i < TRIMS && !stopped.await(INTERVAL_SECONDS, TimeUnit.SECONDS); i++) {
                NativeCalls.LIBC.find("malloc_trim").ifPresent(trim -> NativeCalls.call(trim, 0));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
