package io.balsa.server.options;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.HistoryCommand;
import io.balsa.storage.Store;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The defaults where maps take disk space. A JVM's platform is a constant, so the test starts another one. */
final class WindowsDefaultsTest {
    /** Prints the size of the state's map and the quota. */
    static final class Probe {
        private Probe() {}

        public static void main(String[] arguments) {
            ServerOptions options = new ServerOptions();
            new CommandLine(options).parseArgs(arguments);
            Store.Config store = options.config().store();
            IO.println(store.mapBytes().state());
            IO.println(store.space().quotaBytes());
        }
    }

    @Test
    void fullQuotaAndFullHistoryStayBelowTheAlarmOfTheMap() throws Exception {
        Process probe = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Dos.name=Windows 11",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Probe.class.getName(),
                        "--id=n1",
                        "--data-dir=d")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        long[] bytes = probe.inputReader().lines().mapToLong(Long::parseLong).toArray();
        assertThat(probe.waitFor()).isZero();
        assertThat(bytes[1]).isEqualTo(128 << 20);
        assertThat(bytes[1] + HistoryCommand.Enable.BYTES_DEFAULT).isLessThan(bytes[0] / 2);
    }
}
