package io.balsa.bugs;

import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs in the handling of slow and stalled servers. */
final class SlowServerBugs {
    private static final String CATEGORY = "slow servers";
    private static final String RESPONSE_TEST =
            "node.loop.BlockedLoopTest.eachResponseLeavesTheEventLoopBeforeTheNextFlushBegins";
    private static final String STALL_TEST =
            "node.loop.BlockedLoopTest.stalledLeaderStopsClaimingToLeadAndEndsEachRequestWithItsTrueOutcome";
    private static final String POLICY = "server/handover/HandoverPolicy.java";
    private static final String POLICY_TEST = "server.handover.HandoverPolicyTest.";

    private SlowServerBugs() {}

    static List<Bug> all() {
        return List.of(
                tested("flushes follow each other without a poll", CATEGORY, RESPONSE_TEST)
                        .by(
                                "node/loop/RaftThread.java",
                                "hasMoreWork || turn.blocks() || inbox.needsTurn()",
                                "hasMoreWork"),
                tested("responses wait for the next flush", CATEGORY, RESPONSE_TEST)
                        .by("node/loop/RaftThread.java", "turn.blocks() && turn.hasResponses()", "false"),
                tested("a stalled server reports a logged write as not applied", CATEGORY, STALL_TEST)
                        .by("node/loop/QueuedRequest.java", " && start()", ""),
                tested(
                                "a leader trusts reports from before it became slow",
                                CATEGORY,
                                POLICY_TEST + "reportsFromBeforeACommonSlowdownCauseNoHandover")
                        .by(POLICY, "peer.requestedAtMillis() > lastFastMillis - SpeedMeter.PERIOD_MILLIS", "true"),
                tested(
                                "handovers have no cooldown",
                                CATEGORY,
                                POLICY_TEST + "slownessThatFollowsLeadershipCausesEverFewerHandovers")
                        .by(POLICY, "slowHandovers.start(nowMillis);", ""));
    }
}
