package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.ClusterStatus;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A copy of a member's data directory is started while that member runs. */
@Tag("slow")
@Timeout(400)
final class CopiedDirectoryTest {
    private static final Duration LONG = Duration.ofSeconds(90);
    private static final String FINDING = "duplicate-server";

    @Test
    void serverOnACopiedDataDirectoryIsFlaggedByHealthChecksAndNeverReplacesTheOriginal(@TempDir Path directory)
            throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startSteady("copied");
                BalsaClient client = BalsaClient.builder()
                        .endpoints(cluster.server("n2").http().toString())
                        .deadline(LONG)
                        .build()) {
            ServerProcess original = cluster.server("n1");
            client.put("before", "x", CallOption.exactlyOnce());
            original.terminate();
            copy(cluster.dataOf("n1"), directory.resolve("data"));
            original.start();
            cluster.awaitReady(original);

            ServerProcess copy = copyOfFirst(directory);
            copy.start();
            try {
                // The original is never dialled by its copy, and learns of it from the others.
                await().atMost(LONG)
                        .ignoreExceptions()
                        .until(() -> health(cluster).contains(FINDING));
                assertThat(cluster.server("n2").logged() + cluster.server("n3").logged())
                        .contains("two processes run as n1 with copies of one data directory");
                ServerProcess.Run doctor = ServerProcess.balsa(
                        "doctor", List.of("--endpoints", original.http().toString(), "--timeout", "30s"));
                assertThat(doctor.output()).contains(FINDING + ": n1");
                for (String id : List.of("n2", "n3")) {
                    await().atMost(LONG).until(() -> cluster.server(id).logged().contains("two processes run as n1"));
                }

                original.terminate();
                client.put("without", "x", CallOption.exactlyOnce());
                int rejected = rejections(cluster);
                await().atMost(LONG).until(() -> rejections(cluster) > rejected + 3);
                var _ = cluster.kv().put(copy.http(), "staging", "x");
                original.start();
                cluster.awaitReady(original);

                assertThat(copy.logged()).doesNotContain("connected to n2", "connected to n3");
                assertThat(client.get("staging")).isEmpty();
                assertThat(client.cluster().members().stream().map(ClusterStatus.Member::raftAddress))
                        .contains(cluster.network().address("n1"));
            } finally {
                copy.kill();
            }
            await().atMost(LONG).ignoreExceptions().until(() -> {
                String health = health(cluster);
                return health.contains("\"healthy\"") && !health.contains(FINDING);
            });
        }
    }

    private static String health(ProcessCluster cluster) throws Exception {
        return cluster.kv().read(cluster.server("n1").http(), "/v1/cluster").body();
    }

    private static int rejections(ProcessCluster cluster) throws Exception {
        String metrics =
                cluster.kv().read(cluster.server("n2").http(), "/metrics").body();
        return metrics.lines()
                .filter(line -> line.startsWith("balsa_transport_refusals_total"))
                .mapToInt(line -> (int) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    /** With {@code --join}, it dials the members that its directory lists. */
    private static ServerProcess copyOfFirst(Path directory) throws IOException {
        int httpPort = Ports.free();
        List<String> arguments = List.of(
                "--id=n1",
                "--join",
                "--data-dir=" + directory.resolve("data"),
                "--http=127.0.0.1:" + httpPort,
                "--raft=127.0.0.1:" + Ports.free(),
                "--log-map-gb=2",
                "--state-map-gb=2");
        return new ServerProcess("n1", httpPort, arguments, directory.resolve("copy.log"));
    }

    private static void copy(Path from, Path to) throws IOException, InterruptedException {
        // Keeps the store's files sparse.
        assertThat(new ProcessBuilder("cp", "-a", from.toString(), to.toString())
                        .start()
                        .waitFor())
                .isZero();
    }
}
