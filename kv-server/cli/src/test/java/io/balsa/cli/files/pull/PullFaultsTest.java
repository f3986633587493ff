package io.balsa.cli.files.pull;

import static io.balsa.cli.files.FilesServer.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.Balsa;
import io.balsa.cli.files.FilesServer;
import io.balsa.cli.files.FilesServer.Run;
import io.balsa.cli.launch.RestoreCommand;
import io.balsa.client.BalsaClient;
import io.balsa.client.Holder;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Signals;
import io.balsa.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each fault leaves the last good files in place, and the pull resumes afterwards. */
@Tag("slow")
final class PullFaultsTest {
    @TempDir
    Path directory;

    private final List<ProcessHandle> processes = new ArrayList<>();
    private FilesServer server;
    private Path host;

    @BeforeEach
    void start() throws Exception {
        server = new FilesServer(directory);
        host = directory.resolve("host");
        server.put("p/a", "1");
    }

    @AfterEach
    void stop() {
        processes.forEach(ProcessHandle::destroyForcibly);
        server.close();
    }

    private void awaitContent(String content) {
        eventually(() -> assertThat(host.resolve("a")).hasContent(content));
    }

    @Test
    void outageEmptyClusterAndRestore() throws Exception {
        LocalNode node = server.node;
        String backup = directory.resolve("backup").toString();
        node.balsa("backup", backup);
        node.stop();
        server.start("pull", host, "--timeout", "200ms").exits(4);
        Run run = server.start("pull", host, "--watch", "--lock", "web", "--reload", "true", "--timeout", "2s")
                .prints("balsa: ");
        node.start(LocalNode.SOLE_VOTER);
        server.put("p/a", "2");
        awaitContent("2");

        node.kill();
        run.prints("disconnected");
        node.start(LocalNode.SOLE_VOTER, "--data-dir=" + directory.resolve("empty"));
        run.prints("there are no keys");
        assertThat(host.resolve("a")).hasContent("2");
        node.balsa("put", "p/b", "1");
        node.balsa("put", "p/a", "same revision");
        awaitContent("same revision");

        node.stop();
        String restored = "--data-dir=" + directory.resolve("restored");
        assertThat(LocalNode.run(Balsa.forSingleCommand(new RestoreCommand()), backup, restored, "--raft=" + node.raft)
                        .exit())
                .isZero();
        node.start(LocalNode.SOLE_VOTER, restored);
        awaitContent("1");
    }

    @Test
    void outageDuringAReload() throws Exception {
        server.start("pull", host).exits(0);
        long revision = server.put("p/a", "2");
        String reload = "cd $BALSA_DIR; touch running; while [ -e running ]; do sleep 0.1; done";
        Run run = server.start("pull", host, "--watch", "--lock", "web", "--reload", reload, "--timeout", "2s");
        eventually(() -> assertThat(host.resolve("running")).exists());
        server.node.stop();
        Files.delete(host.resolve("running"));
        run.prints("revision " + revision + " is in use, and its reload has succeeded");

        server.node.start(LocalNode.SOLE_VOTER);
        run.prints("switched");
        eventually(() -> assertThat(server.client.locks("")).isEmpty());
    }

    @Test
    void deniedPermission() throws Exception {
        String secret = server.client.access().enable().orElseThrow().secret();
        try (BalsaClient operator = server.node.client().token(secret).build()) {
            Role reader = Role.named("web").with("p/", Right.READ, Right.WATCH);
            operator.access().putRole(reader);
            operator.access().putUser("web", List.of("web"));
            Path token = Files.writeString(
                    directory.resolve("token"),
                    operator.access().newToken("web").secret());
            Run run = server.start(
                            "pull", host, "--watch", "--lock", "web", "--reload", "true", "--token-file=" + token)
                    .prints("balsa: ");
            awaitContent("1");
            operator.access().putRole(reader.with("web", Right.LOCK));
            operator.put("p/a", "2");
            awaitContent("2");

            operator.access().putRole(Role.named("web").with("web", Right.LOCK));
            operator.put("p/a", "3");
            run.prints("list: failed: 403");
            assertThat(host.resolve("a")).hasContent("2");
            operator.access().putRole(reader.with("web", Right.LOCK));
            awaitContent("3");
            eventually(() -> assertThat(operator.locks("")).isEmpty());
        }
    }

    @Test
    void fullDisk() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(host, 1)) {
            Run run = server.start("pull", host, "--watch").prints("switched");
            server.put("p/a", "2", "p/large", "x".repeat(1 << 20));
            run.prints("cannot write");
            assertThat(host.resolve("a")).hasContent("1");
            disk.leaveFree(2);
            awaitContent("2");
            run.stop();
        }
    }

    @ParameterizedTest
    @CsvSource({"10000, 0", "32, 1048576"})
    void prefixAboveTheLimit(int files, int bytes) {
        server.put("p/a/conflict", ""); // Keeps the intermediate states off the disk.
        Run run = server.start("pull", host, "--watch").prints("cannot be a file");
        for (int first = 0; first < files; first += 16) {
            IntStream.range(first, first + 16)
                    .mapToObj(i -> server.client.putAsync("p/many/" + i, new byte[bytes]))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        run.prints("the limit is 10000 files and 32 MiB");
        assertThat(server.start("pull", directory.resolve("other")).exits(4).err())
                .contains("too large");
        server.client.deletePrefix("p/many/");
        server.client.delete("p/a/conflict");
        awaitContent("1");
    }

    @Test
    void advisedCommandNamesTheEndpointsFromTheEnvironment() throws Exception {
        List<String> command = new ArrayList<>(ServerProcess.java());
        command.addAll(List.of("pull", host.toString(), "--prefix=p", "--check=false"));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("BALSA_ENDPOINTS", server.node.url);
        Process pull = builder.start();
        processes.add(pull.toHandle());
        assertThat(pull.getErrorStream())
                .asString(UTF_8)
                .contains("run: balsa rollback --endpoints " + server.node.url);
    }

    /** Starts a pull of a change in its own process, and waits until its reload runs. That ends with the file {@code running}. */
    private Process startReload(String lastCommand) throws IOException {
        List<String> command = new ArrayList<>(ServerProcess.java());
        command.addAll(List.of(
                "pull", host.toString(), "--prefix=p", "--watch", "--lock=web", "--endpoints=" + server.node.url));
        command.add("--reload=cd $BALSA_DIR; touch running; while [ -e running ]; do sleep 0.1; done; " + lastCommand);
        Files.deleteIfExists(host.resolve("running"));
        Process pull = new ProcessBuilder(command).start();
        processes.add(pull.toHandle());
        eventually(() -> assertThat(host.resolve("running")).exists());
        pull.descendants().forEach(processes::add);
        return pull;
    }

    private Path installOnTwoHostsAndChange() {
        Path other = directory.resolve("other");
        server.start("pull", host).exits(0);
        server.start("pull", other).exits(0);
        server.put("p/a", "2");
        return other;
    }

    /** Signals all processes, as systemd does by default. The reload's come first, which is the harder order. */
    private static void stopAll(Process pull) throws InterruptedException {
        pull.descendants().toList().forEach(ProcessHandle::destroy);
        pull.toHandle().destroy();
        assertThat(pull.waitFor()).isEqualTo(143);
    }

    @Test
    void reloadThatAStopKillsHoldsItsChangeBackUntilItSucceeds() throws Exception {
        Path other = installOnTwoHostsAndChange();
        stopAll(startReload("true"));
        server.start("pull", other, "--lock=web").exits(3);
        server.start("pull", host, "--lock=web", "--reload=true").exits(0);
        server.start("pull", other, "--lock=web").exits(0);
    }

    @Test
    void reloadThatFailsAfterAStopHoldsItsChangeBack() throws Exception {
        Path other = installOnTwoHostsAndChange();
        stopPull(startReload("false"));
        server.start("pull", other, "--lock=web").exits(3);
        assertThat(server.client.locks("web/")).extracting(Holder::ttl).containsExactly(RolloutLock.YEAR);
    }

    /** Signals only the pull, and lets its reload end. */
    private void stopPull(Process pull) throws IOException, InterruptedException {
        pull.toHandle().destroy();
        Files.delete(host.resolve("running"));
        assertThat(pull.waitFor()).isEqualTo(143);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void signalDuringAReload(boolean isKill) throws Exception {
        Path other = installOnTwoHostsAndChange();
        Process pull = startReload("true");
        assertThat(server.start("pull", host).exits(4).err()).contains("another 'balsa pull'");
        assertThat(Signals.send(isKill ? "KILL" : "TERM", pull.pid())).isTrue();
        Files.delete(host.resolve("running"));
        assertThat(pull.waitFor()).isEqualTo(isKill ? 137 : 143);
        server.start("pull", other, "--lock=web").exits(isKill ? 3 : 0);
        assertThat(server.start("pull", host, "--lock=web", "--reload=true")
                        .exits(0)
                        .out())
                .startsWith(isKill ? "switched" : "up to date");
        server.start("pull", other, "--lock=web").exits(0);
    }
}
