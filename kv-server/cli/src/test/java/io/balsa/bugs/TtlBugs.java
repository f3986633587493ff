package io.balsa.bugs;

import static io.balsa.bugs.Bug.simulated;
import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs that expire keys too early, too late, or only on some servers. */
final class TtlBugs {
    private static final String TIME = "node/write/LeaseClock.java";
    private static final String HOLD = "node/write/LeaseHold.java";
    private static final String TABLE = "kv/machine/LeaseTable.java";

    private TtlBugs() {}

    static List<Bug> all() {
        return List.of(
                simulated("lease time includes the time between a server's terms as leader", "57", "LeasesLastTheirTtl")
                        .from(50)
                        .by(
                                TIME,
                                "            unreplicatedNanos = 0;\n            lastProposedIndex",
                                "            unreplicatedNanos += elapsedNanos;\n            lastProposedIndex"),
                tested(
                                "lease time includes a leader's pause",
                                "63",
                                "node.loop.LeaseClockTest.leaderStallDoesNotExpireLeases")
                        .by(TIME, "Math.min(nowNanos - lastTurnNanos, TURN_NANOS_MAX)", "nowNanos - lastTurnNanos"),
                tested(
                                "clients can hold the lease clock forever",
                                "151",
                                "node.loop.LeaseClockTest.lastingLagDelaysExpiryByAtMostAMinute")
                        .by(HOLD, "budgetNanos -= elapsedNanos;", ""),
                tested(
                                "a new leader commits lease time from its earlier term",
                                "57",
                                "node.loop.LeaseClockTest.timeFromAnEarlierTermIsNotCounted")
                        .by(
                                TIME,
                                "            unreplicatedNanos = 0;\n            lastProposedIndex",
                                "            lastProposedIndex"),
                simulated("keys with a TTL expire only during other writes", "58", "LeasesExpire")
                        .by(
                                TIME,
                                "if (stateMachine.lastApplied() >= lastProposedIndex",
                                "if (stateMachine.lastApplied() < 0"),
                simulated(
                                "a restart forgets which keys expire",
                                "59",
                                "EqualStates",
                                "OutcomesFollowTheLog",
                                "LeasesExpire")
                        .by(
                                TABLE,
                                "deadlines.add(lease.deadline(), lease.id());\n                return true;",
                                "return true;"),
                simulated("a renewed lease still expires", "57", "OutcomesFollowTheLog", "ReadsAreCommitted")
                        .by(TABLE, "first != null && first.deadline() == deadlines.firstDeadline()", "first != null"),
                simulated(
                                "a key expires with a lease that it was detached from",
                                "60",
                                "WatchesFollowTheLog",
                                "ReadsFollowTheLog")
                        .from(74)
                        .by(TABLE, "records.remove(Tables.keyOfLeaseRecord(lease, key));", ""));
    }
}
