package io.balsa.compatibility;

import io.balsa.process.KvHttp;
import io.balsa.process.Ports;
import io.balsa.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Has servers of a released build write data directories and answer requests, and keeps both for the tests. */
final class Recorder {
    /** So few entries stay in the log that the rest is known by the state alone. */
    private static final String[] SHORT_LOG = {"--compact-entries", "100", "--compact-tail", "20"};

    private static final int KEYS = 240;

    private final Build released;
    private final Path work;

    Recorder(Build released, Path work) {
        this.released = released;
        this.work = work;
    }

    /** Answers the requests of {@code file} anew. */
    void exchanges(Path file) throws IOException, InterruptedException {
        List<Exchange> asked = Exchange.read(file);
        Exchange.write(common(answersOfANewServer(asked, "a"), answersOfANewServer(asked, "b")), file);
    }

    private List<Exchange> answersOfANewServer(List<Exchange> asked, String name)
            throws IOException, InterruptedException {
        return responses(released.server("n1", work.resolve(name), work.resolve(name + ".log")), asked);
    }

    private static List<Exchange> common(List<Exchange> one, List<Exchange> other) {
        List<Exchange> common = new ArrayList<>();
        for (int i = 0; i < one.size(); i++) {
            common.add(one.get(i).common(other.get(i)));
        }
        return common;
    }

    /** Answers the requests to servers that do not lead anew. */
    void clusterExchanges(Path folder) throws IOException, InterruptedException {
        ClusterExchanges asked = new ClusterExchanges(
                Exchange.read(folder.resolve(ClusterExchanges.FOLLOWER)),
                Exchange.read(folder.resolve(ClusterExchanges.LEADERLESS)));
        ClusterExchanges.Answers one = asked.of(released, Files.createDirectories(work.resolve("cluster-a")));
        ClusterExchanges.Answers other = asked.of(released, Files.createDirectories(work.resolve("cluster-b")));
        Exchange.write(common(one.follower(), other.follower()), folder.resolve(ClusterExchanges.FOLLOWER));
        Exchange.write(common(one.leaderless(), other.leaderless()), folder.resolve(ClusterExchanges.LEADERLESS));
    }

    /** A server that wrote, took another one in, let it go, and was stopped. */
    void stopped(Path folder) throws IOException, InterruptedException {
        Path data = work.resolve("stopped");
        CoordinationData coordination = new CoordinationData(released);
        ServerProcess server =
                released.server("n1", data, work.resolve("stopped.log"), coordination.withEtcdPort(SHORT_LOG));
        Build.start(server);
        coordination.writeEtcdLease();
        coordination.writePassword();
        coordination.write(server, "early");
        write(server, 0, KEYS / 2);
        ServerProcess guest = takeIn(server, "guest");
        letGo(server, "n2");
        guest.kill();
        Build.compactLogs(List.of(server));
        write(server, KEYS / 2, KEYS);
        coordination.write(server, "late");
        String address = raftAddress(server);
        coordination.enableAuthentication(server);
        server.terminate();
        keep(data, "n1", address, folder.resolve("stopped"), coordination);
    }

    /** A server that began with another one's snapshot, was left alone with it, and was killed. */
    void killed(Path folder) throws IOException, InterruptedException {
        CoordinationData coordination = new CoordinationData(released);
        ServerProcess first = released.server(
                "n1", work.resolve("first"), work.resolve("first.log"), coordination.withEtcdPort(SHORT_LOG));
        Build.start(first);
        coordination.writeEtcdLease();
        coordination.writePassword();
        coordination.write(first, "early"); // Reaches n2 in a snapshot.
        write(first, 0, KEYS / 2);
        first.terminate(); // The log is cut only up to what the state has on disk.
        Build.start(first);
        write(first, KEYS / 2, KEYS - 20);
        KvHttp http = new KvHttp();
        Build.compactLogs(List.of(first));
        ServerProcess second = takeIn(first, "killed");
        letGo(first, "n1");
        Build.await("n2 leads", () -> "leader".equals(http.status(second.http()).get("role")));
        first.kill();
        write(second, KEYS - 20, KEYS);
        coordination.write(second, "late"); // Stays in the log.
        String address = raftAddress(second);
        coordination.enableAuthentication(second);
        second.kill();
        keep(work.resolve("killed"), "n2", address, folder.resolve("killed"), coordination);
    }

    /** Records a backup, and the responses of a server that the same release restored from it. */
    void backup(Path folder) throws IOException, InterruptedException {
        CoordinationData coordination = new CoordinationData(released);
        ServerProcess server =
                released.server("n1", work.resolve("source"), work.resolve("source.log"), coordination.withEtcdPort());
        Build.start(server);
        write(server, 0, 10);
        coordination.writePassword();
        coordination.write(server, "app");
        coordination.enableAuthentication(server);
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
        String[] options = Releases.hasVersion5(released.name())
                ? new String[] {"--min-revision=" + Releases.RESTORED_REVISION}
                : new String[0];
        List<Exchange> one = responses(released.restore(backup, work, options), requests);
        List<Exchange> other = responses(released.restore(backup, work, options), requests);
        Exchange.write(common(one, other), folder.resolve("restored.http"));
    }

    /** Starts n2 and waits until it votes. */
    private ServerProcess takeIn(ServerProcess leader, String name) throws IOException, InterruptedException {
        int raftPort = Ports.free();
        ServerProcess guest = released.server(
                "n2", work.resolve(name), work.resolve(name + ".log"), Ports.free(), raftPort, "--join");
        guest.start();
        String member = "{\"id\":\"n2\",\"raftAddress\":\"127.0.0.1:" + raftPort + "\"}";
        Build.await("n2 is taken in", () -> status(leader, "POST /v1/cluster/members", member) == 201);
        Build.await("n2 votes", () -> {
            Exchange cluster = ask(leader, "GET /v1/cluster", "");
            return cluster.answer().contains("\"failureTolerance\":0")
                    && !cluster.answer().contains("\"learner\"");
        });
        return guest;
    }

    /** The change before it may not be committed yet. */
    private static void letGo(ServerProcess leader, String id) throws IOException, InterruptedException {
        Build.await(id + " is let go", () -> status(leader, "DELETE /v1/cluster/members/" + id, "") == 200);
    }

    /** Each key once; each third under a name of its own; then some again, and some no more. */
    private static void write(ServerProcess server, int from, int to) throws IOException, InterruptedException {
        for (int i = from; i < to; i++) {
            Exchange put = i % 3 == 0 ? named(i) : Exchange.of("PUT /v1/kv/" + key(i), value(i));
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

    private static Exchange named(int i) {
        return Exchange.of("PUT /v1/kv/" + key(i), value(i), "Idempotency-Key: name-" + i);
    }

    private static Exchange ask(ServerProcess server, String requestLine, String body)
            throws IOException, InterruptedException {
        return Exchange.of(requestLine, body).sendTo(server);
    }

    private static int status(ServerProcess server, String requestLine, String body)
            throws IOException, InterruptedException {
        return ask(server, requestLine, body).status();
    }

    private static void expect(int status, ServerProcess server, String requestLine, String body)
            throws IOException, InterruptedException {
        expect(status, server, Exchange.of(requestLine, body));
    }

    private static void expect(int status, ServerProcess server, Exchange request)
            throws IOException, InterruptedException {
        Exchange answered = request.sendTo(server);
        if (answered.status() != status) {
            throw new AssertionError(answered + ", not " + status);
        }
    }

    /** Returns the address of the only member. A copy started with another one would change the membership. */
    private static String raftAddress(ServerProcess server) throws IOException, InterruptedException {
        return ask(server, "GET /v1/cluster", "").answer().replaceFirst("(?s).*\"raftAddress\":\"([^\"]+).*", "$1");
    }

    /** Packs the directory, and lets the released build say what is in it. */
    private void keep(Path data, String id, String address, Path file, CoordinationData coordination)
            throws IOException, InterruptedException {
        Path packed = Path.of(file + ".zip");
        Directories.pack(data, packed);
        List<Exchange> questions = List.of(
                Exchange.of("GET /v1/kv?limit=1000", ""),
                Exchange.of("GET /v1/kv/" + key(0), ""),
                Exchange.of("GET /v1/cluster", ""),
                Exchange.of("GET /v1/status", ""));
        for (int i = 0; i < KEYS; i += 21) {
            coordination.retry(named(i));
        }
        List<Exchange> requests = new ArrayList<>(coordination.readsAfter(questions));
        int reads = requests.size();
        requests.addAll(coordination.writes());
        List<Exchange> recorded =
                common(answersFrom(packed, id, address, requests), answersFrom(packed, id, address, requests));
        Exchange.write(recorded.subList(0, reads), Path.of(file + ".http"));
        if (recorded.size() > reads) {
            Exchange.write(recorded.subList(reads, recorded.size()), Path.of(file + "-writes.http"));
        }
    }

    private List<Exchange> answersFrom(Path packed, String id, String address, List<Exchange> questions)
            throws IOException, InterruptedException {
        Path copy = Files.createTempDirectory(work, "copy");
        Directories.unpack(packed, copy);
        return responses(released.server(id, copy, work.resolve("copy.log"), "--advertise-raft=" + address), questions);
    }

    private static List<Exchange> responses(ServerProcess server, List<Exchange> requests)
            throws IOException, InterruptedException {
        Build.start(server);
        try {
            return Exchange.repeat(requests, server);
        } finally {
            server.terminate();
        }
    }
}
