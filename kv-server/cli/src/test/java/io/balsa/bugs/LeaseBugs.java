package io.balsa.bugs;

import static io.balsa.bugs.Bug.scripted;
import static io.balsa.bugs.Bug.simulated;

import io.balsa.bugs.Bug.Patch;
import java.util.List;

/** Planted bugs that make lease reads stale. */
final class LeaseBugs {
    private static final String LEASE = "raft/ReadLease.java";
    private static final String LEASES = "raft/ReadLeases.java";

    private LeaseBugs() {}

    static List<Bug> all() {
        return List.of(
                simulated("a read lease starts when the response arrives", "9, 26", "LeaseIsExclusive", "ReadsAreFresh")
                        .within(300)
                        .from(205)
                        .by(
                                LEASE,
                                "sent + config.leaseNanos(leaseGrantNanos)",
                                "now() + config.leaseNanos(leaseGrantNanos)"),
                simulated("a read lease ignores clock drift", "26", "LeaseIsExclusive", "ReadsAreFresh")
                        .within(1_000)
                        .from(305)
                        .by(
                                "raft/ReadLeaseConfig.java",
                                "counted / (100 + clockDriftPercent) * (100 - clockDriftPercent)",
                                "counted"),
                scripted(
                                "a read lease ignores a slow leader clock (script)",
                                "26",
                                "30-read-lease-with-clock-drift.txt")
                        .by(
                                "raft/ReadLeaseConfig.java",
                                "counted / (100 + clockDriftPercent) * (100 - clockDriftPercent)",
                                "counted"),
                simulated("a read lease survives a leadership transfer", "9", "LeaseIsExclusive", "ReadsAreFresh")
                        .from(800)
                        .by("raft/LeadershipTransfer.java", "            leader.readLease().release();\n", ""),
                scripted(
                                "read leases resume after a transfer times out",
                                "9",
                                "27-read-lease-and-leadership-transfer.txt")
                        .by(
                                new Patch(
                                        "raft/LeadershipTransfer.java",
                                        "        target = null;\n        return true;",
                                        "        target = null;\n        leader.readLease().takeBack();\n        return true;"),
                                new Patch(
                                        LEASE,
                                        "    /** Returns whether the lease",
                                        "    void takeBack() { released = false; }\n"
                                                + "    /** Returns whether the lease")),
                simulated("a pause counts as one tick", "26", "LeaseIsExclusive", "ReadsAreFresh")
                        .within(300)
                        .by(
                                LEASES,
                                "Math.max(nowNanos, clockNanos - originNanos);",
                                "Math.max(nowNanos, Math.min(clockNanos - originNanos, nowNanos + 10_000_000));"),
                scripted(
                                "a restarted server votes before its lease grant expires",
                                "5",
                                "28-read-lease-and-follower-restart.txt")
                        .by(LEASES, "Math.max(leaseGrantExpiryNanos, config.previousLeaseGrantNanos());", "0;"),
                simulated("a closed connection cancels a read lease grant", "26", "LeaseIsExclusive", "ReadsAreFresh")
                        .within(300)
                        .by(
                                new Patch(
                                        "raft/Raft.java",
                                        "        role.connectionClosed(peer);\n",
                                        "        readLeases.endPledge();\n        role.connectionClosed(peer);\n"),
                                new Patch(
                                        LEASES,
                                        "    /** Returns the elapsed time",
                                        "    void endPledge() { leaseGrantExpiryNanos = 0; }\n"
                                                + "    /** Returns the elapsed time")),
                simulated("the leader ignores the granted lease duration", "26", "LeaseIsExclusive", "ReadsAreFresh")
                        .within(500)
                        .from(110)
                        .by(LEASE, "config.leaseNanos(leaseGrantNanos)", "config.leaseNanos(config.leaseGrantNanos())"),
                scripted("one grant is enough for a read lease", "thesis §6.4.1", "29-read-lease-needs-a-majority.txt")
                        .by(
                                LEASE,
                                "leader.majorityReached(Long.MAX_VALUE, follower -> follower.leaseGrantExpiryNanos)",
                                "raft.peers().stream().mapToLong(peer -> leader.progressOf(peer).leaseGrantExpiryNanos)"
                                        + ".max().orElse(Long.MAX_VALUE)"),
                simulated("a lease read is served before a commit in the current term", "7", "ReadsAreFresh")
                        .within(300)
                        .by(LEASE, "                && leader.hasCommittedInCurrentTerm()\n", ""),
                simulated("a lease read does not wait until its index is applied", "§8", "ReadsAreFresh")
                        .within(300)
                        .by(
                                "node/read/WaitingReads.java",
                                "batch.readIndex = readIndex;\n            batches",
                                "batch.readIndex = 0;\n            batches"),
                scripted("a read lease grant blocks only pre-votes", "15", "31-lease-grant-blocks-vote.txt")
                        .by(
                                new Patch("raft/VoteRules.java", " && !isBoundByLease", ""),
                                new Patch(
                                        "raft/Raft.java",
                                        "voteRules.ignores(vote)",
                                        "voteRules.ignores(vote) && role.hasLiveLeader()")),
                scripted("a server starts an election before its grant expires", "15", "26-read-leases.txt")
                        .by(
                                "raft/Follower.java",
                                "boolean hasLeaseGrant = raft.readLeases().hasActiveLeaseGrant();",
                                "boolean hasLeaseGrant = false;"));
    }
}
