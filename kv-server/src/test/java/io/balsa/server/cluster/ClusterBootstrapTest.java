package io.balsa.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.peer.transport.PeerInfo;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterBootstrapTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);

    private final List<Membership> formed = new ArrayList<>();

    private ClusterBootstrap formation(NodeId... told) {
        return new ClusterBootstrap(N1, "home", "d1", "host1:1", Set.of(told), formed::add);
    }

    private static PeerInfo greeting(NodeId from, String directoryId, String expects) {
        return new PeerInfo(from, "home", directoryId, "host" + from.value() + ":1", "", expects, 0);
    }

    @Test
    void clusterFormsOnceAllPeersHaveReportedTheirDirectoryIds() {
        ClusterBootstrap formation = formation(N1, N2, N3);
        formation.formIfComplete();
        formation.onHandshake(greeting(N2, "d2", ""));
        formation.onHandshake(greeting(N2, "d2", "d1"));
        formation.onHandshake(greeting(new NodeId(9), "d9", ""));
        assertThat(formed).isEmpty();
        formation.onHandshake(greeting(N3, "d3", "d1"));
        formation.onHandshake(greeting(N3, "d3", "d1"));
        assertThat(formed)
                .containsExactly(new Membership(
                        0,
                        "home",
                        List.of(
                                new Member(N1, Member.Role.VOTER, "d1", "host1:1"),
                                new Member(N2, Member.Role.VOTER, "d2", "host2:1"),
                                new Member(N3, Member.Role.VOTER, "d3", "host3:1"))));
    }

    @Test
    void singleServerFormsAClusterImmediately() {
        formation(N1).formIfComplete();
        assertThat(formed).hasSize(1);
    }

    @Test
    void serverWaitsIfAPeerRecordsADifferentDirectoryIdForIt() {
        ClusterBootstrap formation = formation(N1, N2, N3);
        formation.onHandshake(greeting(N2, "d2", "the one before it was wiped"));
        formation.onHandshake(greeting(N3, "d3", ""));
        assertThat(formed).isEmpty();
    }

    @Test
    void serverDoesNotFormASecondClusterIfAPeerHasData() {
        ClusterBootstrap formation = formation(N1, N2, N3);
        formation.onHandshake(new PeerInfo(N2, "home", "d2", "host2:1", "", "", 7));
        formation.onHandshake(greeting(N3, "d3", "d1"));
        assertThat(formed).isEmpty();
        formation.onHandshake(new PeerInfo(N2, "home", "d2", "host2:1", "", "d1", 7));
        assertThat(formed)
                .as("of a cluster that began without waiting for this one")
                .hasSize(1);
    }

    @Test
    void peerWipedDuringBootstrapIsRecordedWithItsNewDirectoryId() {
        ClusterBootstrap formation = formation(N1, N2, N3);
        formation.onHandshake(greeting(N2, "d2", ""));
        formation.onHandshake(greeting(N2, "d2 again", ""));
        formation.onHandshake(greeting(N3, "d3", ""));
        assertThat(formed.get(0).members().get(1).directoryId()).isEqualTo("d2 again");
    }
}
