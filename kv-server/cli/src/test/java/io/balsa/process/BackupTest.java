package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.cli.launch.RestoreCommand;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Lease;
import io.balsa.client.ListQuery;
import io.balsa.storage.backup.BackupReader;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A backup under load, and the cluster that is made of it. */
@Timeout(300)
@Tag("extended")
final class BackupTest {
    private static final int KEYS = 2_000;
    /** More revisions than the old cluster can have had. */
    private static final long LIFE = 1_000_000_000_000L;

    @TempDir
    private Path directory;

    private static BalsaClient client(List<String> urls) {
        return BalsaClient.builder()
                .endpoints(urls)
                .deadline(Duration.ofSeconds(60))
                .build();
    }

    private ServerProcess.Run balsa(String command, String... arguments) throws Exception {
        return ServerProcess.balsa(command, List.of(arguments));
    }

    /** Runs {@code balsa restore} in this JVM. */
    private static LocalNode.Run restore(String... arguments) {
        return LocalNode.run(Balsa.forSingleCommand(new RestoreCommand()), arguments);
    }

    @Test
    void restoredClusterContainsAllWritesAcknowledgedBeforeTheBackup() throws Exception {
        Path file = directory.resolve("all.backup");
        int acknowledged;
        List<LocalNode> nodes =
                List.of(new LocalNode(directory, "n1"), new LocalNode(directory, "n2"), new LocalNode(directory, "n3"));
        List<String> urls = nodes.stream().map(node -> node.url).toList();
        try (BalsaClient client = client(urls)) {
            for (LocalNode node : nodes) {
                node.start(LocalNode.peers(nodes.toArray(LocalNode[]::new)));
            }
            nodes.forEach(LocalNode::awaitReady);
            IntStream.range(0, KEYS)
                    .mapToObj(i -> client.putAsync("key/" + i, "value " + i, CallOption.exactlyOnce()))
                    .toList()
                    .forEach(CompletableFuture::join);
            Lease lease = client.lease(Duration.ofMinutes(10));
            client.put("leased", "x", CallOption.lease(lease));
            AtomicInteger written = new AtomicInteger();
            AtomicBoolean over = new AtomicBoolean();
            Thread writer = new Thread(() -> {
                while (!over.get()) {
                    client.put("load/" + written.get(), "x", CallOption.exactlyOnce());
                    written.incrementAndGet();
                }
            });
            writer.start();
            await().atMost(Duration.ofMinutes(1)).until(() -> written.get() >= 100);
            acknowledged = written.get();
            ServerProcess.Run run = balsa("backup", file.toString(), "--endpoints", String.join(",", urls));
            over.set(true);
            writer.join();
            assertThat(run.output()).contains("wrote and verified");
            assertThat(run.exit()).isZero();
            client.put("later", "x");
        } finally {
            nodes.forEach(LocalNode::kill);
        }
        assertThat(BackupReader.check(file)).isPositive();
        assertThat(restore(file.toString(), "--check").output()).contains("is valid");
        assertDamageIsFound(file);
        Path data = directory.resolve("data");
        int raft = Ports.free();
        ServerProcess.Run restored =
                balsa("restore", file.toString(), "--data-dir", data.toString(), "--raft", "127.0.0.1:" + raft);
        assertThat(restored.exit()).as(restored.output()).isZero();
        assertThat(restore(file.toString(), "--data-dir", data.toString(), "--raft", "127.0.0.1:" + raft)
                        .output())
                .contains("is not empty");
        String clusterId = restored.output().replaceAll("(?s).*--cluster-id '?([^\\s']+).*", "$1");
        int http = Ports.free();
        ServerProcess server = new ServerProcess(
                "n1",
                http,
                List.of(
                        "--id",
                        "n1",
                        "--data-dir",
                        data.toString(),
                        "--http",
                        "127.0.0.1:" + http,
                        "--raft",
                        "127.0.0.1:" + raft,
                        "--join",
                        "--cluster-id",
                        clusterId,
                        "--log-map-gb",
                        "1",
                        "--state-map-gb",
                        "1"),
                directory.resolve("server.log"));
        server.start();
        try (BalsaClient client = client(List.of(server.http().toString()))) {
            for (int i = 0; i < KEYS; i += 100) {
                assertThat(client.get("key/" + i).orElseThrow().valueText()).isEqualTo("value " + i);
            }
            assertThat(client.count(ListQuery.prefix("key/")).keys()).isEqualTo(KEYS);
            assertThat(client.count(ListQuery.prefix("load/")).keys()).isGreaterThanOrEqualTo(acknowledged);
            assertThat(client.get("leased")).isEmpty();
            assertThat(client.get("later")).isEmpty();
            assertThat(client.put("new", "x").modRevision()).isGreaterThan(LIFE + 1);
            server.kill();
            server.start();
            assertThat(client.get("new")).isPresent();
            assertThat(client.get("key/7")).isPresent();
        } finally {
            server.kill();
        }
    }

    private void assertDamageIsFound(Path file) throws Exception {
        byte[] whole = Files.readAllBytes(file);
        Path damaged = directory.resolve("damaged.backup");
        for (int length : new int[] {0, 1, 50, 100, whole.length / 2, whole.length - 4, whole.length - 1}) {
            Files.write(damaged, Arrays.copyOf(whole, length));
            LocalNode.Run run = restore(damaged.toString(), "--check");
            assertThat(run.exit()).as("the first %d bytes", length).isEqualTo(4);
        }
        whole[whole.length / 2] ^= 1;
        Files.write(damaged, whole);
        Path data = directory.resolve("none");
        LocalNode.Run run = restore(damaged.toString(), "--data-dir", data.toString(), "--raft", "127.0.0.1:9081");
        assertThat(run.exit()).isEqualTo(4);
        assertThat(run.output()).contains("corrupt");
        assertThat(data).doesNotExist();
    }
}
