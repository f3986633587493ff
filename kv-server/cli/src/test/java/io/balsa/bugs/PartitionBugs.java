package io.balsa.bugs;

import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs in the partition recipe, and in the waits that it uses. */
final class PartitionBugs {
    private static final String CATEGORY = "partitions";
    private static final String SIMULATION = "clientsim.ClientSimulationTest.firstSeedsPass";
    private static final String TEST = "recipes.PartitionsTest.";
    private static final String SHARE = "client/internal/partition/Share.java";
    private static final String MEMBER = "client/internal/partition/GroupMember.java";

    private PartitionBugs() {}

    static List<Bug> all() {
        return List.of(
                tested("a rebalance forgets the previous assignment", CATEGORY, SIMULATION)
                        .by("client/internal/partition/Group.java", "(assignment == null ? new", "(true ? new"),
                tested("a handover has no grace period", CATEGORY, SIMULATION)
                        .by(SHARE, "run.requestStop(reason);", "campaign.withdraw();"),
                tested(
                                "a worker with a duplicate name requests partitions",
                                CATEGORY,
                                TEST + "aDuplicateNameWaitsWithAnErrorUntilTheFirstHasGone")
                        .by(
                                MEMBER,
                                "registered == null || !registered.instance().equals(instance)",
                                "registered == null"),
                tested(
                                "a worker watches each lock separately",
                                CATEGORY,
                                TEST + "aWorkerWaitsForAllItsLocksOnOneStream")
                        .by(SHARE, "false, keys.lockPrefix())", "false, null)"),
                tested("a lost fence is logged as a failure", CATEGORY, TEST + "aLostFenceIsOneLineInTheLog")
                        .by("client/internal/recipe/Campaign.java", "|| cause instanceof FenceLostException", ""),
                tested(
                                "a waiter fails if its stream shows a free lock",
                                CATEGORY,
                                "recipes.SharedWaitsTest.aWaiterRejoinsIfItsStreamBeginsWithAFreeLock")
                        .by(
                                "client/internal/lock/LockAcquisition.java",
                                "null : seen.entry()",
                                "null : Objects.requireNonNull(seen.entry())"));
    }
}
