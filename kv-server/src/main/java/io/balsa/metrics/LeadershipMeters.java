package io.balsa.metrics;

import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;

/** Elections, and the pauses that many of them come from. */
public final class LeadershipMeters {
    private final Meters meters;
    private final Timer pauses;

    LeadershipMeters(Meters meters) {
        this.meters = meters;
        pauses = meters.timer(
                "balsa.process.pauses",
                "Duration of process pauses of 20 ms or more, such as garbage collection pauses",
                Meters.REQUEST_BUCKETS);
    }

    /** The whole process stood still. */
    public void paused(long nanos) {
        pauses.record(nanos, TimeUnit.NANOSECONDS);
    }

    /**
     * This server's part in an election is over.
     *
     * @param trigger one of a few words
     * @param outcome {@code won}, {@code followed} or {@code none}
     * @param durationMillis until it knew the leader; negative: not known
     * @param leaderlessMillis since it had last heard from a leader; negative: not known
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
                "Time from the last message of the previous leader until the new leader was known",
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
