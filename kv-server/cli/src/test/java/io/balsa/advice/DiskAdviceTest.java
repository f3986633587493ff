package io.balsa.advice;

import static io.balsa.advice.Operator.STEADY;
import static io.balsa.advice.Operator.awaitFinding;
import static io.balsa.advice.Operator.endpoints;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.advice.Operator.ReportedFinding;
import io.balsa.base.json.JsonObject;
import io.balsa.client.BalsaClient;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.SmallDisk;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice about a server with a small disk. */
@Tag("slow")
@Timeout(600)
@EnabledOnOs(OS.LINUX)
final class DiskAdviceTest {
    private static final String VALUE = "v".repeat(1_000_000);

    @RegisterExtension
    private final Operator operator = new Operator();

    @TempDir
    Path directory;

    @Test
    @Follows("ShrinkCheck: balsa shrink")
    void aFollowerIsShrunkAndLaterMakesSpaceForASnapshot() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("n3"), 400)) {
            List<LocalNode> cluster = operator.cluster(directory, 3);
            LocalNode n1 = cluster.get(0);
            try (LocalNode n3 = cluster.get(2);
                    BalsaClient client = n1.client().build()) {
                for (int i = 0; i < 100; i++) {
                    client.put("k" + i, VALUE);
                }
                for (int i = 50; i < 100; i++) {
                    client.delete("k" + i);
                }
                disk.leaveFree(50);
                ReportedFinding large = awaitFinding("reclaimable-space", "balsa shrink", endpoints(n1));
                n3.stop();
                operator.follow(large.command("balsa shrink").with("DIR", n3.data));
                n3.start(STEADY, "--join");
                n3.awaitReady();
                large.awaitGone();

                n3.stop();
                disk.leaveFree(40);
                long needed = status(n1).number("lastLogIndex", 0) + 1;
                await().atMost(LocalNode.WAIT_MAX)
                        .pollInterval(Duration.ofMillis(20))
                        .until(() -> {
                            client.put("k0", VALUE);
                            return status(n1).number("firstLogIndex", 0) > needed;
                        });
                n3.start(STEADY, "--join", "--min-free-mb=20");
                awaitFinding("no-room-for-snapshot", "", endpoints(n1));
                assertThat(status(n1).isTrue("writable")).isTrue();
                for (int i = 1; i < 50; i++) {
                    client.delete("k" + i);
                }
                long revision = status(n1).number("revision", 0);
                await().atMost(LocalNode.WAIT_MAX).until(() -> status(n3).number("revision", 0) >= revision);
            }
        }
    }

    private static JsonObject status(LocalNode node) throws IOException {
        try (InputStream body = URI.create(node.url + "/v1/status").toURL().openStream()) {
            return JsonObject.parse(body.readAllBytes());
        }
    }
}
