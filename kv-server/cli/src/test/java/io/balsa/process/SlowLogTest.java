package io.balsa.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A server whose output is read far more slowly than it is written, or not at all. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs prlimit")
final class SlowLogTest {
    private static final String SLOW_READER = """
            exec env BALSA_LOG_LEVEL=DEBUG "$@" \\
              > >(while IFS= read -r line; do echo "$line"; sleep 0.005; done; echo "end of log") 2>&1
            """;
    private static final String FULL_PIPE = """
            mkfifo "$0" && exec 3<>"$0"
            dd if=/dev/zero of="$0" bs=4096 oflag=nonblock
            exec env BALSA_LOG_LEVEL=DEBUG "$@" >&3
            """;
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);

    private final KvHttp http = new KvHttp();
    private final int port = Ports.free();

    SlowLogTest() throws IOException {}

    private ServerProcess server(String script, Path directory) throws IOException {
        List<String> java = new ArrayList<>(
                List.of("bash", "-c", script, directory.resolve("pipe").toString()));
        java.addAll(ServerProcess.java());
        List<String> arguments = List.of(
                "--id=n1",
                "--data-dir=" + directory.resolve("data"),
                "--raft=127.0.0.1:" + Ports.free(),
                "--http=127.0.0.1:" + port);
        return new ServerProcess("n1", port, java, arguments, directory.resolve("log"));
    }

    @Test
    void serverStartsAlthoughItsLogIsBlocked(@TempDir Path directory) throws Exception {
        ServerProcess server = server(FULL_PIPE, directory);
        server.start();
        try {
            await().atMost(WAIT_MAX).until(() -> http.isReady(server.http()));
        } finally {
            server.kill();
        }
    }

    @Test
    void causeOfAHaltIsLoggedBehindABacklog(@TempDir Path directory) throws Exception {
        ServerProcess server = server(SLOW_READER, directory);
        server.start();
        try {
            await().atMost(WAIT_MAX).until(() -> http.isReady(server.http()));
            for (int i = 0; i < 5_000; i++) {
                resetConnection(port);
            }
            // Makes the next write to the data directory fail.
            Process limit = new ProcessBuilder("prlimit", "--fsize=1", "--pid=" + server.pid()).start();
            assertThat(limit.waitFor()).isZero();
            http.put(server.http(), "k", "v");
            assertThat(server.awaitExit()).isEqualTo(70);
        } finally {
            if (server.isAlive()) {
                server.kill();
            }
        }
        await().atMost(WAIT_MAX).until(() -> server.logged().contains("end of log"));
        assertThat(server.logged()).contains("halted after a storage failure", "the log did not accept them in time");
    }

    /** The server logs about 200 bytes for each reset. */
    private static void resetConnection(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write("GET /readyz HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(US_ASCII));
            assertThat(socket.getInputStream().read()).isEqualTo('H');
            socket.setSoLinger(true, 0);
        }
    }
}
