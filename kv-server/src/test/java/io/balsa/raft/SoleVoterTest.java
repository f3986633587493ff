package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SoleVoterTest {
    private static final int ALMOST_A_TIMEOUT = 9;

    private static TestCluster elected(int voters, RaftConfig config) {
        TestCluster cluster =
                new TestCluster(voters, 2, config, new TestCluster.Watcher() {}, TestCluster.StaggeredTimeouts::new);
        cluster.elect(1);
        return cluster;
    }

    private static void restart(TestCluster cluster, int id, int ticks) {
        cluster.crash(id);
        cluster.restart(id);
        cluster.tick(id, ticks);
    }

    @Test
    void leadsAtTheFirstTickAfterARestart() {
        TestCluster cluster = elected(1, TestCluster.CONFIG);
        restart(cluster, 1, 1);
        assertThat(cluster.leaders()).containsExactly(1);
    }

    @Test
    void aLearnerNeitherDelaysItNorCampaigns() {
        TestCluster cluster = elected(1, TestCluster.CONFIG);
        cluster.change(
                1,
                new MembershipChange.Add(TestCluster.learner(2, Member.Role.LEARNER)),
                MembershipChange.ANY_REVISION);
        cluster.run(ALMOST_A_TIMEOUT);
        assertThat(cluster.raft(2).membership().members()).hasSize(2);
        restart(cluster, 2, ALMOST_A_TIMEOUT);
        assertThat(cluster.raft(2).currentRole()).isInstanceOf(Follower.class);
        restart(cluster, 1, 1);
        assertThat(cluster.leaders()).containsExactly(1);
    }

    @Test
    void oneOfTwoVotersWaitsForATimeout() {
        TestCluster cluster = elected(2, TestCluster.CONFIG);
        restart(cluster, 1, ALMOST_A_TIMEOUT);
        assertThat(cluster.raft(1).currentRole()).isInstanceOf(Follower.class);
    }

    @Test
    void waitsForATimeoutAfterSteppingDown() {
        TestCluster cluster = elected(1, TestCluster.CONFIG);
        cluster.raft(1).becomeFollower(7, null, Transition.Trigger.HIGHER_TERM);
        cluster.tick(1, ALMOST_A_TIMEOUT);
        assertThat(cluster.leaders()).isEmpty();
    }

    /** A leader that is removing itself may still rely on the grant. */
    @Test
    void honorsTheReadLeaseGrantOfItsPreviousRun() {
        TestCluster cluster = elected(1, TestCluster.WITH_LEASES);
        restart(cluster, 1, ALMOST_A_TIMEOUT);
        assertThat(cluster.leaders()).isEmpty();
        cluster.tick(1, 1);
        assertThat(cluster.leaders()).containsExactly(1);
    }
}
