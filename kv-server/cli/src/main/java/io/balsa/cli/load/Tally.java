package io.balsa.cli.load;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Records the outcomes and latencies of operations. Thread-safe. */
public final class Tally {
    private static final int SIGNIFICANT_DIGITS = 3;
    private static final long NANOS_MAX = TimeUnit.HOURS.toNanos(2);
    private static final int REASONS_MAX = 16;

    private final Recorder latencies = new Recorder(NANOS_MAX, SIGNIFICANT_DIGITS);
    private final LongAdder done = new LongAdder();
    private final LongAdder conflicts = new LongAdder();
    private final Map<String, LongAdder> failures = new ConcurrentHashMap<>();

    /** The operations of one interval. Failures are counted by reason; latencies are in nanoseconds. */
    public record Summary(long done, long conflicts, Map<String, Long> failures, Histogram latencies) {
        public long failed() {
            return failures.values().stream().mapToLong(Long::longValue).sum();
        }

        /** Returns the latency at this percentile, or 0 if none was recorded. */
        public long percentileNanos(double percent) {
            return latencies.getValueAtPercentile(percent);
        }
    }

    public void done(long nanos) {
        addLatency(nanos);
        done.increment();
    }

    void conflict(long nanos) {
        addLatency(nanos);
        conflicts.increment();
    }

    /** Counts a failure. Its latency is not recorded, because quick rejections would make a system look fast. */
    void failed(String reason) {
        String group = failures.size() < REASONS_MAX || failures.containsKey(reason) ? reason : "other";
        failures.computeIfAbsent(group, _ -> new LongAdder()).increment();
    }

    void addLatency(long nanos) {
        latencies.recordValue(Math.clamp(nanos, 1, NANOS_MAX));
    }

    /** Returns what was recorded since the previous call, and starts a new interval. */
    public Summary endInterval() {
        Map<String, Long> counts = new TreeMap<>();
        failures.forEach((reason, count) -> counts.put(reason, count.sum()));
        failures.clear();
        return new Summary(done.sumThenReset(), conflicts.sumThenReset(), counts, latencies.getIntervalHistogram());
    }
}
