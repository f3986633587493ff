package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.identity.Servers;
import io.balsa.node.write.LeaseHold;
import io.balsa.testkit.LocalNode;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The lease clock of a real server whose clients cannot renew. */
@Tag("slow")
final class LaggingLeaderTest {
    private static final String NOTHING_HELD = "balsa_leases_clock_held_seconds_total 0.0\n";

    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
    private LocalNode node;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        node = new LocalNode(directory, "n1");
        node.start(LocalNode.SOLE_VOTER);
        node.awaitReady();
        assertThat(Servers.send(node, "PUT /v1/kv/instance?ttl=8s", "up").responseBody())
                .contains("instance");
        assertThat(metrics()).contains(NOTHING_HELD);
    }

    @AfterEach
    void stop() {
        unblocked.complete(true);
        node.kill();
    }

    private String metrics() throws Exception {
        try (InputStream body = URI.create(node.url + "/metrics").toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void keyOutlastsBlockedClientPortsAndExpiresAfterwards() throws Exception {
        List<Executor> loops = node.eventLoops();
        loops.subList(1, loops.size()).forEach(loop -> loop.execute(unblocked::join)); // The first is Raft's.
        LeaseHold hold = node.raftThread().leaseHold();
        await().atMost(LocalNode.WAIT_MAX).until(() -> hold.currentMillis() > 9_000);
        unblocked.complete(true);

        assertThat(metrics()).contains("balsa_leases_expired_total 0.0\n");
        Servers.eventually(() -> assertThat(metrics())
                .contains("balsa_leases_expired_total 1.0\n")
                .doesNotContain(NOTHING_HELD));
    }

    @Test
    void restartHoldsTheClockWithoutAFinding() throws Exception {
        node.kill();
        node.start(LocalNode.SOLE_VOTER);

        Servers.eventually(() -> assertThat(metrics()).doesNotContain(NOTHING_HELD));
        assertThat(Servers.send(node, "GET /v1/cluster", "").responseBody()).doesNotContain("lease-clock-held");
    }
}
