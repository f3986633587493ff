package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Servers return with less data than they had, or not at all. */
@Tag("slow")
@Timeout(600)
final class RejoinTest {
    private static BalsaClient client(ProcessCluster cluster) {
        return BalsaClient.builder()
                .endpoints(cluster.servers().stream()
                        .map(server -> server.http().toString())
                        .toArray(String[]::new))
                .deadline(LocalNode.WAIT_MAX)
                .build();
    }

    @Test
    void followerWithADamagedLastEntryOrAnOlderCopyIsRepaired(@TempDir Path work) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startSteady("lost-log");
                BalsaClient client = client(cluster)) {
            ServerProcess follower = cluster.othersThan(cluster.awaitLeader()).get(0);
            Path data = cluster.dataOf(follower.id());
            // An entry that arrives together with the cluster's first membership change bypasses the write-ahead file.
            client.put("key", "the first entry");
            cluster.awaitSameRevision();
            client.put("key", "the last entry");
            cluster.awaitSameRevision();
            // With a checkpoint of the entry, the follower notices the loss itself. The leader notices the older copy.
            await().atMost(LocalNode.WAIT_MAX)
                    .until(
                            () -> cluster.kv().status(follower.http()),
                            status -> Objects.equals(status.get("snapshotIndex"), status.get("lastLogIndex")));
            follower.kill();
            byte[] tail = Files.readAllBytes(data.resolve("log/tail"));
            tail[new String(tail, StandardCharsets.ISO_8859_1).indexOf("the last entry")] ^= 1;
            Files.write(data.resolve("log/tail"), tail);
            awaitRepair(cluster, follower, 1);

            follower.terminate();
            copy(data, work.resolve("copy"));
            follower.start();
            client.put("key", "after the copy");
            cluster.awaitSameRevision();
            cluster.wipe(follower);
            copy(work.resolve("copy"), data);
            awaitRepair(cluster, follower, 2);
            assertThat(follower.logged()).contains("has lost the end of its log");
            assertThat(cluster.kv().get(follower.http(), "key", "stale").join().body())
                    .contains("after the copy");

            try (DirectoryStream<Path> stores = Files.newDirectoryStream(data, "set-aside-*")) {
                for (Path store : stores) {
                    Files.move(store, store.resolveSibling("inspected-" + store.getFileName()));
                }
            }
            awaitQuarantined(cluster, follower, 0);
        }
    }

    private static void awaitRepair(ProcessCluster cluster, ServerProcess server, int quarantined) throws IOException {
        server.start();
        cluster.awaitReady(server);
        awaitQuarantined(cluster, server, quarantined);
    }

    private static void awaitQuarantined(ProcessCluster cluster, ServerProcess server, int quarantined) {
        await().atMost(LocalNode.WAIT_MAX)
                .untilAsserted(() -> assertThat(cluster.kv().status(server.http()))
                        .containsEntry("setAsideStores", Integer.toString(quarantined)));
    }

    private static void copy(Path from, Path to) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("cp", "-a", from.toString(), to.toString())
                        .start()
                        .waitFor())
                .isZero();
    }

    @Test
    void emptyServerThatRestartsDuringItsSnapshotFormsNoMembershipAndIsNotReady() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startSteady("empty-restart", "--snapshot-mb-per-s=1");
                BalsaClient client = client(cluster)) {
            ServerProcess leader = cluster.awaitLeader();
            ServerProcess follower = cluster.othersThan(leader).get(0);
            Path data = cluster.dataOf(follower.id());
            for (int i = 0; "1".equals(cluster.kv().status(leader.http()).getOrDefault("firstLogIndex", "1")); i++) {
                client.put("key" + i % 5, new byte[1 << 20]);
            }
            cluster.wipe(follower);
            follower.start();
            await().atMost(LocalNode.WAIT_MAX).until(() -> Files.exists(data.resolve("state.new/data.mdb")));
            follower.kill();
            follower.start();

            cluster.awaitReady(follower);
            assertThat(cluster.kv().get(follower.http(), "key0", "stale").join().status())
                    .isEqualTo(200);
            assertThat(Files.readString(data.resolve("identity")))
                    .as("an initial membership would let it vote")
                    .doesNotContain("members");
        }
    }

    @Test
    void majoritySufficesForTheFirstUseOfEveryFeature() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startSteady("first-use");
                BalsaClient client = client(cluster)) {
            cluster.servers().forEach(ServerProcess::kill);
            cluster.forget(cluster.server("n3"));
            cluster.startAll();

            client.append("queue/", "x");
            client.put("leased", "x", CallOption.ttl(Duration.ofMinutes(10)));
            client.history().enable();
            client.put("k".repeat(600), "x");
            assertThat(client.get("k".repeat(600))).isPresent();
        }
    }
}
