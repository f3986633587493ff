package io.balsa.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.ElectionInfo;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import io.balsa.client.LeaderElection;
import io.balsa.client.NewMember;
import io.balsa.client.UnauthenticatedException;
import io.balsa.process.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Embedded nodes as an application uses them, from the packaged jar and without JVM flags. */
@Timeout(240)
final class BalsaNodeIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** Longer than the test may run, so only a release can free a lock. */
    private static final Duration LONG_TTL = Duration.ofMinutes(10);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @TempDir
    @SuppressWarnings("NullAway.Init") // Set by JUnit.
    private Path directory;

    @AfterEach
    void closeAll() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private NodeBuilder node(String id) {
        return BalsaNode.builder()
                .id(id)
                .dataDir(directory.resolve(id))
                .http("127.0.0.1:0")
                .client(client -> client.deadline(PATIENCE));
    }

    private BalsaNode start(NodeBuilder builder) {
        BalsaNode node = builder.start();
        opened.push(node);
        return node;
    }

    private static String freeAddress() throws IOException {
        return "127.0.0.1:" + Ports.free();
    }

    private static String value(BalsaNode node, String key) {
        return node.client().get(key).map(KeyValue::valueText).orElse("");
    }

    private static String fetch(String url) throws IOException {
        try (InputStream in = URI.create(url).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Returns the body of an error response, or an empty string after a success. */
    private static String errorOf(String url) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection();
        try (InputStream in =
                connection.getResponseCode() < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            return connection.getResponseCode() < 400 ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String statusForAForeignHost(BalsaNode node) throws IOException {
        node.client().put("ready", "yes");
        await().atMost(PATIENCE).until(node::isReady);
        int port = URI.create(node.url()).getPort();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream()
                    .write("GET /v1/kv/ready HTTP/1.1\r\nHost: site.example\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void aNodeIsInProtectedModeUnlessItsSettingsSayOtherwise() throws IOException {
        assertThat(statusForAForeignHost(start(node("n1")))).isEqualTo("HTTP/1.1 403");
        assertThat(statusForAForeignHost(start(node("n2").setting("allow-unauthenticated", "true"))))
                .isEqualTo("HTTP/1.1 200");
    }

    @Test
    void aSingleNodeKeepsItsDataAndReleasesOnlyClosedLocksEvenOnAnInterruptedThread() {
        BalsaNode first = start(node("n1"));
        first.client().put("greeting", "hello");
        Held held = first.client().lock("job").ttl(LONG_TTL).acquire(PATIENCE);
        long permit = first.client()
                .semaphore("slots", 1)
                .ttl(LONG_TTL)
                .acquire(PATIENCE)
                .id();
        first.client().lock("finished").ttl(LONG_TTL).acquire(PATIENCE).close();
        Thread.currentThread().interrupt();
        first.close();
        assertThat(held.isAlive()).isFalse();
        assertThat(first.isRunning()).isFalse();
        assertThat(first.failure()).isEmpty();

        BalsaNode second = start(node("n1"));
        assertThat(Thread.interrupted()).isTrue();
        assertThat(value(second, "greeting")).isEqualTo("hello");
        assertThat(second.client().lock("finished").holder()).isEmpty();
        assertThat(second.client().lock("job").holder()).isPresent();
        assertThat(second.client().leaseInfo(permit).keys()).isPositive();
    }

    @Test
    void releasingHeldLocksOnCloseIsOptional() {
        BalsaNode first = start(node("n1").client(client -> client.releaseLocksOnClose(true)));
        first.client().lock("job").ttl(LONG_TTL).acquire(PATIENCE);
        first.client().semaphore("slots", 1).ttl(LONG_TTL).acquire(PATIENCE);
        first.close();

        BalsaNode second = start(node("n1"));
        assertThat(second.client().lock("job").holder()).isEmpty();
        second.client().semaphore("slots", 1).acquire(PATIENCE).close();
    }

    @Test
    void leadershipIsNotReleasedWhileItsTaskStillRuns() {
        BalsaNode first = start(node("n1").client(client -> client.deadline(Duration.ofSeconds(5))));
        CompletableFuture<Boolean> began = new CompletableFuture<>();
        CompletableFuture<Boolean> finish = new CompletableFuture<>();
        opened.push(() -> finish.complete(true));
        var _ = first.client().lock("scheduler").ttl(LONG_TTL).elect(held -> {
            began.complete(true);
            finish.join(); // Ignores the interrupt.
        });
        began.join();
        first.close();
        assertThat(start(node("n1")).client().lock("scheduler").holder()).isPresent();
    }

    @Test
    void limitsDependOnTheMemoryBudgetAndNotOnTheHeapSize() throws IOException {
        BalsaNode node = start(node("n1").memoryMib(33));
        assertThat(fetch(node.url() + "/v1/limits"))
                .contains("\"inFlightBytes\":" + (11 << 20), "\"responseBytes\":" + (33 << 19));
        node.client().put("large", new byte[1 << 20]);
        assertThat(value(node, "large")).hasSize(1 << 20);
    }

    @Test
    void serverLibrariesAreHiddenFromTheApplication() {
        for (String name : new String[] {"io.netty.channel.Channel", "io.vertx.core.Vertx", "org.slf4j.Logger"}) {
            assertThatThrownBy(() -> Class.forName(name)).isInstanceOf(ClassNotFoundException.class);
        }
    }

    @Test
    void serverIdsAreStable() {
        assertThat(BalsaNode.serverIdOf("a")).isEqualTo("n798926610");
        assertThat(BalsaNode.serverIdOf("n7")).isEqualTo("n7");
    }

    @Test
    void invalidSettingsAreNamed() {
        Map<NodeBuilder, String> cases = Map.of(
                BalsaNode.builder(),
                "dataDir",
                node("a b"),
                "not a node id",
                node("pod-13179").peers("pod-13179=127.0.0.1:1,pod-43289=127.0.0.1:2"),
                "the same server ID",
                node("n1").setting("quota", "1"),
                "--quota",
                node("n1").setting("quota-mb", "lots"),
                "'lots'",
                node("n1").peers("n2=127.0.0.1:1"),
                "peers must include this node",
                node("n1").join(true),
                "needs a raft address",
                node("n1").electionTimeout(Duration.ofSeconds(2), Duration.ofSeconds(1)),
                "election timeout");
        cases.forEach((builder, message) ->
                assertThatIllegalArgumentException().isThrownBy(builder::start).withMessageContaining(message));
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aLoneNodeAcceptsTheHeartbeatIntervalOfACluster() {
        BalsaNode node = start(node("n1").setting("heartbeat-ms", "100"));

        assertThat(node.client().put("k", "v").version()).isEqualTo(1);
    }

    @Test
    void aFailedStartNamesTheCauseAndFreesTheDirectory() {
        BalsaNode running = start(node("n1"));
        assertThatThrownBy(node("n1")::start)
                .isInstanceOf(NodeFailedException.class)
                .hasMessageContainingAll("n1 cannot start", "in use");
        String taken = URI.create(running.url()).getAuthority();
        assertThatThrownBy(node("n2").http(taken)::start)
                .isInstanceOf(NodeFailedException.class)
                .hasMessageContaining(taken);
        assertThatIllegalArgumentException().isThrownBy(node("n2").client(client -> client.inFlightMax(0))::start);

        start(node("n2")).ready().join();
        running.client().put("still", "serving");
    }

    @Test
    void startDoesNotWaitForAQuorum() throws IOException {
        BalsaNode alone =
                start(node("n1").peers(Map.of("n1", freeAddress(), "n2", freeAddress(), "n3", freeAddress())));
        assertThat(alone.isRunning()).isTrue();
        assertThat(alone.ready()).isNotDone();
        alone.close();
        assertThatThrownBy(alone.ready()::join).cause().hasMessage("n1 was closed before it was ready");
    }

    @Test
    @Tag("slow")
    void theClientPassesMutualTlsAndAuthentication() throws Exception {
        Path certs = directory.resolve("certs");
        Programs.run(Programs.balsa("cert", "--dir", certs.toString(), "n1=127.0.0.1"), directory);
        Path token = Files.writeString(directory.resolve("token"), "0123456789abcdef".repeat(3));
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
        Path ca = certs.resolve("ca.pem");
        BalsaNode node = start(node("n1")
                .tls(certs.resolve("n1.pem"), certs.resolve("n1-key.pem"), ca)
                .setting("tls-client-auth", "true")
                .authentication(token));
        node.ready().join();
        node.client().put("secret", "1");
        assertThat(node.url()).startsWith("https://");

        try (BalsaClient stranger = BalsaClient.builder()
                .endpoints(node.url())
                .deadline(PATIENCE)
                .trust(ca)
                .certificate(certs.resolve("n1.pem"), certs.resolve("n1-key.pem"))
                .build()) {
            assertThatThrownBy(() -> stranger.get("secret")).isInstanceOf(UnauthenticatedException.class);
        }
    }

    @Test
    @Tag("slow")
    void embeddedAndStandaloneNodesFormOneCluster() throws Exception {
        String raft3 = freeAddress();
        String others = "=" + freeAddress() + ",n2=" + freeAddress() + ",n3=" + raft3;
        String peers = "a" + others;
        Process standalone = Programs.start(
                Programs.balsa(
                        "server",
                        "--id=n3",
                        "--data-dir=" + directory.resolve("n3"),
                        "--http=127.0.0.1:0",
                        "--raft=" + raft3,
                        "--peers=" + BalsaNode.serverIdOf("a") + others,
                        "--election-ms=1000-2000"),
                directory.resolve("n3.log"));
        opened.push(() -> standalone.destroyForcibly().waitFor());
        BalsaNode a = start(node("a").peers(peers));
        BalsaNode n2 = start(node("n2").peers(peers));
        a.ready().join();
        n2.ready().join();
        a.client().put("greeting", "hello");

        assertThat(fetch(n2.url() + "/ui/")).contains("<html");
        assertThat(fetch(n2.url() + "/metrics")).contains("balsa_raft_is_leader");
        assertThat(fetch(n2.url() + "/v1/status")).doesNotContain("\"development\"");
        Path backup = directory.resolve("backup");
        Programs.run(Programs.balsa("backup", backup.toString(), "--endpoints", n2.url()), directory);
        assertThat(backup).isNotEmptyFile();

        handsOverBothLeaderships(a, n2);

        Files.write(directory.resolve("a/state/data.mdb"), new byte[16_384]);
        BalsaNode repaired = start(node("a").peers(peers));
        repaired.ready().join();
        assertThat(value(repaired, "greeting")).isEqualTo("hello");
        try (Stream<Path> files = Files.list(directory.resolve("a"))) {
            assertThat(files).anyMatch(file -> file.getFileName().toString().startsWith("set-aside-"));
        }
    }

    @Test
    void aNodeJoinsARunningClusterAndTakesOverFromTheRemovedFounder() throws IOException {
        BalsaNode founder = start(node("a").peers(Map.of("a", freeAddress())));
        founder.client().put("greeting", "hello");
        String address = freeAddress();
        BalsaNode joiner = start(node("b").join(true).raft(address));
        assertThat(joiner.ready()).isNotDone();

        founder.client().addMember(NewMember.of(joiner.serverId(), address));
        joiner.ready().join();
        assertThat(value(joiner, "greeting")).isEqualTo("hello");

        // The removal is rejected until the new node has been promoted to a voter.
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> joiner.client().cluster().members().size() == 1
                        || joiner.client()
                                        .removeMember(founder.serverId(), null)
                                        .members()
                                        .size()
                                == 1);
        joiner.client().put("greeting", "goodbye", CallOption.exactlyOnce());
        assertThat(joiner.client().cluster().leader()).isEqualTo(joiner.serverId());
        assertThat(founder.failure()).isEmpty();
        await().atMost(PATIENCE)
                .until(() -> errorOf(founder.url() + "/v1/kv/greeting").contains("was removed from the cluster"));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThatThrownBy(() -> fetch(founder.url() + "/readyz"))
                        .hasMessageContaining("503"));
    }

    private static void handsOverBothLeaderships(BalsaNode a, BalsaNode n2) {
        LeaderElection first = elect(a);
        await().atMost(PATIENCE).until(first::isLeader);
        LeaderElection second = elect(n2);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> a.client().transferLeadership(a.serverId()).equals(a.serverId()));
        long term = a.client().status(a.url()).term();

        a.close();
        await().atMost(PATIENCE).until(second::isLeader);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(n2.client().election(term + 1).elections())
                        .extracting(ElectionInfo::trigger)
                        .containsExactly("transfer"));
    }

    private static LeaderElection elect(BalsaNode node) {
        return node.client()
                .lock("scheduler")
                .ttl(LONG_TTL)
                .value(node.id())
                .elect(held -> new CountDownLatch(1).await());
    }
}
