package io.balsa.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class SlowDiskInjectionTest {
    private static final Duration DELAY = Duration.ofMillis(200);

    private SlowDisk disk;
    private Process process;

    /** Runs the operations named on standard input, and echoes each when it has completed. */
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) throws IOException {
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            try (FileChannel plain = FileChannel.open(Path.of(arguments[0]), CREATE, WRITE);
                    FileChannel synchronous = FileChannel.open(Path.of(arguments[0]), WRITE, DSYNC)) {
                for (String operation = input.readLine(); operation != null; operation = input.readLine()) {
                    switch (operation) {
                        case "fsync" -> plain.force(true);
                        case "fdatasync" -> plain.force(false);
                        case "O_DSYNC" -> synchronous.write(ByteBuffer.allocate(1), 0);
                        default -> plain.write(ByteBuffer.allocate(1), 0);
                    }
                    System.out.println(operation);
                }
            }
        }
    }

    @BeforeAll
    static void requireSupport() {
        SlowDisk.unavailable().ifPresent(Assumptions::abort);
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        disk = new SlowDisk(directory.resolve("delay"));
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                directory.resolve("file").toString());
        process = new ProcessBuilder(disk.wrap(command)).start();
        run("fsync");
    }

    @AfterEach
    void stop() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    @Test
    void delaysEveryKindOfFlush() throws IOException {
        disk.delay(DELAY);
        for (String flush : List.of("fsync", "fdatasync", "O_DSYNC")) {
            long begin = System.nanoTime();
            run(flush);
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).as(flush).isGreaterThanOrEqualTo(DELAY);
        }
    }

    @Test
    void stallHitsOnlyItsShareOfTheFlushes() throws IOException {
        disk.delay(Duration.ZERO, Duration.ofDays(1), 0);
        run("fsync");
        disk.delay(Duration.ZERO, Duration.ofDays(1), 100);
        startBlockedFlush();
        disk.heal();
        assertThat(process.inputReader(UTF_8).readLine()).isEqualTo("fsync");
    }

    @Test
    void hungDiskBlocksOnlyFlushesUntilHealed() throws IOException {
        disk.hang();
        run("write");
        startBlockedFlush();
        disk.heal();
        assertThat(process.inputReader(UTF_8).readLine()).isEqualTo("fsync");
    }

    @Test
    void killingTheHungCommandEndsTheSupervisor() throws IOException {
        assertThat(process.info().command().orElseThrow()).endsWith("java");
        ProcessHandle supervisor = process.children().findAny().orElseThrow();
        disk.hang();
        startBlockedFlush();
        process.destroyForcibly();
        // Unlike isAlive, this does not depend on an init process that reaps orphans.
        await().until(() -> supervisor.info().command().isEmpty());
    }

    private void startBlockedFlush() throws IOException {
        send("fsync");
        await().during(DELAY).until(() -> !process.inputReader(UTF_8).ready());
    }

    private void run(String operation) throws IOException {
        send(operation);
        assertThat(process.inputReader(UTF_8).readLine()).isEqualTo(operation);
    }

    private void send(String operation) throws IOException {
        process.outputWriter(UTF_8).append(operation).append('\n').flush();
    }
}
