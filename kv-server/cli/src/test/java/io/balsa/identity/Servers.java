package io.balsa.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.cli.launch.RecoverCommand;
import io.balsa.cli.launch.RestoreCommand;
import io.balsa.testkit.Directories;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.compatibility.Exchange;
import io.balsa.testkit.compatibility.Releases;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Creates real servers, performs an operator's steps on them, and stops them after each test. */
public final class Servers implements AfterEachCallback {
    static final Duration WAIT_MAX = LocalNode.WAIT_MAX;

    private final List<LocalNode> nodes = new ArrayList<>();

    LocalNode create(Path parent, String id) throws IOException {
        LocalNode node = new LocalNode(parent, id);
        nodes.add(node);
        return node;
    }

    /** Starts a server with short timeouts. These tests wait for many elections, and tolerate additional ones. */
    public static void start(LocalNode node, String... options) throws Exception {
        node.start(Stream.concat(Stream.of("--election-ms=300-600"), Stream.of(options))
                .toArray(String[]::new));
    }

    /** Grows a standalone server, which runs with {@code --join} afterwards. */
    static void grow(LocalNode member, LocalNode... added) throws Exception {
        for (LocalNode node : added) {
            start(node, "--join");
            eventually(() -> {
                send(
                        member,
                        "POST /v1/cluster/members",
                        "{\"id\":\"" + node.id + "\",\"raftAddress\":\"" + node.raft + "\",\"promote\":false}");
                assertThat(send(node, "GET /v1/cluster", "").responseBody()).contains("\"id\":\"" + node.id);
            });
        }
        member.stop();
        start(member, "--join");
        for (LocalNode node : added) {
            member.balsa("member", "promote", node.id);
            node.awaitReady();
        }
    }

    static void wipe(LocalNode node) throws IOException {
        node.kill();
        Directories.delete(node.data);
    }

    /** Stops a server, and replaces its directory with a restored backup of itself. */
    static void restore(LocalNode node) throws IOException {
        String backup = node.data + ".backup";
        node.balsa("backup", backup);
        wipe(node);
        restore(node, backup);
    }

    public static void restore(LocalNode node, String backup) {
        run(new RestoreCommand(), backup, "--data-dir=" + node.data, "--id=" + node.id, "--raft=" + node.raft);
    }

    static void recover(LocalNode node) {
        node.stop();
        run(new RecoverCommand(), "--data-dir=" + node.data, "--raft=" + node.raft, "--yes");
    }

    private static void run(Object command, String... arguments) {
        LocalNode.Run run = LocalNode.run(Balsa.forSingleCommand(command), arguments);
        assertThat(run.exit()).as(run.output()).isZero();
    }

    /** Upgrades n1 from a directory of a release without UUIDs, turns its authentication off, and stops it. */
    static void upgrade(LocalNode n1) throws Exception {
        Path release = Releases.folder("fd771f8f");
        Directories.unpack(release.resolve("stopped.zip"), n1.data);
        String token = Pattern.compile("Bearer (\\S+)")
                .matcher(Files.readString(release.resolve("stopped.http")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        start(n1);
        n1.balsa("access", "off", "--token-file=" + Files.writeString(n1.data.resolveSibling("token"), token));
        n1.stop();
    }

    public static Exchange send(LocalNode node, String request, String body) throws IOException, InterruptedException {
        return Exchange.of(request, body, "Raft-Forward: true").sendTo(URI.create(node.url));
    }

    /** Repeats a request until it succeeds. */
    static Exchange succeed(LocalNode node, String request, String body) {
        return await(request)
                .pollDelay(Duration.ZERO)
                .atMost(WAIT_MAX)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> send(node, request, body), response -> response.status() < 300);
    }

    static void awaitStatus(LocalNode node, String request, String body, int status) {
        eventually(() -> assertThat(send(node, request, body).status())
                .as("%s at %s", request, node.id)
                .isEqualTo(status));
    }

    static String value(LocalNode node, String key) {
        return succeed(node, "GET /v1/kv/" + key, "").field("value");
    }

    public static String uuid(LocalNode node) {
        eventually(
                () -> assertThat(send(node, "GET /version", "").responseBody()).contains("\"clusterUuid\":\""));
        return succeed(node, "GET /version", "").field("clusterUuid");
    }

    public static void eventually(ThrowingRunnable assertion) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .atMost(WAIT_MAX)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(assertion);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        nodes.forEach(LocalNode::kill);
    }
}
