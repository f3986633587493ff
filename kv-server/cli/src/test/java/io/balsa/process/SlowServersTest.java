package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.base.json.JsonObject;
import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.report.health.ClusterHealth;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real servers whose disks are slow or hung. The election timeout is long, so that only those faults move leadership. */
@Tag("slow")
@Timeout(300)
final class SlowServersTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String[] TIMEOUTS = {"--election-ms", "2000-3000"};
    private static final String ETCD_PUT = "{\"key\":\"a2V5\"}";

    private final KvHttp kv = new KvHttp();

    private static String[] urls(List<ServerProcess> servers) {
        return servers.stream().map(server -> server.http().toString()).toArray(String[]::new);
    }

    private static BalsaClient client(ProcessCluster cluster) {
        return BalsaClient.builder()
                .endpoints(urls(cluster.servers()))
                .deadline(LONG)
                .build();
    }

    private List<String> findings(ServerProcess observer) throws Exception {
        byte[] body = kv.read(observer.http(), "/v1/cluster").body().getBytes(StandardCharsets.UTF_8);
        return ClusterHealth.read(JsonObject.parse(body)).findings().stream()
                .map(finding -> finding.name() + " " + finding.where())
                .toList();
    }

    @Test
    void slowLeaderHandsOverAndIsNamedButEquallySlowServersDoNot() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startWithSlowDisks("slow-leader", 3, "standard", TIMEOUTS);
                BalsaClient client = client(cluster)) {
            cluster.awaitLeader();
            cluster.servers().forEach(server -> server.disk().delay(Duration.ofMillis(150)));
            for (int i = 0; i < 30; i++) {
                client.put("key", "all slow", CallOption.exactlyOnce());
            }
            ServerProcess slow = cluster.awaitLeader();
            ServerProcess other = cluster.othersThan(slow).get(0);
            assertThat(client.elections(100).elections())
                    .isNotEmpty()
                    .noneMatch(election -> election.trigger().equals("transfer"));
            assertThat(findings(other)).containsExactly("member-slow n1", "member-slow n2", "member-slow n3");

            cluster.othersThan(slow).forEach(server -> server.disk().heal());
            await().atMost(LONG).untilAsserted(() -> {
                client.put("key", "one slow", CallOption.exactlyOnce());
                assertThat(kv.read(other.http(), "/v1/cluster/elections").body())
                        .containsPattern(slow.id() + " transferred leadership because its log flushes took \\d{3} ms");
                assertThat(findings(other)).containsExactly("member-slow " + slow.id());
            });
            assertThat(cluster.awaitLeader()).isNotSameAs(slow);
        }
    }

    @Test
    void serverWithAHungDiskSaysSoEndsItsRequestsAndIsAvoided() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startWithSlowDisks(
                        "hung-leader", 3, "standard", TIMEOUTS[0], TIMEOUTS[1], "--etcd-port=0");
                BalsaClient client = BalsaClient.builder()
                        .endpoints(cluster.awaitLeader().http().toString())
                        .deadline(LONG)
                        .build();
                CachedPrefix cache = client.cached("")) {
            ServerProcess hung = cluster.awaitLeader();
            ServerProcess other = cluster.othersThan(hung).get(0);
            URI etcd = etcdUrl(hung);
            // The gateway's first request loads its classes, which can outlast a request's timeout on a busy machine.
            await().atMost(LONG)
                    .ignoreException(HttpTimeoutException.class)
                    .until(() -> kv.post(etcd, "/v3/kv/put", ETCD_PUT).body().contains("revision"));
            for (ServerProcess server : cluster.othersThan(hung)) { // The client probes each member that it discovers.
                await().atMost(LONG)
                        .until(() -> kv.read(server.http(), "/metrics").body().contains("\"/version\""));
            }
            client.put("key", "before");
            hung.disk().hang();

            long revision = client.put("key", "after", CallOption.exactlyOnce()).modRevision();
            assertThat(cache.await(revision, LONG)).isTrue();
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(findings(other)).containsExactly("member-stuck " + hung.id()));
            assertThat(findings(hung)).containsExactly("member-stuck " + hung.id());
            assertThat(cluster.status(hung)).containsEntry("role", "follower");
            assertThat(kv.isReady(hung.http())).isFalse();
            assertThat(kv.put(hung.http(), "key", "rejected")).isEqualTo(KvHttp.Outcome.NOT_APPLIED);
            assertThat(kv.read(hung.http(), "/v1/kv/key").body()).contains("this server is stuck");
            assertThat(kv.post(etcd, "/v3/kv/put", ETCD_PUT).body()).contains("no leader");
            assertThat(ServerProcess.balsa(
                                    "status", List.of("--endpoints", hung.http().toString(), "--timeout", "60s"))
                            .output())
                    .contains(hung.id() + " is stuck", "tolerate no more voter failures");

            hung.disk().heal();
            cluster.awaitReady(hung);
            await().atMost(LONG).until(() -> findings(other).isEmpty());
            assertThat(kv.read(hung.http(), "/v1/kv/key").body()).contains("after");
        }
    }

    @Test
    void singleServerWithAHungDiskNamesTheCauseAndFailsTheStatusCommand() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startWithSlowDisks("hung-single", 1, "standard")) {
            ServerProcess hung = cluster.awaitLeader();
            hung.disk().hang();
            assertThat(kv.put(hung.http(), "key", "value")).isNotEqualTo(KvHttp.Outcome.APPLIED);
            await().atMost(LONG).until(() -> findings(hung).contains("member-stuck n1"));
            assertThat(kv.read(hung.http(), "/v1/kv/key?timeout=100ms").body()).contains("this server is stuck");
            ServerProcess.Run status = ServerProcess.balsa(
                    "status", List.of("--endpoints", hung.http().toString(), "--timeout", "60s"));
            assertThat(status.output()).contains("unavailable: n1 is stuck.");
            assertThat(status.exit()).isEqualTo(4);
            hung.disk().heal();
        }
    }

    private static URI etcdUrl(ServerProcess server) {
        Pattern logged = Pattern.compile("etcd.* (127\\.0\\.0\\.1:\\d+)");
        Matcher address = await().atMost(LONG).until(() -> logged.matcher(server.logged()), Matcher::find);
        return URI.create("http://" + address.group(1));
    }

    @Test
    void preferredServerLeadsAfterEachRestartAndPlannedTransfersFailNoCall() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startSteady("priority");
                BalsaClient client = client(cluster)) {
            ServerProcess preferred = cluster.othersThan(cluster.awaitLeader()).get(0);
            preferred.addArguments("--leader-priority", "7");
            for (int restart = 0; restart < 2; restart++) {
                assertThat(preferred.terminate()).isZero();
                preferred.start();
                cluster.awaitReady(preferred);
                await().atMost(LONG).until(() -> cluster.awaitLeader() == preferred);
            }
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(kv.read(preferred.http(), "/v1/cluster/elections")
                                    .body())
                            .contains("because " + preferred.id() + " has leader priority 7, against its own 0"));

            int puts = 0;
            for (int transfers = 0; transfers < 30; transfers++) {
                CompletableFuture<String> transfer = client.transferLeadershipAsync(null);
                do {
                    List<CompletableFuture<?>> calls =
                            List.of(client.putAsync("key", "a"), client.getAsync("key"), client.putAsync("key", "b"));
                    calls.forEach(CompletableFuture::join);
                    puts += 2;
                } while (!transfer.isDone());
                assertThat(transfer.join()).startsWith("n");
            }
            assertThat(client.get("key").orElseThrow().version()).isEqualTo(puts);
        }
    }
}
