package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.base.json.JsonObject;
import io.balsa.client.BalsaClient;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A learner behind a link of about 10 Mbit/s. */
@Tag("slow")
@Timeout(600)
final class SlowLinkTest {
    @Test
    void oneSnapshotSufficesUnderWrites(@TempDir Path directory) throws Exception {
        try (LocalNode leader = new LocalNode(directory, "n1");
                LocalNode learner = new LocalNode(directory, "n2");
                TcpProxy link = new TcpProxy(Ports.free(), learner.raftPort)) {
            leader.start("--write-buffer-mb=0");
            leader.awaitReady();
            try (BalsaClient client = leader.client().build()) {
                String value = "v".repeat(1_000_000);
                for (int i = 0; status(leader).number("firstLogIndex", 0) < 5; i++) {
                    client.put("k" + i % 6, value);
                }
                long revision = status(leader).number("revision", 0);
                link.delay(50); // For each 64 KiB.
                learner.start("--join", "--advertise-raft=127.0.0.1:" + link.port());
                leader.balsa("member", "add", "n2=127.0.0.1:" + link.port(), "--learner");
                await().atMost(LocalNode.WAIT_MAX).until(() -> {
                    client.put("small", "v".repeat(10_000));
                    return status(learner).number("revision", 0) > revision;
                });
            }
            assertThat(new String(get(leader, "/metrics"), StandardCharsets.UTF_8)
                            .lines()
                            .filter(line -> line.startsWith("balsa_snapshot")
                                    && line.contains("_count")
                                    && line.contains("sent")))
                    .singleElement()
                    .asString()
                    .endsWith(" 1");
        }
    }

    private static JsonObject status(LocalNode node) throws IOException {
        return JsonObject.parse(get(node, "/v1/status"));
    }

    private static byte[] get(LocalNode node, String path) throws IOException {
        try (InputStream body = URI.create(node.url + path).toURL().openStream()) {
            return body.readAllBytes();
        }
    }
}
