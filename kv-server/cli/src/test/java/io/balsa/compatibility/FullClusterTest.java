package io.balsa.compatibility;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.FullDiskCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three servers fill their disks at the same time. Too slow for Maven's tiers: {@code .ci/run --long damage} runs it. */
@Tag("on-demand")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs tmpfs")
final class FullClusterTest {
    private final Map<String, FullDiskCheck> disks = new TreeMap<>();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Timeout(1_200)
    void clusterRestartedWithFullDisksAcceptsWritesAgainAfterKeysAreDeleted(boolean withHistory, @TempDir Path work)
            throws Exception {
        for (String id : List.of("n1", "n2", "n3")) {
            disks.put(id, new FullDiskCheck(work.resolve(id)));
            assumeTrue(disk(id).mount(), "needs root");
        }
        try (ProcessCluster cluster = new Build("today", ServerProcess.java())
                .cluster(work)
                .data(id -> disk(id).data())
                .start()) {
            FullDiskCheck client = disk("n1");
            int keys = client.fill(cluster.awaitLeader(), withHistory);
            cluster.kill(cluster.servers());

            cluster.startAll();
            ServerProcess leader = cluster.awaitLeader();
            int kept = keys / 4;
            client.delete(leader, kept, keys);
            client.awaitWrites(leader);
            client.fillAgain(leader);
            for (ServerProcess server : cluster.servers()) {
                client.verify(server, 0, kept);
            }
        }
    }

    private FullDiskCheck disk(String id) {
        return Objects.requireNonNull(disks.get(id));
    }

    @AfterEach
    void unmount() throws IOException {
        for (FullDiskCheck disk : disks.values()) {
            disk.close();
        }
    }
}
