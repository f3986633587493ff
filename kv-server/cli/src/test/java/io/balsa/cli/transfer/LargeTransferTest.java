package io.balsa.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.support.Progress;
import io.balsa.client.ListQuery;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Transfers more data than fits into the command's heap. Set {@code -Dtransfer.keys} for another size. */
@Tag("slow")
@Timeout(1_800)
final class LargeTransferTest {
    private static final int KEYS = Integer.getInteger("transfer.keys", 100_000);

    @TempDir
    private Path directory;

    @Test
    void killedImportCanBeRerunAndImportAndExportFitInASmallHeap() throws Exception {
        String etcd = writeUnsortedEtcdOutput().toString();
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        try (TransferServer server = new TransferServer(directory.resolve("data"))) {
            Process killed = start(server, "import", etcd, "--non-atomic");
            try {
                await().atMost(Duration.ofMinutes(10))
                        .until(() -> !killed.isAlive()
                                || !server.client
                                        .listPage(ListQuery.all())
                                        .items()
                                        .isEmpty());
            } finally {
                killed.destroyForcibly().waitFor();
            }
            assertThat(temporary).isEmptyDirectory();
            assertThat(run(server, "import", etcd, "--non-atomic"))
                    .contains(" 0 overwritten")
                    .doesNotContain(" 0 unchanged");

            Path export = directory.resolve("export");
            assertThat(run(server, "export", export.toString())).contains("exported " + Progress.keys(KEYS));
            try (Stream<String> lines = Files.lines(export)) {
                assertThat(lines.filter(line -> line.startsWith("{\"key\""))
                                .filter(line -> {
                                    String key = line.split("\"", -1)[3];
                                    return Samples.line(key, value(key)).equals(line + "\n");
                                })
                                .count())
                        .isEqualTo(KEYS);
            }
            String backup = directory.resolve("backup").toString();
            server.balsa("backup", backup).succeeded();
            assertThat(run(server, "export", "--backup", backup, export.toString(), "--force"))
                    .contains("exported " + Progress.keys(KEYS));
        }
    }

    private static String value(String key) {
        return key.repeat(40);
    }

    private Path writeUnsortedEtcdOutput() throws IOException {
        Path file = directory.resolve("etcd.json");
        try (Writer out = Files.newBufferedWriter(file)) {
            out.write("{\"header\":{\"revision\":1},\"kvs\":[");
            for (int i = 0; i < KEYS; i++) {
                String key = "large/" + i;
                out.write((i == 0 ? "" : ",")
                        + Samples.etcdKey(key.getBytes(UTF_8), value(key).getBytes(UTF_8)));
            }
            out.write("],\"count\":" + KEYS + "}\n");
        }
        return file;
    }

    private Process start(TransferServer server, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(ServerProcess.java());
        command.addAll(command.size() - 1, List.of("-Xmx40m", "-Xmn8m"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--endpoints", server.url, "--timeout", "1m"));
        ProcessBuilder process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        process.environment().put("TMPDIR", directory.resolve("tmp").toString());
        return process.start();
    }

    private String run(TransferServer server, String... arguments) throws IOException, InterruptedException {
        Process process = start(server, arguments);
        try {
            int exit = process.waitFor();
            String output = Files.readString(directory.resolve("output"));
            assertThat(exit).as(output).isZero();
            return output;
        } finally {
            process.destroyForcibly();
        }
    }
}
