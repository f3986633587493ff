package io.balsa.bugs;

import static io.balsa.bugs.Bug.scripted;
import static io.balsa.bugs.Bug.simulated;

import io.balsa.bugs.Bug.Patch;
import java.util.List;

/** Planted bugs in counting a follower's read request as its confirmation of the leader. */
final class FollowerReadBugs {
    private static final String LEADER = "raft/Leader.java";
    private static final String CATEGORY = "follower reads";
    private static final String CONFIRMED = "confirmedRound(from) == Long.MAX_VALUE";

    private FollowerReadBugs() {}

    static List<Bug> all() {
        return List.of(
                counts("a read request from another term")
                        .from(100)
                        .by(
                                new Patch(
                                        "raft/Raft.java",
                                        "sendAfterWrite(leader, new Message.ReadIndex(currentTerm(), id));",
                                        "peers().forEach(peer -> sendAfterWrite(peer, new Message.ReadIndex(currentTerm(), id)));"),
                                new Patch(
                                        "raft/Raft.java",
                                        "message instanceof Message.PreVote ||",
                                        "message instanceof Message.ReadIndex || message instanceof Message.PreVote ||")),
                counts("a learner's read request")
                        .by(
                                LEADER,
                                CONFIRMED,
                                CONFIRMED
                                        + " || !raft.membership().isVoter(from) && peers.containsKey(from) && raft.membership().majority() == 2"),
                counts("a read request from a replaced disk")
                        .by(
                                "raft/Message.java",
                                "ReadIndex _ -> true;",
                                "ReadIndex _ -> !(this instanceof ReadIndex);"),
                counts("a leader that is being removed")
                        .from(150)
                        .by(
                                LEADER,
                                CONFIRMED,
                                CONFIRMED
                                        + " || !raft.membership().isVoter(raft.self()) && raft.membership().isVoter(from) && raft.membership().majority() == 2"),
                counts("one of four followers")
                        .by(
                                LEADER,
                                CONFIRMED,
                                CONFIRMED + " || peers.containsKey(from) && raft.membership().voters().size() == 5"),
                simulated("a follower's read does not wait for the leader's first commit", CATEGORY, "ReadIndexIsFresh")
                        .within(300)
                        .by(
                                LEADER,
                                "if (!hasCommittedInCurrentTerm()) {",
                                "if (!hasCommittedInCurrentTerm() && !(peers.containsKey(from) && " + CONFIRMED
                                        + ")) {"),
                simulated("a follower's read shares a request that was sent before it", CATEGORY, "ReadsAreFresh")
                        .within(300)
                        .by("node/read/WaitingReads.java", "        readByLease();", """
                                readByLease();
                                if (!raft.isLeader() && !batches.isEmpty() && !batches.get(0).confirmed()) {
                                    batches.get(0).reads.addAll(incoming);
                                    incoming.clear();
                                }"""),
                scripted("a follower's read waits for a heartbeat with the commit index", CATEGORY, "07-read-index.txt")
                        .by(LEADER, " || progress.awaitsCommitIndex()", ""));
    }

    private static Bug.Builder counts(String what) {
        return simulated(what + " completes a read's quorum", CATEGORY, "ReadsHaveAQuorum", "ReadIndexIsFresh")
                .within(300);
    }
}
