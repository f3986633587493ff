package io.balsa.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.ServerJvm;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Simulates Windows through {@code os.name}. */
final class WindowsTest {
    @Test
    void serverFailsWithOneSentenceThatRecommendsWsl(@TempDir Path directory) throws Exception {
        Process server = new ProcessBuilder(
                        ServerJvm.JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "-Dos.name=Windows 11",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "io.balsa.Main",
                        "server",
                        "--id=n1",
                        "--http=127.0.0.1:0",
                        "--raft=127.0.0.1:0",
                        "--data-dir=" + directory)
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(server.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(new String(server.getInputStream().readAllBytes(), UTF_8))
                    .hasLineCount(1)
                    .contains("does not run on Windows; use WSL");
            assertThat(server.exitValue()).isEqualTo(4);
            assertThat(directory).isEmptyDirectory();
        } finally {
            server.destroyForcibly();
        }
    }
}
