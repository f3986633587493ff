package io.balsa.bugs;

import static io.balsa.bugs.Bug.simulated;
import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs in the handling of a follower that has lost the end of its log. */
final class LogLossBugs {
    private static final String CATEGORY = "lost log";
    private static final String REJOIN_TEST = "raft.LogLossTest.followerIsToldAndRejoinsWithANewDirectory";

    private LogLossBugs() {}

    static List<Bug> all() {
        return List.of(
                simulated("a delayed rejection counts as a lost log", CATEGORY, "NoFalseLogLoss")
                        .by("raft/LogLossDetector.java", "reply.round() >= confirmingRound && ", ""),
                tested(
                                "a repair promotes a permanent learner",
                                CATEGORY,
                                "raft.LogLossTest.permanentLearnerStaysOneWithANewDirectory")
                        .by("raft/Member.java", "isVoter() ? Role.JOINING : role", "Role.JOINING"),
                tested("an idle leader never confirms a lost log", CATEGORY, REJOIN_TEST)
                        .by("raft/Leader.java", " || suspectsLogLoss()", ""),
                tested("a delayed notice empties the replacement disk", CATEGORY, REJOIN_TEST)
                        .by("raft/Raft.java", "notice.directoryId().equals(directoryId)", "true"),
                tested(
                                "a lost entry still counts towards a commit",
                                CATEGORY,
                                "raft.LogLossTest.lostAcknowledgementCommitsNothing")
                        .by("raft/Progress.java", "matchIndex = 0;", ""));
    }
}
