package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.client.BalsaClient;
import io.balsa.client.Held;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Signals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code balsa lock} and {@code balsa elect} treat the processes, signals, terminal and environment of their command. */
@Timeout(300)
@EnabledOnOs(OS.LINUX)
final class SupervisorTest {
    private static final Duration WAIT_MAX = Duration.ofSeconds(90);

    /** Reports and survives SIGTERM. Exits when the file "run" is deleted. */
    private static final String WORKER = """
            trap 'echo "$1 got TERM"' TERM
            echo $$ >"$1.pid"
            echo "$1 runs"
            while [ -e run ]; do sleep 0.1; done
            """;

    private static ProcessCluster cluster;
    private static BalsaClient client;
    private static String endpoint;

    @TempDir
    private Path directory;

    private String lock;
    private final List<Process> started = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.start("supervisor", 1, "standard");
        endpoint = cluster.awaitLeader().http().toString();
        client = BalsaClient.builder()
                .endpoints(List.of(endpoint))
                .deadline(WAIT_MAX)
                .build();
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        cluster.close();
    }

    @BeforeEach
    void prepare() throws IOException {
        lock = directory.getFileName().toString();
        Files.writeString(directory.resolve("worker"), WORKER);
        Files.createFile(directory.resolve("run"));
    }

    @AfterEach
    void killAll() {
        for (Process process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    /** Runs a script without a controlling terminal. {@code $JOB} expands to this test's lock and a generous timeout. */
    private Process bash(String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("setsid", "env", "--default-signal", "bash", "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        builder.environment().put("BALSA_ENDPOINTS", endpoint);
        builder.environment().put("JOB", lock + " --timeout 60s");
        ServerProcess.addBalsaToPath(builder, directory);
        Process process = builder.start();
        started.add(process);
        return process;
    }

    private String read(String file) throws IOException {
        return Files.readString(directory.resolve(file), StandardCharsets.ISO_8859_1);
    }

    private void awaitOutput(String... texts) {
        await().atMost(WAIT_MAX).untilAsserted(() -> assertThat(read("output")).contains(texts));
    }

    private int exit(Process process) throws Exception {
        assertThat(process.waitFor(WAIT_MAX.toSeconds(), TimeUnit.SECONDS))
                .as(read("output"))
                .isTrue();
        return process.exitValue();
    }

    private static void signal(String name, Process process) throws Exception {
        assertThat(Signals.send(name, process.pid())).isTrue();
    }

    private boolean runs(String worker) throws IOException {
        return runs(Long.parseLong(read(worker + ".pid").strip()));
    }

    private static boolean runs(long pid) {
        try {
            return !Files.readString(Path.of("/proc/" + pid + "/stat")).contains(") Z ");
        } catch (IOException gone) {
            return false;
        }
    }

    private void revokeLock() {
        client.endLease(client.lock(lock).holder().orElseThrow().fence());
    }

    private void endWorkers() throws IOException {
        Files.delete(directory.resolve("run"));
    }

    @Test
    void sigtermReachesAllChildProcessesAndTheLockIsHeldUntilTheyExit() throws Exception {
        Process balsa = bash("exec balsa lock $JOB -- sh -c 'timeout 300 sh worker b & sh worker a; echo finished'");
        awaitOutput("a runs", "b runs");
        signal("TERM", balsa);
        awaitOutput("a got TERM", "b got TERM", "holding the lock until");
        assertThat(client.lock(lock).holder()).isPresent();
        endWorkers();
        assertThat(exit(balsa)).isEqualTo(143);
        assertThat(runs("a") || runs("b")).isFalse();
    }

    @Test
    @Tag("slow")
    void lockLossKillsAllDescendantsOfTheCommandButNotProcessesStartedBeforeTheCli() throws Exception {
        Process balsa = bash("setsid sh worker other & exec balsa lock $JOB --ttl 6s -- "
                + "sh -c '(sh worker orphan &); (setsid sh worker daemon &); exec sleep 300'");
        awaitOutput("orphan runs", "daemon runs", "other runs");
        revokeLock();
        assertThat(exit(balsa)).isEqualTo(123);
        assertThat(runs("orphan") || runs("daemon")).isFalse();
        assertThat(runs("other")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"KILL", "STOP"})
    @Tag("slow")
    void childExitsBeforeAnotherClientGetsTheLockIfTheCliIsKilledOrSuspended(String signal) throws Exception {
        Process balsa = bash("exec balsa lock $JOB --ttl 8s -- sh -c 'sh worker a; echo finished'");
        awaitOutput("a runs");
        List<ProcessHandle> all = balsa.descendants().toList();
        signal(signal, balsa);
        try (Held next = client.lock(lock).acquire(WAIT_MAX)) {
            assertThat(runs("a")).as("the worker runs beside %s", next).isFalse();
        }
        assertThat(read("output")).contains("a got TERM");
        await().atMost(WAIT_MAX).until(() -> all.stream().noneMatch(process -> runs(process.pid())));
        if (signal.equals("STOP")) {
            signal("CONT", balsa);
            assertThat(exit(balsa)).isEqualTo(123);
        }
    }

    @Test
    @Tag("slow")
    void sighupAndUserSignalsReachOnlyTheChildAndSigtermDuringLockLossExitsTheCli() throws Exception {
        Process balsa = bash("""
                exec balsa elect $JOB --ttl 6s -- sh -c '
                  for s in HUP USR1 USR2 ALRM; do trap "echo service got $s" $s; done
                  trap "trap : TERM; kill $PPID" TERM
                  sh worker a &
                  while [ -e run ]; do sleep 0.1; done'
                """);
        awaitOutput("a runs");
        for (String signal : List.of("HUP", "USR1", "USR2", "ALRM")) {
            signal(signal, balsa);
            awaitOutput("service got " + signal);
        }
        assertThat(runs("a")).isTrue();
        revokeLock();
        assertThat(exit(balsa)).isEqualTo(143);
        assertThat(read("output")).containsOnlyOnce("a runs");
    }

    @Test
    @Tag("slow")
    void electRestartsItsChildWithBackoffAfterLockLossButNotWhenTheChildExitsWith123() throws Exception {
        Process balsa = bash("""
                exec balsa elect $JOB --ttl 6s -- sh -c '
                  echo >>starts; n=$(wc -l <starts); echo "start $n"
                  [ $n -ge 3 ] || exec sleep 300
                  sh worker left & setsid sh worker daemon &
                  until [ -s left.pid ] && [ -s daemon.pid ]; do sleep 0.1; done; exit 123'
                """);
        for (int start = 1; start <= 2; start++) {
            awaitOutput("start " + start);
            revokeLock();
        }
        assertThat(exit(balsa)).isEqualTo(123);
        assertThat(read("output")).containsSubsequence("in 250 ms", "in 500 ms").doesNotContain("start 4");
        assertThat(runs("left")).isFalse();
        assertThat(runs("daemon")).isTrue();
    }

    /** The real launcher, with a stand-in for {@code java} that runs the classes under test instead of the jar. */
    @Test
    void theCommandGetsTheCallersEnvironmentArgumentsAndDescriptors() throws Exception {
        List<String> java = ServerProcess.java();
        Process shell = bash("""
                set -e
                mkdir -p bin lib jdk/bin
                cp '%1$s/package/balsa' bin; cp '%1$s/local/jvm.bash' lib
                echo 'JAVA_VERSION="25"' >jdk/release
                cat >jdk/bin/java <<'END'
                #!/bin/bash
                while [[ $1 != -jar ]]; do [[ $1 != -D* ]] || flags+=("$1"); shift; done
                exec '%2$s' "${flags[@]}" '%3$s' "${@:3}"
                END
                cat >no-shebang <<'END'
                env | grep -aEv '^(BALSA_(LOCK|FENCE|ENDPOINTS|CACERT|CERT|KEY|TOKEN_FILE)|_|SHLVL|OLDPWD)=' | sort; ls /dev/fd/; echo "$1"; cat "$2"; exec grep SigBlk /proc/self/status
                END
                chmod +x jdk/bin/java no-shebang
                export JAVA_HOME=$PWD/jdk LC_ALL=C JAR=mine JAVA_VERSION=mine LATIN=$'\\xfc'
                export JAVA_TOOL_OPTIONS='-javaagent:absent.jar  -Dkept="a b"' _JAVA_OPTIONS=-XX:+UseG1GC
                sh no-shebang $'\\xc3\\xbc' /dev/fd/7 7<<<hello >expected
                bin/balsa lock $JOB -- ./no-shebang $'\\xc3\\xbc' /dev/fd/7 7<<<hello >actual
                """.formatted(
                Path.of("../deploy").toAbsolutePath(), java.get(0), String.join("' '", java.subList(1, java.size()))));
        assertThat(exit(shell)).as(read("output")).isZero();
        List<String> actual = read("actual").lines().toList();
        List<String> expected = read("expected").lines().toList();
        // Only the differences, so that a failure does not print the whole environment.
        assertThat(actual.stream().filter(line -> !expected.contains(line)))
                .as("added")
                .isEmpty();
        assertThat(expected.stream().filter(line -> !actual.contains(line)))
                .as("missing")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "elect"})
    void commandDoesNotRunWithoutNativeCalls(String subcommand) throws Exception {
        Process balsa = bash("JAVA_TOOL_OPTIONS=-Djdk.internal.foreign.CABI=UNSUPPORTED exec balsa " + subcommand
                + " $JOB -- touch ran");
        assertThat(exit(balsa)).isEqualTo(125);
        assertThat(read("output")).contains("does not allow native calls", "64-bit JVM");
        assertThat(directory.resolve("ran")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", "sleep"})
    @Tag("slow")
    void commandDoesNotRunWithoutAProgramThatTheWatchdogNeeds(String program) throws Exception {
        assumeTrue(exit(bash("unshare -rm true")) == 0, "needs a mount namespace");
        Process balsa = bash("exec unshare -rm bash -c 'for file in $(type -ap " + program
                + "); do mount --bind run $file; done; exec bash balsa lock $JOB -- touch ran'");
        assertThat(exit(balsa)).as(read("output")).isEqualTo(125);
        assertThat(read("output")).contains(program.equals("sh") ? "/bin/sh is missing" : "'sleep 0.001' fails");
        assertThat(directory.resolve("ran")).doesNotExist();
    }

    @Test
    @Tag("slow")
    void lockCommandAdoptsAndReapsOrphanedDescendantProcesses() throws Exception {
        Process balsa = bash("exec balsa lock $JOB -- sh -c '(sh worker a &); echo orphaned; exec cat'");
        awaitOutput("a runs", "orphaned");
        ProcessHandle orphan =
                ProcessHandle.of(Long.parseLong(read("a.pid").strip())).orElseThrow();
        assertThat(orphan.parent()).contains(balsa.toHandle());
        endWorkers();
        await().atMost(WAIT_MAX).until(() -> !orphan.isAlive());
        balsa.getOutputStream().close();
        assertThat(exit(balsa)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"balsa lock $JOB --ttl 60s -- sh reader", "bash caller"})
    @Tag("slow")
    void theCommandReadsTheTerminalAndObeysCtrlZAndCtrlC(String typed) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/script")), "needs script");
        Files.writeString(directory.resolve("reader"), "echo ready; while read line; do echo \"read $line\"; done");
        Files.writeString(directory.resolve("caller"), "balsa lock $JOB --ttl 60s -- sh reader; echo went on");
        Process terminal = bash("SHELL=/bin/sh HISTFILE= exec script -qc 'bash --norc --noediting -i' /dev/null");
        type(terminal, "PS1='status=$? '\n" + typed + "\n", "ready");
        type(terminal, "one\n", "read one");
        type(terminal, "\032", "status=148");
        type(terminal, "fg\ntwo\n", "read two");
        type(terminal, "\003", "status=130");
        assertThat(read("output")).doesNotContain("went on");
        await().atMost(WAIT_MAX).until(() -> client.lock(lock).holder().isEmpty());
    }

    private void type(Process terminal, String keys, String response) throws IOException {
        terminal.getOutputStream().write(keys.getBytes(StandardCharsets.UTF_8));
        terminal.getOutputStream().flush();
        awaitOutput(response);
    }
}
