package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A removal or promotion counts only the voters that acknowledge a heartbeat that was sent after the request. */
class UnconfirmedChangeTest {
    private static final int ELECTION_TICKS = TestCluster.CONFIG.electionTicksMin();
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);

    private static TestCluster elected(int voters) {
        TestCluster cluster = new TestCluster(
                voters, 3, TestCluster.CONFIG, new TestCluster.Watcher() {}, TestCluster.StaggeredTimeouts::new);
        cluster.elect(1);
        cluster.run(ELECTION_TICKS);
        return cluster;
    }

    private static Proposal.Unconfirmed request(TestCluster cluster, MembershipChange change) {
        Proposal proposal = cluster.request(1, change);
        assertThat(proposal).isInstanceOf(Proposal.Unconfirmed.class);
        cluster.settle();
        return (Proposal.Unconfirmed) proposal;
    }

    @Test
    void removalDoesNotCountAVoterThatHasJustDied() {
        TestCluster cluster = elected(3);
        cluster.crash(3);

        Proposal.Unconfirmed removal = request(cluster, new MembershipChange.Remove(N2));
        assertThat(cluster.resume(1, removal)).isEqualTo(removal);

        cluster.run(ELECTION_TICKS);
        assertThat(cluster.resume(1, removal))
                .isInstanceOfSatisfying(
                        Proposal.Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(Proposal.Reason.WOULD_COST_THE_QUORUM));
    }

    @Test
    void removalOfTheDeadVoterTakesOneRoundTrip() {
        TestCluster cluster = elected(3);
        cluster.crash(3);

        Proposal.Unconfirmed removal = request(cluster, new MembershipChange.Remove(N3));

        assertThat(cluster.resume(1, removal)).isInstanceOf(Proposal.Accepted.class);
    }

    @Test
    void roundOfAnEarlierTermConfirmsNothing() {
        TestCluster cluster = elected(3);
        long term = cluster.raft(1).currentTerm();
        MembershipChange removal = new MembershipChange.Remove(N2);

        Proposal resumed =
                cluster.resume(1, new Proposal.Unconfirmed(removal, MembershipChange.ANY_REVISION, term - 1, 0));

        assertThat(resumed).isEqualTo(new Proposal.Unconfirmed(removal, MembershipChange.ANY_REVISION, term, 1));
    }

    @Test
    void promotionDoesNotCountALearnerThatHasJustDied() {
        TestCluster cluster = withSecondMember(Member.Role.LEARNER);
        cluster.crash(2);

        Proposal.Unconfirmed promotion = request(cluster, new MembershipChange.Promote(N2));

        assertThat(cluster.resume(1, promotion)).isEqualTo(promotion);
    }

    @Test
    void automaticPromotionDoesNotCountALearnerThatHasJustDied() {
        TestCluster cluster = withSecondMember(Member.Role.JOINING);
        cluster.crash(2);

        cluster.run(4 * ELECTION_TICKS);
        assertThat(cluster.raft(1).membership().isVoter(N2)).isFalse();

        cluster.restart(2);
        cluster.run(4 * ELECTION_TICKS);
        assertThat(cluster.raft(1).membership().isVoter(N2)).isTrue();
    }

    /** Returns a sole voter with a member that has caught up, shortly before an automatic promotion is due. */
    private static TestCluster withSecondMember(Member.Role role) {
        TestCluster cluster = elected(1);
        cluster.request(1, new MembershipChange.Add(TestCluster.learner(2, role)));
        cluster.run(2 * ELECTION_TICKS - 2);
        return cluster;
    }
}
