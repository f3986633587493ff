package io.balsa.process;

import static org.awaitility.Awaitility.await;

import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Writers;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A follower that was away while the log was cut comes back by a snapshot, and nobody else notices. */
@Tag("slow")
final class SnapshotTest {
    private static final Duration CAUGHT_UP_MAX = Duration.ofMinutes(2);

    @Test
    @Timeout(300)
    void followerBehindTheCompactedLogCatchesUpBySnapshotUnderLoad() throws Exception {
        try (ProcessCluster cluster =
                        ProcessCluster.start("snapshot", 3, "wan", "--compact-entries", "300", "--compact-tail", "30");
                Writers writers = Writers.start(cluster, 3)) {
            writers.awaitApplied(200);
            ServerProcess leader = cluster.awaitLeader();
            ServerProcess follower = cluster.othersThan(leader).get(0);
            for (int round = 0; round < 2; round++) {
                long lastLogIndex = number(cluster, follower, "lastLogIndex");
                follower.kill();
                writers.awaitApplied(1_100);
                await("the leader's log begins behind entry " + lastLogIndex)
                        .atMost(CAUGHT_UP_MAX)
                        .until(() -> number(cluster, leader, "firstLogIndex") > lastLogIndex + 1_000);
                follower.start();
                cluster.awaitReady(follower);
                await("entries that it has only by a snapshot")
                        .atMost(CAUGHT_UP_MAX)
                        .until(() -> number(cluster, follower, "firstLogIndex") > lastLogIndex + 1);
                if (round == 0) {
                    follower.kill(); // Right after an install.
                    follower.start();
                    cluster.awaitReady(follower);
                }
                writers.awaitApplied(100);
            }
            writers.stop();
            writers.verify(cluster);
        }
    }

    private static long number(ProcessCluster cluster, ServerProcess server, String field) {
        return Long.parseLong(cluster.status(server).getOrDefault(field, "-1"));
    }
}
