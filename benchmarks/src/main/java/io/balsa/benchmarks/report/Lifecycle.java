package io.balsa.benchmarks.report;

import java.util.List;

/** The measurements of one cluster from its start, through a light load and a burst, to a burst on a new leader. */
public record Lifecycle(
        String system, String workload, int round, double startSeconds, Light light, Burst first, Burst afterFailover) {
    long failed() {
        return light.failed() + first.failed() + afterFailover.failed();
    }

    /**
     * The results of the light load.
     *
     * @param seconds the duration
     * @param early the latencies in the first {@link #EARLY_SECONDS}
     * @param running the latencies from {@link #RUNNING_SECOND} on, which are NaN if the load had ended by then
     */
    public record Light(int seconds, double perSecond, long failed, Medians early, Medians running) {
        public static final int EARLY_SECONDS = 20;
        public static final int RUNNING_SECOND = 60;
    }

    /** The median latencies of a put, of a get, and of acquiring and releasing a lock. */
    public record Medians(double putMillis, double getMillis, double lockMillis) {}

    /**
     * The results of one burst.
     *
     * @param completed the operations that succeeded in each second
     * @param compilerShare the JIT compilers' share of the servers' CPU time
     */
    public record Burst(List<Long> completed, long failed, double compilerShare) {
        static final int WINDOW_SECONDS = 10;

        /** Returns the rate in the ten seconds from {@code second} on, or NaN if the burst had ended by then. */
        public double perSecondFrom(int second) {
            return completed.stream()
                    .skip(Math.max(0, second))
                    .limit(WINDOW_SECONDS)
                    .mapToLong(Long::longValue)
                    .average()
                    .orElse(Double.NaN);
        }
    }
}
