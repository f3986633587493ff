package io.balsa.advice;

import static io.balsa.advice.Operator.STEADY;
import static io.balsa.advice.Operator.awaitFinding;
import static io.balsa.advice.Operator.balsa;
import static io.balsa.advice.Operator.endpoints;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.testkit.Directories;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.LocalNode;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Deletes the data directories of running servers, and follows the advice. */
@Tag("slow")
@Timeout(600)
final class MissingDataAdviceTest {
    private static final String BACKUP = "balsa backup";

    @RegisterExtension
    private final Operator operator = new Operator();

    private final KvHttp http = new KvHttp();

    @TempDir
    Path directory;

    @Test
    @Follows("ServerChecks: balsa backup")
    void singleServerRejectsWritesAndGivesABackup() throws Exception {
        LocalNode n1 = operator.cluster(directory, 1).get(0);
        n1.balsa("put", "key", "last");
        deleteData(n1);

        assertThat(http.put(URI.create(n1.url), "key", "lost")).isEqualTo(KvHttp.Outcome.NOT_APPLIED);
        assertThat(http.delete(URI.create(n1.url), "key")).isEqualTo(KvHttp.Outcome.NOT_APPLIED);
        rescueFrom(n1);
    }

    @Test
    void serverWhoseDirectoryIsReplacedByACopyRejectsWrites() throws Exception {
        LocalNode n1 = operator.node(directory, "n1");
        Path original = Files.createDirectory(directory.resolve("original"));
        Path copy = directory.resolve("copy");
        Files.createSymbolicLink(n1.data, original);
        n1.start(STEADY);
        assertThat(new ProcessBuilder("cp", "-a", original.toString(), copy.toString())
                        .start()
                        .waitFor())
                .isZero();
        n1.balsa("put", "key", "last");

        Files.move(Files.createSymbolicLink(directory.resolve("link"), copy), n1.data, StandardCopyOption.ATOMIC_MOVE);

        rescueFrom(n1);
        assertThat(http.put(URI.create(n1.url), "key", "lost")).isEqualTo(KvHttp.Outcome.NOT_APPLIED);
    }

    @Test
    void clusterContinuesWithoutOneDirectoryAndGivesABackupWithoutAny() throws Exception {
        List<LocalNode> nodes = operator.cluster(directory, 3);
        LocalNode n1 = nodes.get(0);
        LocalNode n2 = nodes.get(1);
        n1.balsa("put", "key", "first");
        deleteData(n1);
        n2.balsa("put", "key", "last");
        assertThat(n2.balsa("get", "key", "-o", "json")).contains("last");
        await("no outdated backup")
                .atMost(LocalNode.WAIT_MAX)
                .ignoreExceptions()
                .until(() -> http.read(URI.create(n1.url), "/v1/snapshot?timeout=100ms")
                        .body()
                        .contains("deleted or moved"));

        nodes.get(2).kill();
        await().atMost(LocalNode.WAIT_MAX)
                .until(() -> "null".equals(http.status(URI.create(n2.url)).get("leader")));
        // The period outlasts n2's last report with a leader.
        await("no outdated backup while an intact server is newer")
                .atMost(LocalNode.WAIT_MAX)
                .during(Duration.ofSeconds(4))
                .until(() -> http.read(URI.create(n1.url), "/v1/snapshot?timeout=100ms")
                                .status()
                        == 503);

        deleteData(n2);
        rescueFrom(n1); // It lacks the last write, so the backup must come from another server.
        assertThat(balsa("restore --check", directory.resolve("rescued.backup").toString()))
                .contains("last-resort backup");
    }

    private void deleteData(LocalNode node) throws Exception {
        // Rename it first, because the server may create a file during the deletion.
        Directories.delete(Files.move(node.data, directory.resolve("deleted")));
        await().atMost(LocalNode.WAIT_MAX)
                .until(() -> "missing".equals(http.status(URI.create(node.url)).get("data")));
        assertThat(http.isReady(URI.create(node.url))).isFalse();
    }

    private void rescueFrom(LocalNode node) throws Exception {
        Path file = directory.resolve("rescued.backup");
        operator.follow(
                awaitFinding("data-missing", BACKUP, endpoints(node))
                        .command(BACKUP)
                        .with("FILE", file),
                endpoints(node));

        LocalNode restored = operator.node(directory.resolve("restored"), "n1");
        balsa("restore", file.toString(), "--data-dir=" + restored.data, "--raft=" + restored.raft);
        restored.start(STEADY);
        assertThat(restored.balsa("get", "key", "-o", "json")).contains("last");
    }
}
