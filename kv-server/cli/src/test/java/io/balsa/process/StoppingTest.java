package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whether it is safe to stop a server, and that it stops even if it hangs. */
@Tag("slow")
final class StoppingTest {
    @Test
    void everyServerReportsNoToleranceWhileAFollowerCannotReachTheOther() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startWithProxies("follower-link")) {
            List<ServerProcess> followers = cluster.othersThan(cluster.awaitLeader());
            cluster.network().cut(followers.get(0), followers.get(1));
            awaitEverywhere(
                    cluster,
                    "\"currentFailureTolerance\":0",
                    "link-down",
                    "cannot reach " + followers.get(1).id());
            cluster.network().heal();
            awaitEverywhere(cluster, "\"currentFailureTolerance\":1", "\"healthy\"");
        }
    }

    private static void awaitEverywhere(ProcessCluster cluster, String... texts) {
        for (ServerProcess server : cluster.servers()) {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(cluster.kv()
                                    .read(server.http(), "/v1/cluster")
                                    .body())
                            .contains(texts));
        }
    }

    @Test
    void serverWithAHungDiskEndsOnSigtermAndKeepsItsData() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startWithSlowDisks("hung-shutdown", 1, "standard")) {
            ServerProcess server = cluster.awaitLeader();
            try (BalsaClient client = BalsaClient.connect(server.http().toString())) {
                client.put("key", "acknowledged");
                server.disk().hang();
                assertThatThrownBy(() -> client.put("other", "value")).isInstanceOf(BalsaException.class);
            }

            assertThat(server.terminateHung()).isEqualTo(70);

            assertThat(server.logged()).contains("the shutdown took more than 25 s");
            server.disk().heal();
            server.start();
            cluster.awaitReady(server);
            assertThat(cluster.kv().read(server.http(), "/v1/kv/key?raw").body())
                    .isEqualTo("acknowledged");
        }
    }
}
