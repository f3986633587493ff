package io.balsa.tools.compatibility;

import io.balsa.process.Ports;
import io.balsa.testkit.Directories;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.ClusterExchanges;
import io.balsa.testkit.compatibility.CoordinationData;
import io.balsa.testkit.compatibility.Exchange;
import io.balsa.testkit.compatibility.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Records the data directories, backups and HTTP responses of a released build as test resources. */
final class Recorder {
    /** Keeps the log short, so that most data exists only in the state. */
    private static final String[] SHORT_LOG = {"--compact-entries", "100", "--compact-tail", "20"};

    private static final int KEYS = 240;

    private final Build released;
    private final Path work;

    Recorder(Build released, Path work) {
        this.released = released;
        this.work = work;
    }

    /** Sends the requests in {@code file}, and rewrites the file with the responses. */
    void recordExchanges(Path file) throws IOException, InterruptedException {
        List<Exchange> requests = Exchange.read(file);
        Exchange.write(common(responsesOfNewServer(requests), responsesOfNewServer(requests)), file);
    }

    private List<Exchange> responsesOfNewServer(List<Exchange> requests) throws IOException, InterruptedException {
        return responses(
                released.server("n1", Files.createTempDirectory(work, "new"), work.resolve("new.log")), requests);
    }

    private static List<Exchange> common(List<Exchange> one, List<Exchange> other) {
        List<Exchange> common = new ArrayList<>();
        for (int i = 0; i < one.size(); i++) {
            common.add(one.get(i).common(other.get(i)));
        }
        return common;
    }

    /** Records the responses of a follower, with and without a leader. */
    void recordClusterExchanges(Path folder) throws IOException, InterruptedException {
        ClusterExchanges requests = new ClusterExchanges(
                Exchange.read(folder.resolve(ClusterExchanges.FOLLOWER)),
                Exchange.read(folder.resolve(ClusterExchanges.LEADERLESS)));
        ClusterExchanges.Responses one =
                requests.replayOn(released, Files.createDirectories(work.resolve("cluster-a")));
        ClusterExchanges.Responses other =
                requests.replayOn(released, Files.createDirectories(work.resolve("cluster-b")));
        Exchange.write(common(one.follower(), other.follower()), folder.resolve(ClusterExchanges.FOLLOWER));
        Exchange.write(common(one.leaderless(), other.leaderless()), folder.resolve(ClusterExchanges.LEADERLESS));
    }

    /** Records the data directory of a server that was shut down cleanly after writes and two membership changes. */
    void recordStopped(Path folder) throws IOException, InterruptedException {
        Path data = work.resolve("stopped");
        CoordinationData coordination = new CoordinationData();
        ServerProcess server = founder(data, work.resolve("stopped.log"), coordination.withEtcdPort(SHORT_LOG));
        Build.start(server);
        coordination.writeEtcdLease();
        coordination.writePassword();
        coordination.write(server, "early");
        write(server, 0, KEYS / 2);
        ServerProcess joining = addMember(server, "guest");
        removeMember(server, "n2");
        joining.kill();
        Build.compactLogs(List.of(server));
        write(server, KEYS / 2, KEYS);
        coordination.write(server, "late");
        String address = raftAddress(server);
        coordination.enableAuthentication(server);
        server.terminate();
        save(data, "n1", address, folder.resolve("stopped"), coordination);
    }

    /** Records the data directory of a server that joined from a snapshot, became the only member and was killed. */
    void recordKilled(Path folder) throws IOException, InterruptedException {
        CoordinationData coordination = new CoordinationData();
        ServerProcess first =
                founder(work.resolve("first"), work.resolve("first.log"), coordination.withEtcdPort(SHORT_LOG));
        Build.start(first);
        coordination.writeEtcdLease();
        coordination.writePassword();
        coordination.write(first, "early"); // Reaches n2 in a snapshot.
        write(first, 0, KEYS / 2);
        first.terminate(); // Forces a checkpoint, which log compaction needs.
        Build.start(first);
        write(first, KEYS / 2, KEYS - 20);
        KvHttp http = new KvHttp();
        Build.compactLogs(List.of(first));
        ServerProcess second = addMember(first, "killed");
        removeMember(first, "n1");
        Wait.until("n2 leads", () -> "leader".equals(http.status(second.http()).get("role")));
        first.kill();
        write(second, KEYS - 20, KEYS);
        coordination.write(second, "late"); // Stays in the log.
        String address = raftAddress(second);
        coordination.enableAuthentication(second);
        second.kill();
        save(work.resolve("killed"), "n2", address, folder.resolve("killed"), coordination);
    }

    /** Records a backup, and the responses of a server that the same release restored from it. */
    void recordBackup(Path folder) throws IOException, InterruptedException {
        CoordinationData coordination = new CoordinationData();
        ServerProcess server =
                released.server("n1", work.resolve("source"), work.resolve("source.log"), coordination.withEtcdPort());
        Build.start(server);
        write(server, 0, 10);
        coordination.writePassword();
        coordination.write(server, "app");
        coordination.enableAuthentication(server);
        coordination.replaceOperator(server);
        Path token = Files.writeString(Files.createTempFile(work, "operator", ".token"), coordination.operatorToken());
        Path backup = folder.resolve("all.backup");
        Files.deleteIfExists(backup);
        released.run(
                work.resolve("backup.log"),
                "backup",
                backup.toString(),
                "--endpoints=" + server.http(),
                "--token-file=" + token);
        server.terminate();
        List<Exchange> requests = new ArrayList<>(coordination.readsAfter(List.of(Exchange.of("GET /v1/kv", ""))));
        requests.addAll(coordination.writes());
        String options = "--min-revision=" + Releases.RESTORED_REVISION;
        List<Exchange> one = responses(released.restore(backup, work, options), requests);
        List<Exchange> other = responses(released.restore(backup, work, options), requests);
        Exchange.write(common(one, other), folder.resolve("restored.http"));
    }

    /** Configures n1 with {@code --peers}, without which it accepts no other voter. */
    private ServerProcess founder(Path data, Path log, String... options) throws IOException {
        int raftPort = Ports.free();
        List<String> all = new ArrayList<>(List.of(options));
        all.add("--peers=n1=127.0.0.1:" + raftPort);
        return released.server("n1", data, log, Ports.free(), raftPort, all.toArray(String[]::new));
    }

    /** Starts n2, adds it to the cluster, and waits until it is a voter. */
    private ServerProcess addMember(ServerProcess leader, String name) throws IOException, InterruptedException {
        int raftPort = Ports.free();
        ServerProcess joining = released.server(
                "n2", work.resolve(name), work.resolve(name + ".log"), Ports.free(), raftPort, "--join");
        joining.start();
        String member = "{\"id\":\"n2\",\"raftAddress\":\"127.0.0.1:" + raftPort + "\"}";
        Wait.until("n2 is added", () -> status(leader, "POST /v1/cluster/members", member) == 201);
        Wait.until("n2 is a voter", () -> {
            Exchange cluster = send(leader, "GET /v1/cluster", "");
            return cluster.responseBody().contains("\"failureTolerance\":0")
                    && !cluster.responseBody().contains("\"learner\"");
        });
        return joining;
    }

    /** Retries the removal, because the previous membership change may not be committed yet. */
    private static void removeMember(ServerProcess leader, String id) throws IOException, InterruptedException {
        Wait.until(id + " is removed", () -> status(leader, "DELETE /v1/cluster/members/" + id, "") == 200);
    }

    /** Creates keys, every third one with an idempotency key, and then overwrites some and deletes some. */
    private static void write(ServerProcess server, int from, int to) throws IOException, InterruptedException {
        for (int i = from; i < to; i++) {
            Exchange put = i % 3 == 0 ? idempotentPut(i) : Exchange.of("PUT /v1/kv/" + key(i), value(i));
            expect(201, server, put);
        }
        for (int i = from; i < to; i += 7) {
            expect(200, server, "PUT /v1/kv/" + key(i), "again " + i);
        }
        for (int i = from; i < to; i += 5) {
            expect(200, server, "DELETE /v1/kv/" + key(i), "");
        }
        expect(200, server, "DELETE /v1/kv?prefix=" + key(from + 1), "");
    }

    private static String key(int i) {
        return "folder-" + i % 4 + "/key-" + i;
    }

    private static String value(int i) {
        return "value " + i + " é" + "x".repeat(i % 50);
    }

    private static Exchange idempotentPut(int i) {
        return Exchange.of("PUT /v1/kv/" + key(i), value(i), "Idempotency-Key: name-" + i);
    }

    private static Exchange send(ServerProcess server, String requestLine, String body)
            throws IOException, InterruptedException {
        return Exchange.of(requestLine, body).sendTo(server);
    }

    private static int status(ServerProcess server, String requestLine, String body)
            throws IOException, InterruptedException {
        return send(server, requestLine, body).status();
    }

    private static void expect(int status, ServerProcess server, String requestLine, String body)
            throws IOException, InterruptedException {
        expect(status, server, Exchange.of(requestLine, body));
    }

    private static void expect(int status, ServerProcess server, Exchange request)
            throws IOException, InterruptedException {
        Exchange response = request.sendTo(server);
        if (response.status() != status) {
            throw new AssertionError(response + ", expected status " + status);
        }
    }

    /** Returns the address of the only member. A copy started with another one would change the membership. */
    private static String raftAddress(ServerProcess server) throws IOException, InterruptedException {
        return send(server, "GET /v1/cluster", "")
                .responseBody()
                .replaceFirst("(?s).*\"raftAddress\":\"([^\"]+).*", "$1");
    }

    /** Packs the data directory, and records the responses that the released build serves from it. */
    private void save(Path data, String id, String address, Path file, CoordinationData coordination)
            throws IOException, InterruptedException {
        Path packed = Path.of(file + ".zip");
        Directories.pack(data, packed);
        List<Exchange> queries = List.of(
                Exchange.of("GET /v1/kv?limit=1000", ""),
                Exchange.of("GET /v1/kv/" + key(0), ""),
                Exchange.of("GET /v1/cluster", ""),
                Exchange.of("GET /v1/status", ""));
        for (int i = 0; i < KEYS; i += 21) {
            coordination.retry(idempotentPut(i));
        }
        List<Exchange> requests = new ArrayList<>(coordination.readsAfter(queries));
        int reads = requests.size();
        requests.addAll(coordination.writes());
        List<Exchange> recorded =
                common(responsesFrom(packed, id, address, requests), responsesFrom(packed, id, address, requests));
        Exchange.write(recorded.subList(0, reads), Path.of(file + ".http"));
        Exchange.write(recorded.subList(reads, recorded.size()), Path.of(file + "-writes.http"));
    }

    private List<Exchange> responsesFrom(Path packed, String id, String address, List<Exchange> queries)
            throws IOException, InterruptedException {
        Path copy = Files.createTempDirectory(work, "copy");
        Directories.unpack(packed, copy);
        return responses(released.server(id, copy, work.resolve("copy.log"), "--advertise-raft=" + address), queries);
    }

    private static List<Exchange> responses(ServerProcess server, List<Exchange> requests)
            throws IOException, InterruptedException {
        Build.start(server);
        try {
            return Exchange.replay(requests, server);
        } finally {
            server.terminate();
        }
    }
}
