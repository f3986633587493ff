package io.balsa.endurance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.testkit.FailureMonitor;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;

/** A server on its own small file system, and the damage that can be done to its files. Requires root. */
final class SmallDiskServer implements AutoCloseable {
    private static final int DISK_MIB = 256;
    private static final List<String> STORE_FILES = List.of("log/tail", "log/data.mdb", "state/data.mdb");

    final ServerProcess process;
    final Path data;

    private final Path disk;
    private final FailureMonitor monitor;
    private final List<String> expectedFailures = new ArrayList<>(List.of(FailureMonitor.LOW_SPACE));

    /** Mounts a file system on the parent of the server's data directory. */
    SmallDiskServer(ServerProcess process, Path data) throws IOException {
        this.process = process;
        this.data = data;
        disk = Files.createDirectories(Objects.requireNonNull(data.getParent()));
        assumeTrue(
                exitCode("mount", "-t", "tmpfs", "-o", "size=" + DISK_MIB + "m", "tmpfs", disk.toString()) == 0,
                "needs root");
        monitor = new FailureMonitor(process);
    }

    /** Accepts logged errors with these texts for the rest of the run, because damage may be detected much later. */
    void expectFailures(List<String> texts) {
        expectedFailures.addAll(texts);
    }

    void assertNoUnexpectedFailure() throws IOException {
        assertThat(monitor.poll(expectedFailures)).as("failures of %s", process).isEmpty();
    }

    void flipBit(SplittableRandom random) throws IOException {
        Path path = data.resolve(STORE_FILES.get(random.nextInt(STORE_FILES.size())));
        flipBit(path, random.nextLong(Files.size(path)));
    }

    /** Damages the log entry that contains this text, if it is still in the write-ahead log. */
    void damageEntry(String text) throws IOException {
        Path tail = data.resolve("log/tail");
        int offset = Files.readString(tail, StandardCharsets.ISO_8859_1).indexOf(text);
        if (offset >= 0) {
            flipBit(tail, offset);
        }
    }

    private static void flipBit(Path path, long offset) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(offset);
            int value = file.read();
            file.seek(offset);
            file.write(value ^ 1);
        }
    }

    void deleteQuarantinedStores() throws IOException {
        try (DirectoryStream<Path> stores = Files.newDirectoryStream(data, "set-aside-*")) {
            for (Path store : stores) {
                delete(store);
            }
        }
    }

    static void delete(Path directory) throws IOException {
        assertThat(exitCode("rm", "-rf", directory.toString())).isZero();
    }

    static void copy(Path from, Path to) throws IOException {
        delete(to);
        assertThat(exitCode("cp", "-a", from.toString(), to.toString())).isZero();
    }

    private static int exitCode(String... command) throws IOException {
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .onExit()
                .join()
                .exitValue();
    }

    @Override
    public void close() throws IOException {
        assertThat(exitCode("umount", "-l", disk.toString())).isZero();
    }
}
