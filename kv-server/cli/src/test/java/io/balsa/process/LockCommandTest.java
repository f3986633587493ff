package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.client.KeyValue;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Signals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code balsa lock} and {@code balsa elect} with real servers, real commands and real signals. */
@Tag("slow")
@Timeout(300)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs GNU env")
final class LockCommandTest {
    private static final Duration LATE_MAX = Duration.ofSeconds(90);

    private static final Duration TTL = Duration.ofSeconds(3);

    private static ProcessCluster cluster;
    private static BalsaClient client;

    @TempDir
    private Path directory;

    private final List<Process> started = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.startSteady("lock-command");
        client = BalsaClient.connect(endpoints().split(",", -1));
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        cluster.close();
    }

    @AfterEach
    void killAll() {
        for (Process process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static String endpoints() {
        return cluster.servers().stream()
                .map(server -> server.http().toString())
                .collect(Collectors.joining(","));
    }

    /** Runs {@code balsa ARGUMENTS} in a shell that finds {@code balsa}, too. */
    private Process balsa(String... arguments) throws IOException {
        // Under nohup the tests ignore HUP, and so would all that they start.
        List<String> command = new ArrayList<>(List.of("env", "--default-signal=HUP"));
        command.addAll(ServerProcess.java());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("output").toFile()));
        builder.environment().put("BALSA_ENDPOINTS", endpoints());
        ServerProcess.addBalsaToPath(builder, directory);
        Process process = builder.start();
        started.add(process);
        return process;
    }

    private int exit(Process process) throws Exception {
        assertThat(process.waitFor(LATE_MAX.toSeconds(), TimeUnit.SECONDS))
                .as("it ended; it said: " + said())
                .isTrue();
        return process.exitValue();
    }

    private String said() throws IOException {
        return Files.readString(directory.resolve("output"));
    }

    private static String value(String key) {
        return client.get(key).map(KeyValue::valueText).orElse("");
    }

    private void awaitValue(String key, String value) {
        await().atMost(LATE_MAX)
                .untilAsserted(() ->
                        assertThat(value(key)).as("%s; output: %s", key, said()).isEqualTo(value));
    }

    private static void signal(String name, long pid) throws Exception {
        assertThat(Signals.send(name, pid)).isTrue();
    }

    /** But for those that have ended, as a shell's {@code sleep} does. */
    private static void signalAll(String name, List<ProcessHandle> processes) throws Exception {
        for (ProcessHandle process : processes) {
            assertThat(Signals.send(name, process.pid()) || !process.isAlive())
                    .as("%s to %s", name, process.info())
                    .isTrue();
        }
    }

    @Test
    void commandRunsUnderTheLockAndItsExitCodeIsPassedOn() throws Exception {
        String script = "balsa put own \"$BALSA_LOCK\" --timeout 1m && exit 7";
        assertThat(exit(balsa("lock", "a job", "--", "sh", "-c", script))).isEqualTo(7);
        assertThat(value("own")).isEqualTo("a job");
        assertThat(client.lock("a job").holder()).isEmpty();
        assertThat(exit(balsa("lock", "a job", "--", "no-such-command"))).isEqualTo(127);
        assertThat(exit(balsa("lock", "a job", "--", directory.toString()))).isEqualTo(126);
        assertThat(exit(balsa("lock", "a job", "--ttl", "x", "--", "true"))).isEqualTo(2);
    }

    @Test
    void waitingCommandLeavesTheLockQueueOnSigterm() throws Exception {
        try (var held = client.lock("queue").acquire(LATE_MAX)) {
            assertThat(exit(balsa("lock", "queue", "--wait", "200ms", "--", "true")))
                    .isEqualTo(124);
            String before = said();
            Process waits = balsa("lock", "queue", "--", "balsa", "put", "late", "x");
            await().atMost(LATE_MAX)
                    .until(() -> said().substring(before.length()).contains("held with fencing token " + held.fence()));
            signal("TERM", waits.pid());
            assertThat(exit(waits)).isEqualTo(143);
        }
        try (var next = client.lock("queue").acquire(Duration.ofSeconds(5))) {
            assertThat(next.isAlive()).isTrue();
        }
        assertThat(value("late")).isEmpty();
    }

    @Test
    void signalsArePassedOnAndTheLockIsHeldUntilTheCommandHasEnded() throws Exception {
        String script =
                "trap 'balsa put trapped $BALSA_FENCE; exit 9' HUP; balsa put runs x; while :; do sleep 0.1; done";
        Process balsa = balsa("lock", "signal", "--", "sh", "-c", script);
        awaitValue("runs", "x");
        signal("HUP", balsa.pid());
        assertThat(exit(balsa)).isEqualTo(9);
        assertThat(Long.parseLong(value("trapped"))).isPositive();
    }

    /** It ignores what it is asked, and so does what it has started. */
    @Test
    void commandThatIgnoresSigtermIsKilledWhenTheLockIsLost() throws Exception {
        String stubborn =
                "trap '' TERM; (trap '' TERM; while :; do sleep 0.1; done) & balsa put stubborn x --timeout 60s; wait";
        Process balsa = balsa("lock", "lost", "--ttl", "9s", "--", "sh", "-c", stubborn);
        awaitValue("stubborn", "x");
        List<ProcessHandle> family = balsa.descendants().toList();
        assertThat(family).hasSizeGreaterThanOrEqualTo(2);
        client.endLease(client.lock("lost").holder().orElseThrow().fence());
        assertThat(exit(balsa)).isEqualTo(123);
        List<ProcessHandle> left =
                family.stream().filter(ProcessHandle::isAlive).toList();
        left.forEach(ProcessHandle::destroyForcibly); // Nobody else would ever end them.
        assertThat(left).isEmpty();
    }

    private void awaitOutput(String text) {
        await().atMost(LATE_MAX).untilAsserted(() -> assertThat(said()).contains(text));
    }

    @Test
    void serviceRunsOnlyWhileTheCheckPassesAndStopsBeforeTheLockIsReleased() throws Exception {
        String cd = "cd '" + directory + "'; ";
        String check = cd + "touch leader-$BALSA_LEADER; [ ! -e hang ] || timeout 300 sleep 300; cat healthy";
        String service = cd + "trap 'echo stopping; until [ -e stop ]; do sleep 0.1; done; exit' TERM;"
                + " echo serving $BALSA_FENCE; while :; do sleep 0.1; done";
        DistributedLock lock = client.lock("checked");
        Process balsa = balsa(
                "elect",
                "checked",
                "--ttl=10m",
                "--check=" + check,
                "--check-interval=50ms",
                "--check-timeout=5s",
                "--check-failures=2",
                "--",
                "sh",
                "-c",
                service);
        awaitOutput("not a candidate until the health check passes");
        assertThat(lock.holder()).isEmpty();
        assertThat(directory.resolve("leader-true")).doesNotExist();

        Path healthy = Files.createFile(directory.resolve("healthy"));
        awaitOutput("serving");
        Files.delete(healthy);
        awaitOutput("stopping\n");
        assertThat(directory.resolve("leader-true")).exists();
        assertThat(lock.holder()).isPresent();
        Files.createFile(directory.resolve("stop"));
        awaitOutput("cause: the health check failed: exit code 1: cat: healthy");
        await().atMost(LATE_MAX).until(() -> lock.holder().isEmpty());

        Files.createFile(healthy);
        await().atMost(LATE_MAX).until(() -> lock.holder().isPresent());
        awaitOutput("serving " + lock.holder().orElseThrow().fence());
        Files.createFile(directory.resolve("hang"));
        awaitOutput("cause: the health check failed: it timed out after 5000 ms");
        await().atMost(LATE_MAX).until(() -> lock.holder().isEmpty());

        // Java counts zombies as alive, so this also shows that a killed check is reaped.
        List<ProcessHandle> hung =
                await().atMost(LATE_MAX).until(() -> balsa.descendants().toList(), processes -> processes.size() >= 4);
        await().atMost(LATE_MAX).until(() -> hung.stream().noneMatch(ProcessHandle::isAlive));
        signal("TERM", balsa.pid());
        assertThat(exit(balsa)).isEqualTo(143);
        assertThat(exit(balsa("locks", "checked", "--history"))).isZero();
        assertThat(said()).contains("holder reports check_failed: exit code 1\n");
    }

    @Test
    void historyShowsHowTheProgramEnded() throws Exception {
        assertThat(exit(balsa("lock", "ended", "--", "sh", "-c", "exit 7"))).isEqualTo(7);
        assertThat(exit(balsa("lock", "ended", "--", "sh", "-c", "kill -9 $$"))).isEqualTo(137);
        balsa("elect", "ended", "--", "sh", "-c", "trap '' TERM; echo ignoring; sleep 300");
        awaitOutput("ignoring");
        Process successor = balsa("lock", "ended", "--", "true");
        DistributedLock lock = client.lock("ended");
        await().atMost(LATE_MAX).until(() -> !lock.info().orElseThrow().queue().isEmpty());
        lock.requestStepDown(lock.holder().orElseThrow().fence(), LATE_MAX);
        assertThat(exit(successor)).isZero();

        assertThat(exit(balsa("locks", "ended", "--history"))).isZero();
        assertThat(said())
                .containsSubsequence(
                        "exited: the program exited with code 0",
                        "failed: the program did not stop in time",
                        "failed: the program was killed by signal 9",
                        "failed: the program exited with code 7");
    }

    @Test
    void checkPassesDespiteBackgroundProcessesAndLeavesNone() throws Exception {
        String check = "cd '" + directory + "'; head -c 200000 /dev/zero >&2; sleep 120 & echo $! >>background;"
                + " [ -e daemon ] || (setsid sh -c 'echo $$ >daemon; exec sleep 120' &);"
                + " until [ -s daemon ]; do sleep 0.1; done;"
                + " [ -e hang ] || exit 0; (timeout 120 sleep 120 & echo $! >>orphan); sleep 120";
        balsa(
                "elect",
                "background",
                "--ttl=10m",
                "--check=" + check,
                "--check-interval=50ms",
                "--check-failures=1",
                "--",
                "sh",
                "-c",
                "echo serving; exec sleep 300");
        awaitOutput("serving");
        await().atMost(LATE_MAX).until(() -> firstProcessIn("background").isEmpty());
        assertThat(firstProcessIn("daemon")).isPresent();

        Files.createFile(directory.resolve("hang"));
        awaitOutput("it timed out");
        await().atMost(LATE_MAX)
                .until(() -> firstProcessIn("orphan").isEmpty()
                        && firstProcessIn("daemon").isEmpty());
    }

    private Optional<ProcessHandle> firstProcessIn(String file) throws IOException {
        return ProcessHandle.of(
                Long.parseLong(Files.readAllLines(directory.resolve(file)).get(0)));
    }

    @Test
    void electReportsAnOutageAndExitsOnARejectionOrAUsageError() throws Exception {
        String down = "http://127.0.0.1:" + Ports.free();
        balsa("elect", "outage", "--endpoints=" + down, "--timeout=500ms", "--", "true");
        awaitOutput("balsa: lock outage: cannot join the election; retrying: ");
        assertThat(exit(balsa("elect", "rejected", "--value=" + "x".repeat(2_000), "--", "true")))
                .isEqualTo(125);
        assertThat(exit(balsa("elect", "usage", "--check-timeout=1s", "--", "true")))
                .isEqualTo(2);
    }

    @Test
    void waitingCommandsKeepTheirQueueEntriesThroughAnOutageLongerThanTheirTtl() throws Exception {
        Duration ttl = Duration.ofSeconds(12);
        DistributedLock lock = client.lock("queued").ttl(Duration.ofHours(1));
        List<String> entries;
        try (Held held = lock.acquire(LATE_MAX)) {
            for (String command : List.of("lock", "elect")) {
                balsa(
                        command,
                        held.name(),
                        "--ttl=" + ttl.toSeconds() + "s",
                        "--",
                        "sh",
                        "-c",
                        "echo fence-$BALSA_FENCE.");
            }
            entries =
                    await()
                            .atMost(LATE_MAX)
                            .until(() -> lock.info().orElseThrow().queue(), queue -> queue.size() == 2)
                            .stream()
                            .map(entry -> "fence-" + entry.lease() + ".")
                            .toList();
            cluster.servers().forEach(ServerProcess::pause);
            Thread.sleep(ttl.plusSeconds(1).toMillis());
            cluster.servers().forEach(ServerProcess::resume);
        }
        for (String entry : entries) {
            awaitOutput(entry);
        }
    }

    /** Which servers stand still together with the old leader's machine. */
    private enum Paused {
        NONE,
        LEADER,
        ALL;

        private List<ServerProcess> of(ProcessCluster cluster) throws Exception {
            return switch (this) {
                case NONE -> List.of();
                case LEADER -> List.of(cluster.awaitLeader());
                case ALL -> cluster.servers();
            };
        }
    }

    /** All of the old leader's machine stands still; when it wakes up, it does not know that another one leads. */
    @ParameterizedTest
    @EnumSource
    void pausedElectCommandIsFencedFromWritingAfterASuccessorTakesTheLock(Paused servers) throws Exception {
        String service = "balsa put %1$s-%2$s x; while [ ! -e go ]; do sleep 0.1; done; balsa put written-%1$s %2$s;"
                + " echo wrote-$BALSA_FENCE $?";
        Process first = elect(servers, service, "a");
        awaitValue(servers + "-a", "x");
        long old = client.lock(servers.name()).holder().orElseThrow().fence();
        Process second = elect(servers, service, "b");
        List<ProcessHandle> machine = new ArrayList<>(first.descendants().toList());
        machine.add(0, first.toHandle());
        signalAll("STOP", machine);
        List<ServerProcess> paused = servers.of(cluster);
        for (ServerProcess server : paused) {
            server.pause();
        }
        Thread.sleep(paused.isEmpty() ? 0 : 2 * TTL.toMillis());
        for (ServerProcess server : paused) {
            server.resume();
        }
        awaitValue(servers + "-b", "x");
        assertThat(client.lock(servers.name()).holder().map(Holder::value)).contains("b");
        Files.createFile(directory.resolve("go"));
        assertThat(exit(second)).isZero();
        assertThat(value("written-" + servers)).isEqualTo("b");
        signalAll("CONT", machine);
        // It leads again now, as nobody else does, and its service ends by itself.
        exit(first);
        assertThat(said()).contains("stopping the command").doesNotContain("wrote-" + old + " 0");
    }

    private Process elect(Paused servers, String service, String name) throws IOException {
        String script = "cd '" + directory + "'; " + String.format(service, servers, name);
        return balsa(
                "elect", servers.name(), "--ttl", TTL.toSeconds() + "s", "--value", name, "--", "sh", "-c", script);
    }
}
