package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.client.BalsaClient;
import io.balsa.client.ListQuery;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.RaftNetwork;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Signals;
import io.balsa.tools.faults.PlantedBug;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa doctor}, {@code bench} and {@code verify} against servers that run, some of them with a fault. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the loopback addresses 127.0.0.2 and 127.0.0.3")
final class ToolsTest {
    private static final int SIGINT = 130;

    @TempDir
    @SuppressWarnings("NullAway.Init") // Set by JUnit.
    static Path directory;

    @SuppressWarnings("NullAway.Init") // Set below.
    private static ProcessCluster cluster;

    @SuppressWarnings("NullAway.Init") // Set below.
    private static BalsaClient client;

    @BeforeAll
    static void start() throws IOException {
        cluster = startOnSeparateHosts(directory, ServerProcess.java());
        client = BalsaClient.connect(cluster.urls().toArray(String[]::new));
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        cluster.close();
    }

    private static ProcessCluster startOnSeparateHosts(Path work, List<String> java) throws IOException {
        return ProcessCluster.builder("tools")
                .withTestOptions()
                .layout(RaftNetwork.Layout.SEPARATE_HOSTS)
                .java(java)
                .in(work)
                .start();
    }

    private static List<String> javaWithBug(PlantedBug bug, Path classes) throws IOException {
        List<String> java = new ArrayList<>(ServerProcess.java());
        int classPath = java.indexOf("-cp") + 1;
        bug.compile(java.get(classPath), Files.createDirectories(classes));
        java.set(classPath, classes + File.pathSeparator + java.get(classPath));
        return java;
    }

    private static ServerProcess.Run balsa(String command, String... arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of("--endpoints", String.join(",", cluster.urls())));
        all.addAll(List.of(arguments));
        return ServerProcess.balsa(command, all);
    }

    private static void assertNothingIsLeft() {
        assertThat(client.count(ListQuery.all()).keys()).isZero();
        assertThat(client.locks("")).isEmpty();
    }

    @Test
    @Order(1)
    void doctorFindsNoProblemsInAHealthyCluster() throws Exception {
        ServerProcess.Run run = balsa("doctor", "--timeout=1m");
        assertThat(run.output()).contains("n1 at http://127.0.0.1:", "Nothing is wrong.");
        assertThat(run.exit()).isZero();
        assertNothingIsLeft();
    }

    @Test
    @Order(2)
    void doctorFindsNoProblemsOnTheHostOfARunningServer() throws Exception {
        List<String> arguments = new ArrayList<>(List.of("--json", "--"));
        arguments.addAll(cluster.server("n1").arguments());
        ServerProcess.Run run = ServerProcess.balsa("doctor", arguments);
        assertThat(run.output())
                .contains("running as process " + cluster.server("n1").pid());
        assertThat(run.output().replaceAll("\"name\":\"slow-disk\"", "")) // Others are busy with it.
                .doesNotContain("\"name\":");
    }

    /** Each flush of this process takes 100 ms, and it may open few files. */
    @Test
    @Order(2)
    void doctorReportsASlowDiskAndALowOpenFileLimit() throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "sh",
                "-c",
                "ulimit -n 4096; exec \"$@\"",
                "sh",
                "strace",
                "--seccomp-bpf",
                "-fqq",
                "-o/dev/null",
                "-etrace=fdatasync",
                "-einject=fdatasync:delay_enter=100000"));
        assumeTrue(ends(Stream.concat(command.stream(), Stream.of("true")).toList()), "strace may not trace here");
        command.addAll(ServerProcess.java());
        command.addAll(List.of("doctor", "--data-dir", directory.resolve("new").toString()));
        Process doctor = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(doctor.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(output).contains("slow-disk: ", "few-open-files: ", "after 150 ms without a message", "2 findings");
        assertThat(doctor.waitFor()).isEqualTo(1);
    }

    private static boolean ends(List<String> command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).start().waitFor() == 0;
        } catch (IOException isMissing) {
            return false;
        }
    }

    @Test
    @Order(3)
    void benchReportsThroughputAndRemovesOnlyItsOwnKeys() throws Exception {
        client.put("mine", "precious");
        ServerProcess.Run refused = balsa("verify");
        assertThat(refused.exit()).isEqualTo(4);
        assertThat(refused.output()).contains("in use: it has 1 key").contains("--yes");

        ServerProcess.Run run = balsa("bench", "--seconds", "1", "--json", "--yes");
        assertThat(run.exit()).as(run.output()).isZero();
        assertThat(run.output())
                .containsPattern("\"put\":\\{\"ok\":[1-9][0-9]")
                .containsPattern("\"get\":\\{\"ok\":[1-9][0-9]")
                .containsPattern("\"lock\":\\{\"ok\":[1-9]")
                .contains("\"flushMicros\":", "\"limit\":\"")
                .doesNotContain("unknown ");
        assertThat(client.delete("mine")).isTrue();
        assertNothingIsLeft();
    }

    @Test
    @Order(4)
    void interruptedBenchRemovesItsKeys() throws Exception {
        List<String> command = new ArrayList<>(List.of("env", "--default-signal=INT"));
        command.addAll(ServerProcess.java());
        command.addAll(List.of("bench", "puts", "--seconds", "60", "--endpoints", String.join(",", cluster.urls())));
        Path output = directory.resolve("bench.txt");
        Process bench = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        await().atMost(LocalNode.WAIT_MAX)
                .until(() -> client.count(ListQuery.prefix("balsa-bench/")).keys() > 100);
        assertThat(Signals.send("INT", bench.pid())).isTrue();
        assertThat(bench.waitFor()).as(Files.readString(output)).isEqualTo(SIGINT);
        assertNothingIsLeft();
    }

    @Test
    @Order(5)
    void verifyCommandFindsNoViolationDuringServerRestartsAndLeadershipTransfers() throws Exception {
        Path hook = directory.resolve("hook");
        Path asked = directory.resolve("asked");
        // The test does what is asked: the servers are its children.
        Files.writeString(
                hook,
                "echo \"$1 $2\" > '" + asked + ".new'\nmv '" + asked + ".new' '" + asked + "'\n" + "while [ -e '"
                        + asked + "' ]; do sleep 0.05; done\n");
        Thread restarts = new Thread(() -> restart(asked), "restarts");
        restarts.start();
        Path report = directory.resolve("report");
        ServerProcess.Run run =
                balsa("verify", "--seconds=5", "--every=500ms", "--hook=sh '" + hook + "'", "--report=" + report);
        restarts.interrupt();
        restarts.join();
        assertThat(run.output())
                .contains("No violation in this run.", "does not prove correctness")
                .containsPattern("leadership was transferred .*the hook ran 'restart' ")
                .doesNotContain("\nwarning    ");
        assertThat(run.exit()).isZero();
        assertThat(report.resolve("history.jsonl")).content().contains("\"operation\":\"put\"", "\"found\":\"");
        assertThat(report.resolve("locks.jsonl")).content().contains("\"fence\":");
        assertNothingIsLeft();
    }

    private static void restart(Path asked) {
        try {
            while (true) {
                TimeUnit.MILLISECONDS.sleep(20);
                if (Files.exists(asked)) {
                    String[] words = Files.readString(asked).strip().split(" ", -1);
                    assertThat(words[1]).isEqualTo("restart");
                    ServerProcess server = cluster.server(words[0]);
                    server.terminate();
                    server.start();
                    Files.delete(asked);
                }
            }
        } catch (IOException failure) {
            throw new AssertionError(failure);
        } catch (InterruptedException over) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    @Order(6)
    void doctorNamesAServerThatIsDown() throws Exception {
        cluster.servers().forEach(cluster::awaitReady);
        cluster.server("n3").kill();
        ServerProcess.Run run = balsa("doctor", "--json", "--timeout=1m");
        assertThat(run.exit()).as(run.output()).isEqualTo(1);
        assertThat(run.output())
                .contains("\"name\":\"member-down\",\"where\":\"n3\"")
                .doesNotContain("\"where\":\"n1\"", "\"where\":\"n2\"");
        cluster.server("n2").kill();
        cluster.server("n1").kill();
        assertThat(balsa("doctor").output()).contains("no-answer: ");
    }

    @Test
    @Order(7)
    void verifyDetectsServersThatServeReadsWithoutAQuorum() throws Exception {
        Path own = Files.createDirectories(directory.resolve("planted"));
        Path report = own.resolve("report");
        try (ProcessCluster planted =
                startOnSeparateHosts(own, javaWithBug(PlantedBug.LOCAL_READS, own.resolve("classes")))) {
            List<String> arguments = List.of(
                    "--endpoints",
                    String.join(",", planted.urls()),
                    "--seconds=3",
                    "--rate=1000",
                    "--clients=12",
                    "--report=" + report);
            ServerProcess.Run run = ServerProcess.balsa("verify", arguments);
            for (int more = 0; more < 9 && run.exit() != 1; more++) { // A busy machine does little in that time.
                run = ServerProcess.balsa("verify", arguments);
            }
            assertThat(run.output()).contains("VIOLATION", "These responses are not linearizable");
            assertThat(run.exit()).isEqualTo(1);
        }
        try (Stream<String> lines = Files.lines(report.resolve("violation.txt"))) {
            assertThat(lines.filter(line -> line.startsWith("  #")).collect(Collectors.toList()))
                    .as("the answers that contradict each other")
                    .hasSizeBetween(1, 4);
        }
    }
}
