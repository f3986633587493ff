package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the Java calls and runs the commands in {@code docs/using/migrating.md}. */
@Timeout(300)
@Tag("slow")
final class MigrationGuideTest {
    private static final Path PAGE = Path.of("..", "docs", "using", "migrating.md");
    /** A row of a table, with code in its second column. */
    private static final Pattern ROW = Pattern.compile("(?m)^\\|[^|]*\\| `([^|]*)` \\|.*\\|$");

    private static final Pattern COMMAND = Pattern.compile("(balsa|curl) .*");

    @TempDir
    private Path directory;

    private static List<String> snippets(boolean commands) throws IOException {
        Matcher rows = ROW.matcher(Files.readString(PAGE));
        return rows.results()
                .map(row -> row.group(1).replace("-- CMD", "-- true"))
                .filter(code -> COMMAND.matcher(code).matches() == commands)
                .toList();
    }

    @Test
    void javaSnippetsOfTheMigrationGuideCompile() throws IOException {
        List<String> calls = snippets(false);
        assertThat(calls).hasSizeGreaterThan(15);
        String source = "import static io.balsa.client.Txn.*;\nimport io.balsa.client.*;\nimport java.time.Duration;\n"
                + "class Migrating {\n void calls(BalsaClient client, Duration wait, Duration ttl, Lease lease, Leadership work,"
                + " WatchListener listener, LeaderElection election) {\n"
                + calls.stream().map(call -> call + ";\n").collect(Collectors.joining())
                + "}}\n";
        Path file = Files.writeString(directory.resolve("Migrating.java"), source);
        ByteArrayOutputStream complaints = new ByteArrayOutputStream();
        int exit = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        complaints,
                        complaints,
                        "-proc:none",
                        "-d",
                        directory.toString(),
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        file.toString());
        assertThat(exit).as(complaints.toString(StandardCharsets.UTF_8)).isZero();
    }

    @Test
    void shellCommandsOfTheMigrationGuideSucceed() throws Exception {
        List<String> commands = snippets(true);
        assertThat(commands).hasSizeGreaterThan(8);
        try (ProcessCluster cluster = ProcessCluster.start("migrating", 1, "standard")) {
            String server = cluster.awaitLeader().http().toString();
            for (String command : commands) {
                ProcessBuilder shell = new ProcessBuilder("sh", "-c", command.replace("http://127.0.0.1:8081", server))
                        .redirectErrorStream(true);
                shell.environment().put("BALSA_ENDPOINTS", server);
                ServerProcess.addBalsaToPath(shell, directory);
                Process process = shell.start();
                String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                assertThat(process.waitFor()).as(command + ": " + said).isZero();
            }
        }
    }
}
