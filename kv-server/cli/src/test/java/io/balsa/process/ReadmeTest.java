package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerJvm;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the leader election examples in the README. */
@Timeout(300)
@Tag("slow")
final class ReadmeTest {
    private static final Pattern ELECTED = Pattern.compile("elected with fencing token (\\d+)\n");
    private static final Pattern SHELL_EXAMPLE = Pattern.compile("\\$ deploy/local/(balsa elect .*)");
    private static final Pattern JAVA_EXAMPLE = Pattern.compile("(?s)`Elect\\.java`:\\s*```java\n(.*?)```");

    private final List<Process> candidates = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stopCandidates() throws InterruptedException {
        for (Process candidate : candidates) {
            candidate.destroyForcibly().waitFor();
        }
    }

    @Test
    void javaElectionExampleBecomesLeaderAfterTheShellExampleIsStopped() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start("readme", 1, "standard")) {
            String server = cluster.awaitLeader().http().toString();
            ProcessBuilder shell = new ProcessBuilder("sh", "-c", "exec " + example(SHELL_EXAMPLE));
            shell.environment().put("BALSA_ENDPOINTS", server);
            ServerProcess.addBalsaToPath(shell, directory);
            Process command = start(shell, "shell.log");
            long first = awaitToken(command, "shell.log");

            String code = example(JAVA_EXAMPLE).replace("http://127.0.0.1:8081", server);
            Path source = Files.writeString(directory.resolve("Elect.java"), code);
            String classPath = System.getProperty("java.class.path");
            Process program = start(
                    new ProcessBuilder(ServerJvm.JAVA, "-XX:TieredStopAtLevel=1", "-cp", classPath, source.toString()),
                    "java.log");
            command.destroy();

            assertThat(awaitToken(program, "java.log")).isGreaterThan(first);
        }
    }

    private static String example(Pattern pattern) throws IOException {
        Matcher block = pattern.matcher(Files.readString(Path.of("..", "README.md")));
        assertThat(block.find()).as("%s in the README", pattern).isTrue();
        return block.group(1);
    }

    private Process start(ProcessBuilder builder, String log) throws IOException {
        Process candidate = builder.redirectErrorStream(true)
                .redirectOutput(directory.resolve(log).toFile())
                .start();
        candidates.add(candidate);
        return candidate;
    }

    private long awaitToken(Process candidate, String log) throws IOException, InterruptedException {
        while (true) {
            boolean running = candidate.isAlive();
            String output = Files.readString(directory.resolve(log));
            assertThat(running).as("the candidate exited: %s", output).isTrue();
            Matcher elected = ELECTED.matcher(output);
            if (elected.find()) {
                return Long.parseLong(elected.group(1));
            }
            Thread.sleep(100);
        }
    }
}
