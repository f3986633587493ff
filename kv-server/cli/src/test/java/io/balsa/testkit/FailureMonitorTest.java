package io.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the monitor with shell scripts in place of servers. */
final class FailureMonitorTest {
    @TempDir
    Path directory;

    private ServerProcess server(String script) {
        return new ServerProcess("n1", 0, List.of("sh", "-c", script), List.of(), directory.resolve("log"));
    }

    @Test
    void neitherARestartNorALateKillHidesAnExit() throws IOException {
        ServerProcess server = server("exit 137");
        FailureMonitor monitor = new FailureMonitor(server);
        server.start();
        server.awaitExit();
        server.start();
        server.awaitExit();
        server.kill();

        assertThat(monitor.poll(List.of())).containsExactly(FailureMonitor.exit(137), FailureMonitor.exit(137));
        assertThat(monitor.poll(List.of())).isEmpty();
    }

    @Test
    void aSignalExplainsOnlyTheExitThatItCauses() throws IOException {
        ServerProcess server = server("exec sleep 600");
        FailureMonitor monitor = new FailureMonitor(server);
        server.start();
        server.terminate();
        server.start();
        server.kill();
        assertThat(monitor.poll(List.of())).isEmpty();

        server.start();
        ProcessHandle.of(server.pid()).orElseThrow().destroyForcibly();
        server.awaitExit();
        assertThat(monitor.poll(List.of())).containsExactly(FailureMonitor.exit(137));
    }

    @Test
    void eachCompleteLineIsReportedOnce() throws IOException {
        ServerProcess server = server("true");
        FailureMonitor monitor = new FailureMonitor(server);
        Files.writeString(server.log(), "2026-01-01T10:00Z ERROR first\n2026-01-01T10:01Z ERR");
        assertThat(monitor.poll(List.of())).containsExactly("2026-01-01T10:00Z ERROR first");

        Files.writeString(server.log(), "OR second\n", StandardOpenOption.APPEND);
        assertThat(monitor.poll(List.of())).containsExactly("2026-01-01T10:01Z ERROR second");
    }

    @Test
    void errorsAndStackTracesAreFailuresUnlessExpected() {
        String log = """
                2026-01-01T10:00Z WARN  no connection: java.net.ConnectException: ERROR 111
                2026-01-01T10:01Z ERROR the servers' states differ
                2026-01-01T10:02Z WARN  a task failed
                java.lang.IllegalStateException
                \tat Task.run
                2026-01-01T10:02Z WARN  ServerBootstrap: Failed to register an accepted channel: [id: 0x25584d28]
                java.lang.IllegalStateException
                \tat io.vertx.core.net.impl.VertxEventLoopGroup.next(VertxEventLoopGroup.java:37)
                2026-01-01T10:03Z ERROR n1 is low on storage space
                Exception in thread "main" java.lang.AssertionError
                # A fatal error has been detected
                """;

        assertThat(FailureMonitor.inLog(log, List.of(FailureMonitor.LOW_SPACE)))
                .containsExactly(
                        "2026-01-01T10:01Z ERROR the servers' states differ",
                        "2026-01-01T10:02Z WARN  a task failed | java.lang.IllegalStateException",
                        "Exception in thread \"main\" java.lang.AssertionError",
                        "# A fatal error has been detected");
    }
}
