package io.balsa.metrics;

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

/** What clients ask of the node: writes, which are proposals to Raft, and reads. */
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

    /** A write was committed {@code nanos} after it was proposed. */
    public void proposalCommitted(long nanos) {
        proposal.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** A write was refused, or its outcome is not known; {@code reason} is one of a few words. */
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

    /** A read of that consistency was served {@code nanos} after it reached the Raft thread; 0 when it had to wait for nothing. */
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

    /** The bounds of {@link #writes} and {@link #reads}, in microseconds. */
    public static List<Long> boundsMicros() {
        return Arrays.stream(Meters.REQUEST_BUCKETS)
                .map(bound -> TimeUnit.NANOSECONDS.toMicros(bound.toNanos()))
                .toList();
    }

    /** How many writes took up to each bound, and at last how many took longer; since the process began. */
    public List<Long> writes() {
        return counts(List.of(proposal));
    }

    /** The same for reads. */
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

    /** A read was refused; {@code reason} is one of a few words. */
    public void readFailed(String reason) {
        readFailures
                .computeIfAbsent(
                        reason,
                        r -> meters.counter(
                                "balsa.reads.failed", "Reads that were rejected or timed out", null, "reason", r))
                .increment();
    }
}
