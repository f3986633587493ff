package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.port.http.RawConnection;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the server and its tools with 16 GiB of address space and 1,024 open files. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs ulimit -v")
final class ResourceLimitsTest {
    @Test
    void theServerAndTheToolsWork(@TempDir Path directory) throws Exception {
        int port = Ports.free();
        String data = "--data-dir=" + directory.resolve("data");
        String raft = "--raft=127.0.0.1:" + Ports.free();
        String backup = directory.resolve("backup").toString();
        ServerProcess server = new ServerProcess(
                "n1",
                port,
                limited(),
                List.of("--id=n1", data, raft, "--http=127.0.0.1:" + port),
                directory.resolve("log"));
        server.start();
        try {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> !server.isAlive() || server.logged().contains("serves HTTP"));
            assertThat(server.logged()).contains("serves HTTP", "the limit on open files is 1024");
            assertSucceeds("put", "k", "v", "--endpoints=" + server.http(), "--timeout=60s");
            assertSucceeds("backup", backup, "--endpoints=" + server.http(), "--timeout=60s");
            assertServesACrowd(port);
        } finally {
            server.kill();
        }
        assertSucceeds("shrink", data);
        assertSucceeds("recover", data, raft, "--yes");
        assertSucceeds("restore", backup, "--id=n1", raft, data + "-restored");
    }

    /** Opens more connections than the server has files. Most are admitted, and the others displace each other. */
    private static void assertServesACrowd(int port) throws IOException {
        List<RawConnection> crowd = new ArrayList<>();
        try {
            for (int i = 0; i < 1_100; i++) {
                crowd.add(new RawConnection(port));
                String response = crowd.get(i)
                        .send("GET /v1/watch?prefix=w HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n")
                        .readResponse();
                assertThat(response).startsWith("HTTP/1.1 200 ");
            }
            try (RawConnection probe = new RawConnection(port)) {
                assertThat(probe.send("GET /v1/limits HTTP/1.1\r\nHost: localhost\r\n\r\n")
                                .readResponse())
                        .contains("\"connections\":768");
            }
        } finally {
            for (RawConnection wire : crowd) {
                wire.close();
            }
        }
    }

    private static List<String> limited(String... arguments) {
        List<String> command = new ArrayList<>(
                List.of("sh", "-ec", "ulimit -v 16777216; ulimit -n 1024; exec env MALLOC_ARENA_MAX=2 \"$@\"", "sh"));
        command.addAll(ServerProcess.java());
        command.addAll(List.of(arguments));
        return command;
    }

    private static void assertSucceeds(String... arguments) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(limited(arguments)).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
