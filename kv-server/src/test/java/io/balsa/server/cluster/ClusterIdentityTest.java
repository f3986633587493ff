package io.balsa.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.storage.datadir.DataDirectory;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterIdentityTest {
    private static final NodeId SELF = new NodeId(1);
    private static final String UUID = "50131e0d-0f20-34d6-824b-3b58a6e6e77a";

    @TempDir
    Path path;

    private static ClusterIdentity follower(
            DataDirectory directory, Membership latest, long lastIndex, long commitIndex) {
        NodeStatus status = new NodeStatus(
                SELF,
                new NodeStatus.Leadership("follower", 1, null, 0),
                new NodeStatus.Log(1, lastIndex, commitIndex, 0),
                new NodeStatus.State(0, 0, 0, 0, 0, 0),
                NodeStatus.Pending.NONE,
                NodeStatus.ReadLease.OFF,
                NodeStatus.Comparisons.NONE,
                latest,
                List.of(),
                NodeStatus.Data.CURRENT);
        Node node = (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(), new Class<?>[] {Node.class}, (proxy, method, arguments) -> status);
        return new ClusterIdentity(directory, Membership.NONE, () -> node);
    }

    @ParameterizedTest
    @CsvSource({"0, " + UUID, "1, ''"})
    void onlyAnEmptyServerAdoptsTheUuidOfALeader(long lastIndex, String expected) {
        try (DataDirectory directory = DataDirectory.open(path, null, SELF)) {
            ClusterIdentity identity = follower(directory, Membership.NONE, lastIndex, 0);

            identity.adopt(UUID);

            assertThat(List.of(identity.uuid(), directory.clusterUuid())).containsOnly(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 5, ''", "5, 4, ''", "5, 5, " + UUID})
    void onlyACommittedUuidOutlastsAQuarantine(long revision, long commitIndex, String expected) {
        Membership latest = new Membership(
                        revision,
                        "",
                        Membership.of(SELF, new NodeId(2), new NodeId(3)).members())
                .withClusterUuid(UUID);
        try (DataDirectory directory = DataDirectory.open(path, null, SELF)) {
            directory.recordVoters(latest);
            directory.storeClusterUuid(UUID, false);
            follower(directory, latest, 5, commitIndex).maintain();
        }
        try (DataDirectory directory = DataDirectory.open(path, null, SELF)) {
            directory.quarantine("a test.", Instant.EPOCH);

            assertThat(directory.clusterUuid()).isEqualTo(expected);
        }
    }
}
