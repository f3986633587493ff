package io.balsa.server.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.NodeStatus;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.report.elections.Handover;
import io.balsa.report.health.Speed;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The policy of n1, which has priority 5 and leads three voters. */
final class HandoverPolicyTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);
    private static final Speed FAST = new Speed(2, 0, 1);
    private static final Speed SLOW = new Speed(150, 0, 150);
    private static final long LAST_INDEX = 100;

    private static final class Other {
        Speed speed = FAST;

        int priority;
        List<NodeId> reachable = List.of(N2, N3);
        long matchIndex = LAST_INDEX;
        long sinceContactMillis;
    }

    private final HandoverPolicy policy = new HandoverPolicy(5);
    private final Other n2 = new Other();
    private final Other n3 = new Other();
    private Speed own = FAST;
    private boolean isBusy;
    private boolean leads = true;
    private long term = 1;
    private long reportAgeMillis = 300;
    private long nowMillis = -1_000_000;

    /** Returns the first decision within that time, or null. */
    private @Nullable Handover run(int seconds) {
        for (int step = 0; step < 10 * seconds; step++) {
            nowMillis += 100;
            Handover handover =
                    policy.decide(nowMillis, status(), own, isBusy, List.of(report(N2, n2), report(N3, n3)));
            if (handover != null) {
                return handover;
            }
        }
        return null;
    }

    private HandoverPolicy.Peer report(NodeId id, Other other) {
        return new HandoverPolicy.Peer(id, other.speed, other.priority, other.reachable, nowMillis - reportAgeMillis);
    }

    private NodeStatus status() {
        return new NodeStatus(
                N1,
                new NodeStatus.Leadership(leads ? "leader" : "follower", term, leads ? N1 : N2, 0),
                new NodeStatus.Log(1, LAST_INDEX, LAST_INDEX, 0),
                new NodeStatus.State(LAST_INDEX, 0, 0, 0, 0, 0),
                NodeStatus.Pending.NONE,
                NodeStatus.ReadLease.OFF,
                NodeStatus.Comparisons.NONE,
                Membership.of(N1, N2, N3),
                List.of(
                        new NodeStatus.Member(N1, LAST_INDEX, 0),
                        new NodeStatus.Member(N2, n2.matchIndex, n2.sinceContactMillis),
                        new NodeStatus.Member(N3, n3.matchIndex, n3.sinceContactMillis)),
                NodeStatus.Data.CURRENT);
    }

    @Test
    void slowLeaderHandsOverToTheFastestVoterDespiteItsOwnPriority() {
        assertThat(run(60)).isNull();
        own = SLOW;
        n2.speed = new Speed(9, 0, 9);
        assertThat(run(1)).isEqualTo(new Handover(N3, Handover.Reason.SLOW_DISK, 150, 2));
    }

    @Test
    void slowLeaderNeedsAMajorityThatIsFasterCaughtUpAndResponsive() {
        own = SLOW;
        n3.speed = new Speed(50, 0, 0);
        assertThat(run(60)).isNull();
        n3.speed = FAST;
        n3.matchIndex = LAST_INDEX - 1;
        assertThat(run(60)).isNull();
        n3.matchIndex = LAST_INDEX;
        n3.sinceContactMillis = 2_000;
        assertThat(run(60)).isNull();
        n3.sinceContactMillis = 0;
        assertThat(run(1)).isNotNull();
    }

    @Test
    void reportsFromBeforeACommonSlowdownCauseNoHandover() {
        reportAgeMillis = 2_500;
        assertThat(run(10)).isNull();
        own = SLOW;
        assertThat(run(2)).isNull();
        n2.speed = SLOW;
        n3.speed = SLOW;
        assertThat(run(60)).isNull();
    }

    @Test
    void pausesCauseAHandoverOnlyIfTheLeaderIsNotBusy() {
        own = new Speed(10, 80, 75);
        isBusy = true;
        assertThat(run(60)).isNull();
        isBusy = false;
        assertThat(run(1)).isEqualTo(new Handover(N2, Handover.Reason.PAUSES, 80, 0));
    }

    @Test
    void slownessThatFollowsLeadershipCausesEverFewerHandovers() {
        own = SLOW;
        assertThat(run(1)).isNotNull();
        for (int minutes : List.of(1, 2, 4, 8)) {
            term += 2;
            assertThat(run(60 * minutes)).isNull();
            assertThat(run(1)).isNotNull();
        }
    }

    @Test
    void priorityCountsOnceAVoterIsHealthyAndHasStayedCaughtUp() {
        n2.priority = 9;
        n2.speed = SLOW;
        n3.priority = 7;
        n3.matchIndex = 0;
        assertThat(run(60)).isNull();
        n3.matchIndex = LAST_INDEX;
        assertThat(run(4)).isNull();
        assertThat(run(2)).isEqualTo(new Handover(N3, Handover.Reason.PRIORITY, 5, 7));
    }

    @Test
    void equalPriorityCausesNoTransferAndFailedTransfersBackOff() {
        n2.priority = 5;
        assertThat(run(60)).isNull();
        n2.priority = 6;
        for (int seconds : List.of(5, 10, 20, 40)) {
            assertThat(run(2)).isNotNull();
            assertThat(run(seconds - 1)).isNull();
        }
    }

    @Test
    void serverThatLostLeadershipOffersNoPriorityForAMinute() {
        assertThat(run(1)).isNull();
        leads = false;
        assertThat(run(59)).isNull();
        assertThat(policy.offeredPriority(nowMillis)).isZero();
        assertThat(policy.offeredPriority(nowMillis + 2_000)).isEqualTo(5);
    }

    @Test
    void preferredVoterWithAFlappingLinkWaitsUntilTheLinkIsStable() {
        n2.priority = 9;
        for (int flap = 0; flap < 5; flap++) {
            n2.reachable = List.of(N1);
            assertThat(run(1)).isNull();
            n2.reachable = List.of(N1, N3);
            assertThat(run(4)).isNull();
        }
        assertThat(run(2)).isNotNull();
    }

    @Test
    void outdatedReportProvesNoLink() {
        n2.priority = 9;
        own = SLOW;
        reportAgeMillis = 3_100;
        assertThat(run(60)).isNull();
    }
}
