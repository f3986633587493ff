package io.balsa.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.embedded.BalsaNode;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates Windows on ARM64 through system properties. {@code .ci/run nightly platforms} tests Windows on x64. */
final class WindowsIT {
    @ParameterizedTest
    @ValueSource(strings = {"node", "cluster"})
    void startFailsWithOneSentenceThatRecommendsAnotherJdk(String kind, @TempDir Path directory) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home", ""), "bin", "java")
                                .toString(),
                        "-Dos.name=Windows 11",
                        "-Dos.arch=aarch64",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Start.class.getName(),
                        kind,
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertThat(process.waitFor()).isZero();
        assertThat(output).hasLineCount(1).contains("no library for Windows on aarch64; use a JDK for x64");
        assertThat(directory).isEmptyDirectory();
    }

    static final class Start {
        private Start() {}

        public static void main(String[] arguments) {
            try {
                if (arguments[0].equals("cluster")) {
                    TestCluster.start(1).close();
                } else {
                    BalsaNode.builder()
                            .id("a")
                            .dataDir(Path.of(arguments[1]))
                            .http("127.0.0.1:0")
                            .raft("127.0.0.1:0")
                            .start()
                            .close();
                }
            } catch (RuntimeException failure) {
                System.out.println(failure.getMessage());
            }
            System.exit(0);
        }
    }
}
