package io.balsa.bugs;

import java.util.List;

/** Planted bugs in telling followers of a commit. */
final class CommitNoticeBugs {
    private static final String CATEGORY = "commit notices";
    private static final long FIRST_SEED = 13_000_000_000L;
    private static final String NOTICES = "node/loop/CommitNotices.java";
    private static final String TEST = "node.loop.CommitNoticesTest.";

    private CommitNoticeBugs() {}

    static List<Bug> all() {
        return List.of(
                simulated("no commit notice is sent").by(NOTICES, "raft.announceCommit(index);", ""),
                simulated("a busy leader sends no commit notice")
                        .by(NOTICES, "isPending = raft.replication()", "isPending = !isBusy && raft.replication()"),
                simulated("a learner gets no commit notice")
                        .by(
                                "raft/Leader.java",
                                "needsNotice = progress.",
                                "needsNotice = raft.membership().isVoter(peer) && progress."),
                Bug.tested(
                                "every change of a burst gets a commit notice",
                                CATEGORY,
                                TEST + "burstGetsNoticesOnlyForItsFirstAndLastChange")
                        .by(NOTICES, "nowNanos + BUSY_NANOS", "nowNanos"),
                Bug.tested(
                                "the lease clock causes commit notices",
                                CATEGORY,
                                TEST + "leaseGetsNoticesOnlyForItsGrantAndItsExpiry")
                        .by(NOTICES, "stateMachine.revision() == revision", "raft.commitIndex() == index"),
                Bug.tested(
                                "a delayed commit notice waits for a tick",
                                CATEGORY,
                                TEST + "threadWakesUpForADelayedNotice")
                        .by("node/loop/RaftThread.java", "delayNanos == RaftLoop.NEVER", "delayNanos > 0"));
    }

    private static Bug.Builder simulated(String name) {
        return Bug.simulated(name, CATEGORY, "NoFollowerWaitsForAHeartbeat").from(FIRST_SEED);
    }
}
