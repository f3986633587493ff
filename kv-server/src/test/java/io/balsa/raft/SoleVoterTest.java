package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SoleVoterTest {
    /** Its disk may be a copy from before the cluster grew, so the real leader needs time to reach it. */
    @Test
    void waitsForAnElectionTimeoutAfterARestart() {
        TestCluster cluster = new TestCluster(
                1, 1, TestCluster.CONFIG, new TestCluster.Watcher() {}, TestCluster.StaggeredTimeouts::new);
        cluster.elect(1);
        cluster.crash(1);
        cluster.restart(1);

        cluster.tick(1, 9);
        assertThat(cluster.leaders()).isEmpty();
        cluster.tick(1, 11);
        assertThat(cluster.leaders()).containsExactly(1);
    }
}
