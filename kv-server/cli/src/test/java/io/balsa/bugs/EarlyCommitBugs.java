package io.balsa.bugs;

import java.util.List;

/** Planted bugs in a leader that commits and applies entries before its own disk has them. */
final class EarlyCommitBugs {
    private static final String CATEGORY = "thesis §10.2.1, ahead of the disk";
    private static final long FIRST_SEED = 1_200_000_000;
    private static final String RAFT = "raft/Raft.java";
    private static final String LEADER = "raft/Leader.java";
    private static final String WRITER = "node/loop/LogWriter.java";
    private static final String STATE = "storage/state/BufferedState.java";
    private static final String LOOP_TEST = "node.loop.BackgroundFlushTest.";
    private static final String STATE_TEST = "storage.state.CheckpointLimitTest.";

    private EarlyCommitBugs() {}

    static List<Bug> all() {
        return List.of(
                tested(
                                "every commit waits for the leader's disk",
                                LOOP_TEST + "leaderAppliesWhatBothFollowersHaveFlushed")
                        .by(LEADER, "raft.log().isDiskFarBehind()", "true"),
                tested(
                                "applied entries fill the memory of a leader with a stalled disk",
                                LOOP_TEST + "commitsWaitForALeaderWhoseDiskIsFarBehind")
                        .by(LEADER, "raft.log().isDiskFarBehind()", "false"),
                simulated("a follower applies entries that are not on its disk", "AppliedIsWritten")
                        .by(RAFT, "return isLeader() ? commitIndex", "return true ? commitIndex"),
                simulated("a read index covers only the leader's disk", "ReadIndexIsFresh")
                        .by(
                                LEADER,
                                "Read(from, id, raft.commitIndex())",
                                "Read(from, id, Math.min(raft.commitIndex(), raft.log().writtenIndex()))"),
                simulated("the cache evicts applied entries that are not durable", "Check")
                        .by("raft/RaftLog.java", "Math.min(lastApplied, writtenIndex)", "lastApplied"),
                simulated("the loop allows checkpoints up to the commit index", "StoredStateIsLogged")
                        .by(
                                "node/loop/RaftLoop.java",
                                "limitCheckpoints(storage.last().index())",
                                "limitCheckpoints(raft.commitIndex())"),
                tested("a checkpoint overtakes the log", STATE_TEST + "closeStoresNothingThatTheLogLacks")
                        .by(STATE, "index <= loggedIndex ?", "true ?"),
                tested(
                                "a checkpoint waits until the log has caught up entirely",
                                STATE_TEST + "checkpointWaitsOnlyForItsOwnEntries")
                        .by(STATE, "index <= loggedIndex ?", "lastApplied <= loggedIndex ?"),
                tested("the final checkpoint ignores the log", STATE_TEST + "closeStoresNothingThatTheLogLacks")
                        .by(STATE, "if (abandoned) {", "loggedIndex = Long.MAX_VALUE; if (abandoned) {"),
                tested(
                                "a snapshot waits for a checkpoint that has not begun",
                                STATE_TEST + "snapshotReplacesAWaitingCheckpoint")
                        .by(STATE, "dropCheckpointThatAwaitsLog();\n        if (!closeDisk", "if (!closeDisk"),
                tested(
                                "a deposed leader stays ahead of its disk",
                                LOOP_TEST + "leaderStoresWhatItHasAppliedWhenItStepsDown")
                        .by("raft/Outbox.java", "return transitions.isEmpty();", "return true;"),
                tested(
                                "an unflushed copy stands in for a follower's lost log",
                                LOOP_TEST + "leaderStoresItsCopyBeforeAFollowerGivesUpItsStore")
                        .by(
                                "raft/Outbox.java",
                                "Message.LogLost _ -> false;",
                                "Message.LogLost _ -> message instanceof Message.LogLost;"),
                simulated("a leader with a hung disk stays while its followers commit", "HungDiskSilencesServer")
                        .by(WRITER, "? overdueNanosMax", "? Long.MAX_VALUE"),
                tested(
                                "a brief stall blocks a leader whose followers commit",
                                LOOP_TEST + "leaderThatIsAheadOfItsDiskWaitsForItAfterAnElectionTimeout")
                        .by(WRITER, "raft.replication().isAheadOfDisk()", "false"),
                tested(
                                "a leader ignores the failed flush of committed entries",
                                LOOP_TEST + "failedFlushEndsTheLoopOfALeaderThatDidNotNeedIt")
                        .by(
                                WRITER,
                                "written(flush.finish());",
                                "written(raft.replication().isAheadOfDisk() ? 0 : flush.finish());"),
                tested(
                                "every stall of a fast disk blocks the loop",
                                "storage.log.BackgroundAppendTest.oneStallMovesAThousandFlushesToTheBackground")
                        .by("storage/log/Flusher.java", "nanos >= STALL_NANOS", "false"));
    }

    private static Bug.Builder simulated(String name, String... properties) {
        return Bug.simulated(name, CATEGORY, properties).from(FIRST_SEED);
    }

    private static Bug.Builder tested(String name, String test) {
        return Bug.tested(name, CATEGORY, test);
    }
}
