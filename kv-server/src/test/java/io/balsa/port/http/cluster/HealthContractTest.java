package io.balsa.port.http.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.Refusal;
import io.balsa.port.http.InProcessNode;
import io.balsa.port.http.TestServer;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.report.health.Speed;
import io.balsa.report.health.Vitals;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** {@code /v1/cluster} and {@code /readyz} in states that real servers pass through too quickly to observe. */
class HealthContractTest {
    @RegisterExtension
    private static final TestServer server = new TestServer();

    @Test
    void unresponsivePeersDoNotCountTowardsFailureTolerance() {
        server.peers.hold();
        try {
            JsonNode cluster = server.get("/v1/cluster").json();
            assertThat(cluster.path("health").asString()).isEqualTo("unknown");
            assertThat(cluster.path("failureTolerance").asInt()).isEqualTo(1);
            assertThat(cluster.path("currentFailureTolerance").asInt(-1)).isZero();
            assertThat(cluster.path("members").findValuesAsString("health"))
                    .containsExactly("up", "unknown", "unknown");
            assertThat(cluster.path("findings").toString()).contains("timed out after 500 ms");
        } finally {
            server.peers.release();
        }
    }

    @Test
    void leaderWithAStuckRaftLoopReportsTheClusterAsUnavailable() {
        server.vitals = new Vitals(Speed.FAST, 60_000, 0, 0, false, 0, 0, List.of(), false);
        try {
            JsonNode cluster = server.get("/v1/cluster").json();
            assertThat(cluster.path("health").asString()).isEqualTo("unavailable");
            assertThat(cluster.at("/findings/0/what").asString()).contains("stuck for 60 s");
        } finally {
            server.vitals = Vitals.INITIAL;
        }
    }

    @Test
    void serverWithAWipedDataDirectoryIsNotReadyUntilItHasRejoinedTheCluster() {
        Membership before = server.node.membership();
        server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
        try {
            server.node.membership(Membership.NONE);
            assertThat(server.get("/readyz").status()).isEqualTo(503);
            assertThat(readyAs(before, Member.Role.VOTER, "the lost directory")).isEqualTo(503);
            assertThat(readyAs(before, Member.Role.JOINING, "d1")).isEqualTo(503);
            assertThat(server.get("/readyz?verbose").text()).contains("[-] this server has not finished joining");
            assertThat(readyAs(before, Member.Role.VOTER, "d1")).isEqualTo(200);
            assertThat(readyAs(before, Member.Role.LEARNER, "d1")).isEqualTo(200);
        } finally {
            server.node.membership(before);
        }
    }

    @Test
    void aRestartedServerIsNotReadyUntilItHasReplayedItsLog() throws Exception {
        try (TestServer restarted = new TestServer()) {
            restarted.node.progress(12, 5);
            assertThat(restarted.get("/readyz").status()).isEqualTo(503);
            assertThat(restarted.get("/readyz?verbose").text())
                    .contains("[+] n1 leads", "[-] 7 entries from before the restart are not applied yet");
            restarted.node.progress(13, 12);
            assertThat(restarted.get("/readyz").status()).isEqualTo(200);
        }
    }

    private static int readyAs(Membership base, Member.Role standing, String directoryId) {
        List<Member> members = new ArrayList<>(base.members());
        members.set(0, new Member(InProcessNode.OWN, standing, directoryId, "127.0.0.1:9081"));
        server.node.membership(new Membership(base.revision(), base.clusterId(), members));
        return server.get("/readyz").status();
    }
}
