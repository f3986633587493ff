package io.balsa.report.health;

import java.util.List;

/**
 * What a server knows about its own condition without asking its Raft thread.
 *
 * @param stalledMillis for how long that thread has been blocked, or 0 if the server is not stalled
 * @param leaseHoldMillis for how long this leader has been holding the lease clock, or 0
 * @param isSlowFollower whether clients would be served clearly faster by the leader
 * @param leaderContactMillis the time since the last message from a leader, or 0 on the leader
 * @param offeredPriority the leader priority that currently applies, which may be lower than the configured one
 * @param reachable the IDs of the servers that have responded to this one in the last few seconds
 * @param mayHoldLastCopy whether this server has lost its files, and none of those has a leader or newer data
 */
public record Vitals(
        Speed speed,
        long stalledMillis,
        long leaseHoldMillis,
        double leaseHoldSecondsTotal,
        boolean isSlowFollower,
        long leaderContactMillis,
        int offeredPriority,
        List<String> reachable,
        boolean mayHoldLastCopy) {
    public static final Vitals INITIAL = new Vitals(Speed.FAST, 0, 0, 0, false, 0, 0, List.of(), false);
}
