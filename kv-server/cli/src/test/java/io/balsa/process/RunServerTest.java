package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.client.BalsaClient;
import io.balsa.client.PutResult;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code balsa server} as people and service managers run it. */
final class RunServerTest {
    private static final Pattern SERVES = Pattern.compile("serves HTTP on [^ ]*:([0-9]+),");
    private static final Duration SERVES_MAX = Duration.ofMinutes(2);
    private static final String PYTHON = "/usr/bin/python3";

    /** Runs a command independently of the tests' own terminal, and of {@code nohup}. */
    private static final String NEW_SESSION = """
            import fcntl, os, signal, sys, termios
            os.setsid()
            signal.signal(signal.SIGHUP, signal.SIG_DFL)
            if sys.argv[1] == "terminal":
                controller, terminal = os.openpty()
                os.set_inheritable(controller, True)
                os.set_inheritable(terminal, True)
                fcntl.ioctl(terminal, termios.TIOCSCTTY, 0)
            os.execvp(sys.argv[2], sys.argv[2:])
            """;

    private final KvHttp kv = new KvHttp();
    private final List<ServerProcess> started = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void kill() {
        started.stream().filter(ServerProcess::isAlive).forEach(ServerProcess::kill);
    }

    @Test
    void unreadableArgumentFileExitsWith2AndPrintsItsPath() throws Exception {
        ServerProcess.Run run = ServerProcess.balsa("server", List.of("@" + directory));
        assertThat(run.exit()).isEqualTo(2);
        assertThat(run.output().lines().toList()).containsExactly("balsa: Could not read argument file @" + directory);
    }

    private ServerProcess start(String id, Path data, String... more) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("--id", id, "--data-dir", data.toString()));
        arguments.addAll(List.of(more));
        ServerProcess server = new ServerProcess(id, 0, arguments, directory.resolve(id + ".log"));
        server.start();
        started.add(server);
        return server;
    }

    /** Where it says that it serves. */
    private static URI awaitServing(ServerProcess server) {
        int[] port = new int[1];
        await(server + " serves").atMost(SERVES_MAX).until(() -> {
            assertThat(server.isAlive()).as(server.logged()).isTrue();
            Matcher serves = SERVES.matcher(server.logged());
            while (serves.find()) {
                port[0] = Integer.parseInt(serves.group(1));
            }
            return port[0] != 0;
        });
        return URI.create("http://127.0.0.1:" + port[0]);
    }

    /** Systemd, for one, takes any other code for a failure. */
    @Test
    void sigtermExitsWithZero() throws Exception {
        ServerProcess server = start("n1", directory.resolve("n1"), "--http", "127.0.0.1:0", "--raft", "127.0.0.1:0");
        awaitServing(server);
        assertThat(server.terminate()).isZero();
        assertThat(server.logged()).contains("n1 has shut down");
    }

    @Tag("slow")
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux's rules for controlling terminals")
    void sighupStopsOnlyAServerWithATerminal() throws Exception {
        assumeTrue(Files.isExecutable(Path.of(PYTHON)), "needs python3");
        ServerProcess service = startInNewSession("service");
        service.signal("HUP");
        await().atMost(SERVES_MAX).until(() -> service.logged().contains("ignored SIGHUP"));
        assertThat(service.terminate()).isZero();

        ServerProcess interactive = startInNewSession("terminal");
        interactive.signal("HUP");
        assertThat(interactive.awaitExit()).isEqualTo(129);
        assertThat(interactive.logged()).contains("has shut down");
    }

    private ServerProcess startInNewSession(String kind) throws IOException {
        List<String> java = new ArrayList<>(List.of(PYTHON, "-c", NEW_SESSION, kind));
        java.addAll(ServerProcess.java());
        List<String> arguments =
                List.of("--id=n1", "--data-dir=" + directory.resolve(kind), "--http=127.0.0.1:0", "--raft=127.0.0.1:0");
        ServerProcess server = new ServerProcess("n1", 0, java, arguments, directory.resolve(kind + ".log"));
        server.start();
        started.add(server);
        awaitServing(server);
        return server;
    }

    /** On any free port, and on every address of the machine. */
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:0", "0.0.0.0:0"})
    @Timeout(300)
    @Tag("slow")
    void followersRouteWritesToALeaderOnAnEphemeralPortOrWildcardAddress(String http) throws Exception {
        String[] ids = {"n1", "n2"};
        int[] ports = {Ports.free(), Ports.free()};
        String peers = "n1=127.0.0.1:" + ports[0] + ",n2=127.0.0.1:" + ports[1];
        for (int i = 0; i < ids.length; i++) {
            start(
                    ids[i],
                    directory.resolve(ids[i]),
                    "--http",
                    http,
                    "--raft",
                    "127.0.0.1:" + ports[i],
                    "--peers",
                    peers);
        }
        for (ServerProcess server : started) {
            URI url = awaitServing(server);
            await("ready: " + server).atMost(SERVES_MAX).until(() -> kv.isReady(url));
            await("a write is led to the leader")
                    .atMost(SERVES_MAX)
                    .until(() -> kv.put(url, "k", "v") == KvHttp.Outcome.APPLIED);
            assertThat(kv.read(url, "/v1/cluster").body()).doesNotContain("0.0.0.0", ":0\"");
        }
    }

    /** LMDB gets entries, and lets go of others, about a MiB at a time. */
    @Test
    @Timeout(300)
    @Tag("slow")
    void logIsCompactedToTheDocumentedSize() throws Exception {
        ServerProcess server = start(
                "n1",
                directory.resolve("n1"),
                "--http",
                "127.0.0.1:0",
                "--raft",
                "127.0.0.1:0",
                "--compact-entries",
                "50");
        URI url = awaitServing(server);
        String value = "v".repeat(1 << 10);
        try (BalsaClient client = BalsaClient.builder()
                .endpoints(url.toString())
                .deadline(SERVES_MAX)
                .build()) {
            long[] written = {0};
            await("the log is cut while it is written").atMost(SERVES_MAX).until(() -> {
                List<CompletableFuture<PutResult>> puts = IntStream.range(0, 100)
                        .mapToObj(key -> client.putAsync("k" + key, value))
                        .toList();
                puts.forEach(CompletableFuture::join);
                written[0] += puts.size();
                Map<String, String> status = kv.status(url);
                long entries = Long.parseLong(status.get("lastLogIndex")) - Long.parseLong(status.get("firstLogIndex"));
                return written[0] > 5_000 && entries < 2_300;
            });
        }
    }

    @Test
    @Timeout(300)
    @Tag("slow")
    void commandLinePrintedByBalsaRecoverStartsTheServer() throws Exception {
        Path data = directory.resolve("n 2's data");
        ServerProcess before = start("n2", data, "--http", "127.0.0.1:0", "--raft", "127.0.0.1:0");
        URI url = awaitServing(before);
        await("a value is stored").atMost(SERVES_MAX).until(() -> kv.put(url, "k", "v") == KvHttp.Outcome.APPLIED);
        before.terminate();
        ServerProcess.Run recovered = ServerProcess.balsa(
                "recover", List.of("--data-dir", data.toString(), "--raft", "127.0.0.1:" + Ports.free(), "--yes"));
        String command = Arrays.stream(recovered.output().split("\n"))
                .filter(line -> line.startsWith("  balsa server "))
                .findFirst()
                .orElseThrow(() -> new AssertionError(recovered.output()))
                .strip();

        Path log = directory.resolve("pasted.log");
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", "exec " + command + " --http 127.0.0.1:0")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        ServerProcess.addBalsaToPath(shell, directory);
        Process pasted = shell.start();
        try {
            await("it serves").atMost(SERVES_MAX).until(() -> {
                assertThat(pasted.isAlive()).as(Files.readString(log)).isTrue();
                return SERVES.matcher(Files.readString(log)).find();
            });
        } finally {
            pasted.destroyForcibly().waitFor();
        }
    }
}
