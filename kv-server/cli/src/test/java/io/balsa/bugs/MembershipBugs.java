package io.balsa.bugs;

import static io.balsa.bugs.Bug.scripted;
import static io.balsa.bugs.Bug.simulated;
import static io.balsa.bugs.Bug.tested;

import io.balsa.bugs.Bug.Patch;
import java.util.List;

/** Planted bugs in membership changes and in the handling of wiped disks. */
final class MembershipBugs {
    private static final String CHANGES = "raft/MembershipChanges.java";

    private MembershipBugs() {}

    static List<Bug> changes() {
        return List.of(
                scripted(
                                "a membership change precedes a commit in the current term",
                                "10",
                                "18-concurrent-add-and-remove.txt")
                        .by(CHANGES, "if (raft.commitIndex() < firstIndex) {", "if (false) {"),
                simulated("two membership changes run concurrently", "10", "OneChangeAtATime")
                        .by(CHANGES, "if (raft.commitIndex() < raft.membership().revision()) {", "if (false) {"),
                simulated(
                                "a learner counts towards the quorum",
                                "thesis §4.2.1",
                                "CommittedIsOnAMajority",
                                "ReadsHaveAQuorum")
                        .within(300)
                        .by("raft/Leader.java", "        return raft.membership().majorityReached(reached);", """
                                        for (var peer : peers.entrySet()) {
                                            if (!raft.membership().isVoter(peer.getKey())) {
                                                java.util.Arrays.sort(reached);
                                                long has = peerValue.applyAsLong(peer.getValue());
                                                reached[0] = Math.max(reached[0], has);
                                            }
                                        }
                                        return raft.membership().majorityReached(reached);"""),
                simulated("a leader that is being removed counts itself", "thesis §4.2.2", "CommittedIsOnAMajority")
                        .within(300)
                        .by("raft/Leader.java", "        return raft.membership().majorityReached(reached);", """
                                        if (!raft.membership().isVoter(raft.self())) {
                                            java.util.Arrays.sort(reached);
                                            reached[0] = Math.max(reached[0], ownValue);
                                        }
                                        return raft.membership().majorityReached(reached);"""),
                simulated(
                                "a membership change survives the truncation of its entry",
                                "11",
                                "MembershipMatchesLog",
                                "Check")
                        .within(300)
                        .by("raft/RaftLog.java", "        memberships.truncatedFrom(index);\n", ""),
                simulated("a membership change takes effect only when committed", "11", "MembershipMatchesLog", "Check")
                        .by(
                                new Patch(
                                        "raft/Raft.java",
                                        "return log.memberships().latest();",
                                        "return log.memberships().upTo(commitIndex);"),
                                new Patch(
                                        "raft/Memberships.java",
                                        "    Membership latest() {",
                                        "    Membership upTo(long index) {\n"
                                                + "        return known.stream().filter(one -> one.revision() <= index)"
                                                + ".reduce((one, next) -> next).orElse(known.get(0));\n"
                                                + "    }\n\n"
                                                + "    Membership latest() {")),
                simulated("the state forgets the membership", "11", "MembershipMatchesLog")
                        .by(
                                "kv/machine/KvStateMachine.java",
                                "        records.put(Tables.MEMBERSHIP, record.array());\n",
                                ""),
                scripted("the membership's revision is not compared", "11", "17-rejected-membership-changes.txt")
                        .by(CHANGES, "expectedRevision != current.revision()", "false"),
                scripted("a membership change may lose the quorum", "11", "17-rejected-membership-changes.txt")
                        .by(CHANGES, "return aliveVoters >= next.majority()", "return aliveVoters >= 0"),
                tested(
                                "a membership change counts a voter that has just died",
                                "11",
                                "raft.UnconfirmedChangeTest.removalDoesNotCountAVoterThatHasJustDied")
                        .by(CHANGES, ".ackedRound >= request.round()", ".ackedRound >= 0"),
                scripted("a learner is promoted before it has caught up", "11", "17-rejected-membership-changes.txt")
                        .by(CHANGES, "progress.caughtUpTicks == 0", "false"),
                scripted("a server that was removed calls elections", "thesis §4.2.3", "16-membership.txt")
                        .by(
                                "raft/Raft.java",
                                "return log.memberships().mayCampaign(self, directoryId, commitIndex);",
                                "return true;"),
                scripted("a learner never calls an election", "thesis §4.2.2", "36-learner-leads-when-no-voter-can.txt")
                        .by(
                                "raft/Follower.java",
                                "skippedElections >= LEARNER_ELECTION_TIMEOUTS && isLearner()",
                                "false"),
                scripted("a removed leader does not step down", "thesis §4.2.2", "16-membership.txt")
                        .by("raft/Leader.java", "!transfer.isInProgress() && isRemoved()", "false"),
                scripted(
                                "a server does not complete its own removal",
                                "thesis §4.2.2",
                                "23-leader-completes-own-removal.txt")
                        .by("raft/Memberships.java", "if (membership.revision() <= commitIndex) {", "if (true) {"));
    }

    static List<Bug> wipedDisks() {
        return List.of(
                simulated(
                                "a server on a wiped disk votes and acknowledges as before",
                                "18",
                                "CommittedIsOnAMajority",
                                "LeaderCompleteness",
                                "StateMachineSafety",
                                "ElectionSafety",
                                "Check")
                        .by(
                                new Patch(
                                        "raft/Raft.java",
                                        "return log.memberships().knowsDisk(self, directoryId);",
                                        "return true;"),
                                new Patch("raft/Raft.java", "if (isFromUnknownDisk(envelope)) {", "if (false) {")),
                simulated(
                                "an acknowledgement from a wiped disk counts",
                                "18",
                                "CommittedIsOnAMajority",
                                "LeaderCompleteness",
                                "StateMachineSafety",
                                "Check")
                        .from(19)
                        .by("raft/Raft.java", "if (isFromUnknownDisk(envelope)) {", "if (false) {"),
                scripted("a server with a wiped disk never rejoins", "18", "22-wiped-server-rejoins-as-learner.txt")
                        .by(CHANGES, "if (directoryId != null\n", "if (false\n"),
                scripted(
                                "a late message from a replaced disk demotes a voter",
                                "18",
                                "35-late-response-from-wiped-disk.txt")
                        .by(CHANGES, "                && reply.round() >= other.round()", ""));
    }
}
