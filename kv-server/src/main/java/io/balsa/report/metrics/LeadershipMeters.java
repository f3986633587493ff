package io.balsa.report.metrics;

import io.balsa.kv.ReleaseReason;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Metrics of Raft elections and lost locks, and of the process pauses that often cause elections. */
public final class LeadershipMeters {
    private final Meters meters;
    private final Timer pauses;
    private final Counter expiredHolders;
    private final Map<ReleaseReason.Cause, Counter> failedHolders = new EnumMap<>(ReleaseReason.Cause.class);

    LeadershipMeters(Meters meters) {
        this.meters = meters;
        expiredHolders = meters.counter(
                "balsa.locks.expired",
                "Lock holders and elected applications whose lease expired. Every server counts the same events, except those from before its start",
                null);
        for (ReleaseReason.Cause cause : ReleaseReason.Cause.values()) {
            if (cause.isAbnormal()) {
                failedHolders.put(
                        cause,
                        meters.counter(
                                "balsa.locks.failed",
                                "Lock holders and elected applications that reported a failure when they released the lock. Every server counts the same events",
                                null,
                                "cause",
                                cause.apiName()));
            }
        }
        pauses = meters.timer(
                "balsa.process.pauses",
                "Duration of process pauses of 20 ms or more, such as garbage collection pauses",
                Meters.REQUEST_BUCKETS);
    }

    public void holderExpired() {
        expiredHolders.increment();
    }

    public void holderFailed(ReleaseReason.Cause abnormal) {
        Objects.requireNonNull(failedHolders.get(abnormal)).increment();
    }

    public void paused(long nanos) {
        pauses.record(nanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Records an election that this server took part in.
     *
     * @param trigger a label from a small, fixed set
     * @param outcome {@code won}, {@code followed} or {@code none}
     * @param durationMillis the time until the leader was known, or negative if unknown
     * @param leaderlessMillis the time since the last message from a leader, or negative if unknown
     */
    public void election(String trigger, String outcome, long durationMillis, long leaderlessMillis) {
        meters.counter(
                        "balsa.elections",
                        "Raft elections that this server took part in. For the number of successful elections in the cluster, sum outcome=won over all servers",
                        null,
                        "trigger",
                        trigger,
                        "outcome",
                        outcome)
                .increment();
        time(
                "balsa.elections.duration",
                "Time from the start of an election until the new leader was known",
                outcome,
                durationMillis);
        time(
                "balsa.elections.leaderless",
                "Time from this server's last message from the previous leader until it knew the new leader",
                outcome,
                leaderlessMillis);
    }

    private void time(String name, String description, String outcome, long millis) {
        if (millis >= 0) {
            meters.timer(name, description, Meters.REQUEST_BUCKETS, "outcome", outcome)
                    .record(millis, TimeUnit.MILLISECONDS);
        }
    }
}
