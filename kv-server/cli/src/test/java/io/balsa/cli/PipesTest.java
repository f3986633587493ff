package io.balsa.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.launch.RestoreCommand;
import io.balsa.cli.support.StandardOutput;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.NamedPipe;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that read and write standard streams, named pipes and symbolic links, against a real server. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class PipesTest {
    /** Larger than the buffer of a pipe. */
    private static final String VALUE = "blue".repeat(25_000);

    @SuppressWarnings("NullAway.Init")
    private static LocalNode server;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private OutputStream standardOutput = out;
    private byte[] standardInput = {};
    private boolean isTerminal;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        server = new LocalNode(data, "n1");
        server.start();
        server.balsa("put", "color", VALUE);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** Runs a command, checks its exit code, and returns its standard output. */
    private String run(int exit, String command, Object... arguments) {
        out.reset();
        err.reset();
        Stream<String> start = command.equals("restore")
                ? Stream.of(command)
                : Stream.of(command, "--endpoints=" + server.url, "--timeout=2m");
        PrintStream output = new StandardOutput(standardOutput);
        int actual = Balsa.commandLine(
                        new ByteArrayInputStream(standardInput),
                        output,
                        new PrintStream(err, true, UTF_8),
                        () -> isTerminal,
                        command)
                .addSubcommand(new RestoreCommand())
                .setOut(new PrintWriter(output, true, UTF_8))
                .setErr(new PrintWriter(err, true, UTF_8))
                .execute(Stream.concat(start, Stream.of(arguments).map(String::valueOf))
                        .toArray(String[]::new));
        assertThat(actual).as(err.toString(UTF_8)).isEqualTo(exit);
        return out.toString(UTF_8);
    }

    @Test
    @Tag("extended")
    void streamedBackupIsCheckedExportedAndRestoredFromStandardInput() throws Exception {
        run(0, "backup", "-");
        byte[] backup = out.toByteArray();
        assertThat(err.toString(UTF_8)).contains("verified " + backup.length + " bytes");
        try (LocalNode restored = new LocalNode(directory, "n1")) {
            standardInput = Arrays.copyOf(backup, backup.length - 10);
            run(4, "restore", "-", "--data-dir", restored.data, "--raft", restored.raft);
            assertThat(err.toString(UTF_8)).contains("standard input: the backup is truncated");

            standardInput = backup;
            assertThat(run(0, "restore", "-", "--check")).startsWith("standard input is valid");
            assertThat(run(0, "export", "--backup", "-")).contains(VALUE);
            run(0, "restore", "-", "--data-dir", restored.data, "--raft", restored.raft);
            restored.start();
            assertThat(restored.balsa("get", "color", "-o", "json")).contains(VALUE);
        }
    }

    @Test
    void namedPipeCarriesBackupsAndExports() throws Exception {
        NamedPipe pipe = NamedPipe.create(directory.resolve("pipe"));
        Future<byte[]> backup = pipe.read();
        assertThat(run(0, "backup", pipe.path(), "--force")).isEmpty();
        pipe.assertIsStillAPipe();
        pipe.offer(backup.get());
        run(0, "restore", pipe.path(), "--check");

        Future<byte[]> export = pipe.read();
        run(0, "export", pipe.path());
        assertThat(export.get()).asString(UTF_8).contains(VALUE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "export"})
    void linkStaysAndItsTargetIsWritten(String command) throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("latest"), Path.of("target"));
        run(2, command, link);
        run(0, command, link, "--force");
        Path target = directory.resolve("target");
        assertThat(target).isNotEmptyFile();
        Files.writeString(target, "");
        run(0, command, link, "--force");
        assertThat(target).isNotEmptyFile();
        assertThat(link).isSymbolicLink();

        Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));
        run(4, command, loop, "--force");
        assertThat(loop).isSymbolicLink();
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "export"})
    void closedOutputIsAFailure(String command) throws IOException {
        standardOutput = OutputStream.nullOutputStream();
        standardOutput.close();
        run(4, command, "-");
        assertThat(err.toString(UTF_8)).contains("Stream closed; the output is incomplete");
    }

    @Test
    void backupRejectsATerminalAndAMissingDirectory() {
        isTerminal = true;
        assertThat(run(2, "backup", "-")).isEmpty();
        run(2, "backup", directory + "/missing/");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void putReadsADashAsStandardInput() {
        standardInput = "piped".getBytes(UTF_8);
        run(0, "put", "dash", "--file", "-");
        assertThat(run(0, "get", "dash")).startsWith("piped");
    }

    @Test
    void commandWithSeveralClientsReadsATokenPipeOnce() throws Exception {
        NamedPipe pipe = NamedPipe.create(directory.resolve("token"));
        pipe.offer("secret\n".getBytes(UTF_8));
        assertThat(run(0, "status", "--token-file", pipe.path())).contains("n1");
    }
}
