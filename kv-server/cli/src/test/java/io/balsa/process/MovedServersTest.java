package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.ClusterStatus;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Servers that come back at other addresses, one by one and all at once. */
@Tag("slow")
final class MovedServersTest {
    private static final String CLUSTER = "moved";

    @Test
    @Timeout(300)
    void serversReconnectAtNewAddressesAndTheMembershipIsUpdated() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(CLUSTER, 3, "standard")) {
            ServerProcess leader = cluster.awaitLeader();
            for (ServerProcess follower : cluster.othersThan(leader)) {
                follower.kill();
                cluster.network().move(follower.id());
                cluster.awaitReady(cluster.startAnother(follower.id(), "--cluster-id", CLUSTER, "--join"));
                awaitListed(cluster, follower.id());
            }
            // Both of them are needed now, and know each other by new addresses alone.
            leader.kill();
            cluster.forget(leader);
            cluster.awaitLeader();
            try (BalsaClient client = client(cluster)) {
                client.put("greeting", "hello", CallOption.exactlyOnce());
            }
            List<String> ids = List.of("n1", "n2", "n3");
            for (String id : ids) {
                if (!id.equals(leader.id())) {
                    cluster.server(id).kill();
                }
                cluster.network().move(id);
            }
            String peers = ids.stream()
                    .map(id -> id + "=" + cluster.network().address(id))
                    .collect(Collectors.joining(","));
            for (String id : ids) {
                cluster.startAnother(id, "--cluster-id", CLUSTER, "--peers", peers);
            }
            cluster.servers().forEach(cluster::awaitReady);
            try (BalsaClient client = client(cluster)) {
                assertThat(client.get("greeting").orElseThrow().valueText()).isEqualTo("hello");
            }
        }
    }

    private static BalsaClient client(ProcessCluster cluster) {
        return BalsaClient.builder()
                .endpoints(cluster.servers().stream()
                        .map(server -> server.http().toString())
                        .toList())
                .deadline(Duration.ofSeconds(20))
                .build();
    }

    private static void awaitListed(ProcessCluster cluster, String id) {
        try (BalsaClient client = client(cluster)) {
            await(id + " is listed at " + cluster.network().address(id))
                    .atMost(Duration.ofSeconds(60))
                    .ignoreExceptions()
                    .until(() -> client.cluster().members().stream()
                            .filter(member -> member.id().equals(id))
                            .map(ClusterStatus.Member::raftAddress)
                            .toList()
                            .equals(List.of(cluster.network().address(id))));
        }
    }
}
