package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands for a secure cluster in {@code docs/operating/security.md}, with a loopback address for each host. */
@Tag("slow")
@Timeout(600)
@EnabledOnOs(OS.LINUX)
final class SecurityGuideTest {
    private final List<Process> started = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() throws InterruptedException {
        for (Process shell : started) {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly().waitFor();
        }
    }

    @Test
    void commandsCreateAClusterThatServesOnlyPermittedRequests() throws Exception {
        String page = Files.readString(Path.of("../docs/operating/security.md"))
                .replace("10.0.0.", "127.0.0.")
                .replace(":8081", ":" + Ports.free())
                .replace(":9081", ":" + Ports.free());
        List<String> blocks = Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .toList();
        ProcessBuilder shell =
                new ProcessBuilder().directory(directory.toFile()).redirectErrorStream(true);
        ServerProcess.addBalsaToPath(shell, directory);

        run(shell, blocks.get(0));
        for (int host = 1; host <= 3; host++) {
            start(shell, "ID=n" + host + " IP=127.0.0." + host + "\n" + blocks.get(1), "n" + host + ".log");
        }
        String output = run(shell, blocks.get(2) + """
                echo "read $(balsa get app/greeting --token-file app.token)"
                balsa put other value --token-file app.token || echo "rejected another key"
                unset BALSA_TOKEN_FILE
                balsa get app/greeting || echo "rejected without a token"
                """);

        assertThat(output).contains("read hello", "forbidden", "rejected another key", "rejected without a token");
        assertThat(Files.readString(directory.resolve("n1.log")))
                .doesNotContain(
                        Files.readString(directory.resolve("operator.token")).strip());
    }

    private Process start(ProcessBuilder shell, String script, String log) throws IOException {
        Process process = shell.command("sh", "-ec", script)
                .redirectOutput(directory.resolve(log).toFile())
                .start();
        started.add(process);
        return process;
    }

    private String run(ProcessBuilder shell, String script) throws IOException, InterruptedException {
        Process process = start(shell, script, "workstation.log");
        boolean succeeded = process.waitFor(4, TimeUnit.MINUTES) && process.exitValue() == 0;
        String output = Files.readString(directory.resolve("workstation.log"));
        assertThat(succeeded).as(output).isTrue();
        return output;
    }
}
