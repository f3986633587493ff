package io.balsa.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The cluster as its users see it. */
@BalsaCluster(nodes = 3, etcd = true, electionTimeoutMillis = 2_000)
@Timeout(120)
final class BalsaClusterIT {
    private static String value(BalsaClient client, String key) {
        return client.get(key).map(KeyValue::valueText).orElse("");
    }

    @Test
    void clusterSurvivesKillPauseAndPartitionOfTheLeader(TestCluster cluster) {
        BalsaClient client = cluster.client();
        Held held = client.lock("job").ttl(Duration.ofMinutes(2)).acquire(Duration.ofSeconds(10));
        String killed = cluster.leader();
        cluster.kill(killed);
        client.put("a", "1", CallOption.exactlyOnce(), CallOption.fence(held));
        assertThat(cluster.leader()).isNotEqualTo(killed);
        cluster.restart(killed);

        String paused = cluster.leader();
        long pausedAtNanos = System.nanoTime();
        cluster.pause(paused);
        client.put("a", "2", CallOption.exactlyOnce(), CallOption.fence(held));
        assertThat(cluster.leader()).isNotEqualTo(paused);
        assertThat(Duration.ofNanos(System.nanoTime() - pausedAtNanos))
                .as("the followers wait for their election timeout")
                .isGreaterThan(Duration.ofSeconds(1));
        cluster.resume(paused);

        String alone = cluster.leader();
        cluster.partition(alone);
        client.put("a", "3", CallOption.exactlyOnce(), CallOption.fence(held));
        cluster.heal();
        assertThat(value(client, "a")).isEqualTo("3");
        held.close();
    }

    @Test
    void everyServerServesEtcdClientsAlsoAfterARestart(TestCluster cluster) throws Exception {
        cluster.restart("n1");
        cluster.client().put("etcd", "shared", CallOption.exactlyOnce());
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        assertThat(cluster.etcdUrls()).hasSize(3);
        for (String url : cluster.etcdUrls()) {
            HttpRequest range = HttpRequest.newBuilder(URI.create(url + "/v3/kv/range"))
                    .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"ZXRjZA==\"}"))
                    .build();
            HttpResponse<String> response;
            do { // 503 during an election
                response = http.send(range, HttpResponse.BodyHandlers.ofString());
            } while (response.statusCode() == 503);
            assertThat(response.body()).contains("\"value\":\"c2hhcmVk\"");
        }
    }

    @Test
    void secondClusterRunsIndependentlyOfTheFirst() {
        try (TestCluster other = TestCluster.start(1)) {
            other.client().put("own", "x");
            assertThat(value(other.client(), "own")).isEqualTo("x");
            assertThatThrownBy(other::etcdUrls).hasMessageContaining("etcd = true");
        }
    }

    @Test
    void electionTimeoutOutOfRangeIsRejected() {
        assertThatThrownBy(() -> TestCluster.start(1, Duration.ofMillis(99)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("100 to 60,000 ms");
    }

    @Test
    void closedClientIsReplaced(TestCluster cluster) {
        try (BalsaClient client = cluster.client()) {
            client.put("closed", "x", CallOption.exactlyOnce());
            assertThat(cluster.client()).isSameAs(client);
        }
        cluster.heal();
        assertThat(value(cluster.client(), "closed")).isEqualTo("x");
    }
}
