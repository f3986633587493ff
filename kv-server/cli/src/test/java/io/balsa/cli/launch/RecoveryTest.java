package io.balsa.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.kv.CommandVersions;
import io.balsa.storage.datadir.IncompleteMarker;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Restore and recovery, as seen by clients of the lost cluster and by servers that join the new one. */
@Timeout(400)
final class RecoveryTest {
    private static final Duration WAIT = Duration.ofSeconds(90);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String TTL = "{\"ttl\":\"600s\"}";

    @TempDir
    private Path directory;

    private Host n1;
    private Host n2;
    private Host n3;

    @BeforeEach
    void createHosts() throws IOException {
        n1 = new Host("n1");
        n2 = new Host("n2");
        n3 = new Host("n3");
    }

    private final class Host {
        final LocalNode node;
        final String id;
        final String http;
        final String raft;

        Host(String id) throws IOException {
            this.node = new LocalNode(directory, id);
            this.id = id;
            this.http = node.http;
            this.raft = node.raft;
        }

        LocalNode start(String data, String... more) throws Exception {
            List<String> options = new ArrayList<>(List.of(more));
            options.add(dataDir(data));
            options.add(options.contains("--join") ? LocalNode.STEADY : LocalNode.SOLE_VOTER);
            node.start(options.toArray(String[]::new));
            if (!options.contains("--join")) {
                node.awaitReady();
            }
            return node;
        }

        HttpRequest.Builder request(String path) {
            return HttpRequest.newBuilder(URI.create("http://" + http + path));
        }

        HttpResponse<String> send(String method, String path, String body, String... headers) throws Exception {
            HttpRequest.Builder request = request(path).method(method, HttpRequest.BodyPublishers.ofString(body));
            return HTTP.send(
                    (headers.length == 0 ? request : request.headers(headers)).build(),
                    HttpResponse.BodyHandlers.ofString());
        }

        JsonNode json(String method, String path, String body, String... headers) throws Exception {
            return JSON.readTree(send(method, path, body, headers).body());
        }

        JsonNode get(String path) throws Exception {
            return json("GET", path, "");
        }

        /** As a learner, so that n1 stays the leader on any machine. */
        HttpResponse<String> add(Host other) throws Exception {
            return send(
                    "POST",
                    "/v1/cluster/members",
                    "{\"id\":\"%s\",\"raftAddress\":\"%s\",\"promote\":false}".formatted(other.id, other.raft));
        }
    }

    /** What a client remembers. */
    private record Work(long fence, long revision) {}

    @AfterEach
    void stop() {
        Stream.of(n1, n2, n3).forEach(host -> host.node.kill());
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(WAIT).ignoreExceptions().until(condition);
    }

    private String dataDir(String name) {
        return "--data-dir=" + directory.resolve(name);
    }

    private static String run(int exit, Object command, String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        int actual = new CommandLine(command).setOut(out).setErr(out).execute(arguments);
        assertThat(actual).as(text.toString()).isEqualTo(exit);
        return text.toString();
    }

    private String restore(int exit, Path backup, String data) {
        return run(exit, new RestoreCommand(), backup.toString(), dataDir(data), "--raft=" + n1.raft);
    }

    private Path backupOfLostCluster() throws Exception {
        LocalNode lost = n1.start("lost");
        try (lost) {
            assertThat(n1.send("PUT", "/v1/users/admin", "{\"roles\":[\"operator\"]}")
                            .statusCode())
                    .isEqualTo(201);
            assertThat(n1.send("PUT", "/v1/kv/kept", "x".repeat(1_000)).statusCode())
                    .isEqualTo(201);
            return HTTP.send(
                            n1.request("/v1/snapshot").build(),
                            HttpResponse.BodyHandlers.ofFile(directory.resolve("backup")))
                    .body();
        }
    }

    private static JsonNode lock(Host host, String who) throws Exception {
        return host.json("POST", "/v1/locks/job?queue&forward", TTL, "Idempotency-Key", who, "Idempotency-Since", "0");
    }

    private static Work work(Host host, String who) throws Exception {
        return new Work(
                lock(host, who).required("fence").asLong(),
                host.json("PUT", "/v1/kv/cfg", who).required("modRevision").asLong());
    }

    private static void assertSuperseded(Host host, Work old, Work next) throws Exception {
        assertThat(next.fence()).isGreaterThan(old.revision()).isLessThan(1L << 53);
        assertThat(host.send("POST", "/v1/leases/" + old.fence() + "/keepalive", "")
                        .statusCode())
                .isEqualTo(404);
        assertThat(host.send("PUT", "/v1/kv/out", "x", "If-Fence", "job=" + old.fence())
                        .body())
                .contains("fence_lost");
        assertThat(host.send("PUT", "/v1/kv/cfg", "x", "If-Match", "\"" + old.revision() + "\"")
                        .statusCode())
                .isEqualTo(412);
        assertThat(host.send("GET", "/v1/watch?key=cfg&wait=1s&from=" + (old.revision() + 1), "")
                        .body())
                .contains("compacted");
    }

    private static void assertCatchesUp(Host joiner, Host leader) throws Exception {
        eventually(() -> joiner.get("/v1/kv?prefix=")
                .required("items")
                .equals(leader.get("/v1/kv?prefix=").required("items")));
        assertThat(joiner.get("/v1/locks").findValues("fence"))
                .isEqualTo(leader.get("/v1/locks").findValues("fence"));
        for (String path : List.of("/v1/status", "/v1/cluster", "/version")) {
            assertThat(joiner.get(path).required("clusterId"))
                    .isEqualTo(leader.get(path).required("clusterId"));
        }
    }

    @Test
    void restoringABackupTwiceReusesNoRevisionOrId() throws Exception {
        Path backup = backupOfLostCluster();
        assertThat(restore(0, backup, "first")).contains("revoked after the backup", "are valid again");
        LocalNode first = n1.start("first");
        Work old = work(n1, "A");
        assertThat(n1.send("PUT", "/v1/kv/cfg-lost", "A").statusCode()).isEqualTo(201);
        try (BalsaClient client = BalsaClient.builder()
                        .endpoints(List.of("http://" + n1.http))
                        .deadline(WAIT)
                        .build();
                CachedPrefix cache = client.cached("cfg")) {
            first.kill();
            restore(0, backup, "second");
            n1.start("second");
            Work next = work(n1, "B");
            assertSuperseded(n1, old, next);
            assertThat(cache.await(next.revision(), WAIT)).isTrue();
            assertThat(cache.snapshot().values())
                    .extracting(item -> item.valueText())
                    .containsExactly("B");
        }
    }

    @Test
    @Tag("extended")
    void backupWithALongKeyIsRestoredAtTheFloorOfCommandVersions() throws Exception {
        String path = "/v1/kv/" + "k".repeat(4_096);
        Path backup = directory.resolve("backup");
        LocalNode lost = n1.start("lost");
        try (lost) {
            assertThat(n1.send("PUT", path, "kept").statusCode()).isEqualTo(201);
            HTTP.send(n1.request("/v1/snapshot").build(), HttpResponse.BodyHandlers.ofFile(backup));
        }
        assertThat(Files.readString(backup, StandardCharsets.ISO_8859_1)).contains("\"format\":4,");

        restore(0, backup, "restored");
        n1.start("restored");
        assertThat(n1.get(path).path("value").asString()).isEqualTo("kept");
        assertThat(n1.get("/v1/status").findValue("commandVersion").asInt()).isEqualTo(CommandVersions.FLOOR);
        n2.start("n2", "--join");
        eventually(() -> n1.add(n2).statusCode() == 201);
        assertCatchesUp(n2, n1);
    }

    @Test
    @Tag("extended")
    void historyIsClearedByRestoreAndByRecovery() throws Exception {
        Path plain = backupOfLostCluster();
        restore(0, plain, "plain");
        LocalNode server = n1.start("plain");
        assertThat(n1.send("PUT", "/v1/history", "{\"enabled\":false}").statusCode())
                .isEqualTo(200);
        assertThat(n1.send("POST", "/v1/history/compact", "{\"revision\":1}").statusCode())
                .isEqualTo(409);
        long old = n1.json("PUT", "/v1/history", "{\"enabled\":true,\"maxAge\":\"2h\"}")
                .required("oldest")
                .asLong();
        n1.send("PUT", "/v1/kv/kept", "new");
        Path backup = HTTP.send(
                        n1.request("/v1/snapshot").build(),
                        HttpResponse.BodyHandlers.ofFile(directory.resolve("history.backup")))
                .body();
        server.close();

        restore(0, backup, "restored");
        run(0, new RecoverCommand(), dataDir("plain"), "--raft=" + n1.raft, "--yes");

        for (String data : List.of("restored", "plain")) {
            server = n1.start(data);
            JsonNode history = n1.get("/v1/history");
            assertThat(history.required("maxAgeMillis").asLong()).isEqualTo(7_200_000);
            assertThat(history.required("bytes").asLong()).isZero();
            // Times resume by themselves.
            eventually(() -> n1.send("GET", "/v1/history/revision?time=" + Instant.now(), "")
                            .statusCode()
                    == 200);
            assertThat(n1.send("GET", "/v1/kv/kept?revision=" + old, "").statusCode())
                    .isEqualTo(410);
            n1.send("DELETE", "/v1/kv/kept", "");
            assertThat(n1.send("GET", "/v1/kv/kept?raw&revision=" + history.required("oldest"), "")
                            .body())
                    .isEqualTo("new");
            server.close();
        }
    }

    @Test
    @Tag("extended")
    void clusterRecoveredFromALaggingServerRejectsOldLockHoldersAndReplicatesToNewMembers() throws Exception {
        LocalNode leader = n1.start("n1");
        LocalNode survivor = n2.start("n2", "--join");
        eventually(() -> n1.add(n2).statusCode() == 201);
        assertCatchesUp(n2, n1); // The first lock needs every member to have announced its command version.
        Work known = work(n1, "A");
        assertThat(n1.send("PUT", "/v1/kv/kept", "x").statusCode()).isEqualTo(201);
        assertCatchesUp(n2, n1);
        survivor.kill();
        assertThat(n1.send("DELETE", "/v1/leases/" + known.fence(), "").statusCode())
                .isEqualTo(200);
        Work lost = work(n1, "B");
        leader.kill();

        run(0, new RecoverCommand(), dataDir("n2"), "--raft=" + n2.raft, "--yes");
        n2.start("n2");
        assertThat(n2.get("/v1/kv/kept").path("value").asString()).isEqualTo("x");
        assertThat(lock(n2, "A").path("code").asString()).isEqualTo("lease_not_found");
        Work next = work(n2, "C");
        assertSuperseded(n2, known, next);
        assertSuperseded(n2, lost, next);

        LocalNode joiner = n3.start("n3", "--join");
        eventually(() -> n2.add(n3).statusCode() == 201);
        assertCatchesUp(n3, n2);
        joiner.kill();
        joiner = n3.start("n3", "--join");
        assertCatchesUp(n3, n2);
        joiner.kill();
        n3.start("new-disk", "--join");
        assertCatchesUp(n3, n2);
    }

    @Test
    @Tag("slow")
    void joiningServerAdoptsTheClusterIdOnlyIfItHasNoDataAndNoConfiguredId() throws Exception {
        n1.start("n1", "--cluster-id=one");
        n2.start("n2", "--cluster-id=two");
        LocalNode pinned = n3.start("pinned", "--join", "--cluster-id=balsa");
        eventually(() -> n1.add(n3).body().contains("belongs to cluster 'balsa'"));
        pinned.kill();
        LocalNode joiner = n3.start("pinned", "--join");
        eventually(() -> n1.add(n3).statusCode() == 201);
        assertCatchesUp(n3, n1);
        eventually(() -> n2.add(n3).body().contains("belongs to cluster 'one'"));
        joiner.kill();
        n3.start("pinned", "--join");
        eventually(() -> n2.add(n3).body().contains("belongs to cluster 'one'"));
    }

    @Test
    @Tag("slow")
    void emptyServerJoinsARecoveredClusterWhileAnOldMemberIsStillRunning() throws Exception {
        LocalNode leader = n1.start("n1");
        LocalNode lost = n2.start("n2", "--join");
        n3.start("n3", "--join");
        eventually(() -> n1.add(n2).statusCode() == 201);
        eventually(() -> n1.add(n3).statusCode() == 201);
        assertCatchesUp(n3, n1);
        leader.kill();
        lost.kill();
        n2.start("empty", "--join");
        eventually(() -> n2.send("GET", "/metrics", "").body().matches("(?s).*peers_connected 1.*"));

        run(0, new RecoverCommand(), dataDir("n1"), "--raft=" + n1.raft, "--yes");
        n1.start("n1");
        eventually(() -> n1.add(n2).statusCode() == 201);
        assertCatchesUp(n2, n1);
        assertThat(n3.get("/version").path("clusterId").asString()).isEqualTo("balsa");
    }

    @Test
    @Tag("extended")
    void restoreIntoAnExistingDirectoryWorksAndCanBeRerunAfterAnInterruption() throws Exception {
        Path backup = backupOfLostCluster();
        Path volume = directory.resolve("volume");
        Files.createDirectories(volume.resolve("lost+found"));
        Path link = Files.createSymbolicLink(directory.resolve("link"), volume);
        Path cut = Files.write(directory.resolve("cut"), Arrays.copyOf(Files.readAllBytes(backup), 500));
        assertThat(restore(4, cut, "link")).contains("is truncated");
        assertThat(volume.toFile().list()).containsExactly("lost+found");
        assertThat(restore(4, backup, "cut")).contains("is not a directory");
        assertThat(cut).hasSize(500);

        restore(0, backup, "link");
        assertThat(link).isSymbolicLink();
        assertThat(restore(4, backup, "link")).contains("is not empty");
        IncompleteMarker.RESTORE.set(volume);
        assertThatThrownBy(() -> n1.start("link")).hasMessageContaining("'balsa restore' has not finished");
        restore(0, backup, "link");

        IncompleteMarker.RECOVER.set(volume);
        assertThatThrownBy(() -> n1.start("link")).hasMessageContaining("'balsa recover' has not finished");
        assertThat(run(
                        0,
                        new RecoverCommand(),
                        dataDir("link"),
                        "--raft=" + n1.raft,
                        "--yes",
                        "--min-revision=7000000000000000"))
                .contains("ahead of the clock");
        assertThat(run(2, new RecoverCommand(), dataDir("link"), "--raft=" + n1.raft, "--yes"))
                .contains("is behind the data");
        n1.start("link");
        assertThat(work(n1, "A").fence()).isEqualTo(7_000_000_000_000_001L);
        assertThat(n1.send("GET", "/v1/kv/kept", "").statusCode()).isEqualTo(200);
    }
}
