package io.balsa.report.metrics;

import io.micrometer.core.instrument.Timer;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;

/**
 * Records the CPU time of slow Raft loop iterations, which distinguishes too much work from a slow disk or a starved
 * process. Reading a thread's CPU time is a system call, so it is not read in every iteration, and a sample may include
 * up to 5 ms of earlier work. Owned by the Raft thread.
 */
final class TurnCpu {
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final Timer timer;
    private long sampledAtNanos = System.nanoTime();
    private long cpuNanos = -1;

    TurnCpu(Meters meters) {
        timer = meters.timer(
                "balsa.raft.slow.turn.cpu",
                "CPU time of Raft loop iterations that took 5 ms or more",
                Meters.millis(5, 10, 20, 50, 100, 250, 1000));
    }

    void begins(long nowNanos) {
        if (nowNanos - sampledAtNanos >= SLOW_NANOS && threads.isCurrentThreadCpuTimeSupported()) {
            sampledAtNanos = nowNanos;
            cpuNanos = threads.getCurrentThreadCpuTime();
        }
    }

    void ended(long turnNanos) {
        if (turnNanos >= SLOW_NANOS && cpuNanos >= 0) {
            timer.record(Math.min(turnNanos, threads.getCurrentThreadCpuTime() - cpuNanos), TimeUnit.NANOSECONDS);
        }
    }
}
