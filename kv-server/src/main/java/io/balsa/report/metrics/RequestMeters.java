package io.balsa.report.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Metrics of client writes (Raft proposals) and reads. */
public final class RequestMeters {
    private final Meters meters;
    private final Timer proposal;
    private final Map<String, Counter> proposalFailures = new ConcurrentHashMap<>();
    private final Map<String, Timer> reads = new ConcurrentHashMap<>();
    private final Map<String, Counter> readFailures = new ConcurrentHashMap<>();

    RequestMeters(Meters meters) {
        this.meters = meters;
        proposal = meters.timer(
                "balsa.proposals.commit",
                "Write latency on the leader, from proposal to commit",
                Meters.REQUEST_BUCKETS);
    }

    /** Records the time from a write's proposal to its commit. */
    public void proposalCommitted(long nanos) {
        proposal.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Counts a write that was rejected or has an unknown outcome. {@code reason} is from a small, fixed set. */
    public void proposalFailed(String reason) {
        proposalFailures
                .computeIfAbsent(
                        reason,
                        r -> meters.counter(
                                "balsa.proposals.failed",
                                "Writes that were rejected or whose outcome is unknown",
                                null,
                                "reason",
                                r))
                .increment();
    }

    /** Records how long a read waited after it reached the Raft thread; 0 if it was served immediately. */
    public void readServed(String consistency, long nanos) {
        reads.computeIfAbsent(
                        consistency,
                        c -> meters.timer(
                                "balsa.reads.wait",
                                "Time that reads wait for quorum confirmation and for log entries to be applied",
                                Meters.REQUEST_BUCKETS,
                                "consistency",
                                c))
                .record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Returns the upper bounds of the buckets of {@link #writes} and {@link #reads}, in microseconds. */
    public static List<Long> boundsMicros() {
        return Arrays.stream(Meters.REQUEST_BUCKETS)
                .map(bound -> TimeUnit.NANOSECONDS.toMicros(bound.toNanos()))
                .toList();
    }

    /** Returns the number of writes in each latency bucket since startup. The last bucket has no upper bound. */
    public List<Long> writes() {
        return counts(List.of(proposal));
    }

    /** Returns the number of reads in each latency bucket, like {@link #writes}. */
    public List<Long> reads() {
        return counts(reads.values());
    }

    private static List<Long> counts(Collection<Timer> timers) {
        int bounds = Meters.REQUEST_BUCKETS.length;
        long[] counts = new long[bounds + 1];
        for (Timer timer : timers) {
            HistogramSnapshot snapshot = timer.takeSnapshot();
            CountAtBucket[] upToEach = snapshot.histogramCounts();
            long before = 0;
            for (int i = 0; i < bounds; i++) {
                long upTo = Math.round(upToEach[i].count());
                counts[i] += upTo - before;
                before = upTo;
            }
            counts[bounds] += Math.max(0, snapshot.count() - before);
        }
        return Arrays.stream(counts).boxed().toList();
    }

    /** Counts a rejected read. {@code reason} is from a small, fixed set. */
    public void readFailed(String reason) {
        readFailures
                .computeIfAbsent(
                        reason,
                        r -> meters.counter(
                                "balsa.reads.failed", "Reads that were rejected or timed out", null, "reason", r))
                .increment();
    }
}
