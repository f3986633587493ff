package io.balsa.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Terminal;
import io.balsa.storage.backup.BackupHead;
import io.balsa.storage.snapshot.SnapshotEncoder;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa backup}: half a backup never has the name of a whole one. */
final class BackupCommandTest {
    private static final long INDEX = 57;

    @RegisterExtension
    private final Terminal terminal = new Terminal();

    @TempDir
    private Path directory;

    /** Of a state without records. */
    private static byte[] backup() throws IOException {
        return backup(INDEX, false);
    }

    private static byte[] backup(long index, boolean isLastResort) throws IOException {
        return backup("current", index, isLastResort);
    }

    private static byte[] backup(String uuid, long index, boolean isLastResort) throws IOException {
        SnapshotEncoder encoder = new SnapshotEncoder(
                new SnapshotEncoder.Source() {
                    @Override
                    public byte @Nullable [] nextKey() {
                        return null;
                    }

                    @Override
                    public byte[] value() {
                        throw new AssertionError("there is none");
                    }
                },
                index,
                1_000);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(new BackupHead("test", uuid, index, Instant.EPOCH, isLastResort)
                .line()
                .array());
        ByteBuffer chunk = encoder.next();
        byte[] data = new byte[chunk.remaining()];
        chunk.get(data);
        out.writeInt(data.length);
        out.write(data);
        out.writeInt(0);
        return bytes.toByteArray();
    }

    private long files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.count();
        }
    }

    @Test
    void backupFileIsVerifiedHasMode600AndIsOverwrittenOnlyWithForce() throws IOException {
        Path file = directory.resolve("all.backup");
        terminal.respond(200, backup());
        assertThat(terminal.run("backup", file.toString())).as(terminal.err()).isZero();
        assertThat(terminal.out()).contains(": wrote and verified ").endsWith(" bytes\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(terminal.run("backup", file.toString())).isEqualTo(2);
        assertThat(terminal.err()).contains("use --force to overwrite it");
        assertThat(terminal.run("backup", "--force", file.toString())).isZero();
        assertThat(files()).isEqualTo(1);
    }

    @Test
    void anUnavailableServerIsRetriedUntilTheTimeout() throws IOException {
        terminal.respond(503, backup());
        CompletableFuture<Integer> exit = CompletableFuture.supplyAsync(
                () -> terminal.run("backup", directory.resolve("all.backup").toString(), "--timeout", "120s"));
        await().atMost(Duration.ofSeconds(100))
                .until(() -> exit.isDone() || terminal.requests().size() > 2);
        terminal.respond(200, backup());
        assertThat(exit.join()).as(terminal.err()).isZero();
    }

    @Test
    void truncatedBackupLeavesNoFile() throws IOException {
        byte[] whole = backup();
        for (int missing : new int[] {1, 4, 20, whole.length}) {
            terminal.respond(200, Arrays.copyOf(whole, whole.length - missing));
            assertThat(terminal.run("backup", directory.resolve("cut.backup").toString()))
                    .as("without the last %d bytes", missing)
                    .isNotZero();
            assertThat(terminal.err()).contains("the backup cannot be used");
            assertThat(files()).isZero();
        }
    }

    @Test
    void keepOptionRetainsOnlyTheNewestBackups() throws IOException {
        for (String name : new String[] {
            "balsa-20200101T000000Z.backup",
            "balsa-20200102T000000Z.backup.part",
            "balsa-20200103T000000Z.backup",
            "balsa-20200104T000000Z.backup",
            "balsa-20200105T000000Z.backup.part",
            "all.backup"
        }) {
            Files.write(directory.resolve(name), backup());
        }
        terminal.respond(200, backup());
        assertThat(terminal.run("backup", directory.toString(), "--keep", "2"))
                .as(terminal.err())
                .isZero();
        assertThat(terminal.out()).endsWith(" bytes; older backups deleted: 2\n");
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files.map(file -> file.getFileName().toString()).sorted())
                    .hasSize(4)
                    .startsWith("all.backup", "balsa-20200104T000000Z.backup", "balsa-20200105T000000Z.backup.part");
        }
    }

    @Test
    void keepOptionCountsAndDeletesOnlyTheBackupsOfItsCluster() throws IOException {
        Files.write(day(1), backup());
        Files.write(day(2), backup());
        Files.write(day(3), backup("", 5, false));
        Files.write(day(4), backup("", 6, false));
        Files.write(day(5), backup("other", 7, false));
        Files.write(day(6), backup("other", 8, false));
        Files.writeString(day(7), "{\"balsa\":\"backup\",\"format\":99}\n");
        Path running = Files.write(directory.resolve("balsa-20190101T000000Z.backup.part"), backup("other", 9, false));
        terminal.respond(200, backup());

        assertThat(terminal.run("backup", directory.toString(), "--keep", "2")).isZero();
        assertThat(remainingDays()).containsExactly(2, 3, 4, 5, 6, 7);
        assertThat(running).exists();
        assertThat(terminal.err()).hasLineCount(1).contains("kept 5 backups", day(7).toString());
    }

    @Test
    void backupWithoutAUuidDeletesNothing() throws IOException {
        Files.write(day(1), backup("", 5, false));
        terminal.respond(200, backup("", INDEX, false));
        assertThat(terminal.run("backup", directory.toString(), "--keep", "1")).isZero();
        assertThat(remainingDays()).containsExactly(1);
    }

    private Path day(int day) {
        return directory.resolve("balsa-2020010" + day + "T000000Z.backup");
    }

    private IntStream remainingDays() {
        return IntStream.rangeClosed(1, 9).filter(day -> Files.exists(day(day)));
    }

    @Test
    void lastResortBackupWarnsAndReplacesNoFile() throws IOException {
        Path good = Files.write(directory.resolve("balsa-20200101T000000Z.backup"), backup());
        terminal.respond(200, backup(2, true));

        assertThat(terminal.run("backup", directory.toString(), "--keep", "1")).isZero();
        assertThat(terminal.err()).contains("last-resort backup", "log entry 2");
        assertThat(terminal.run("backup", "--force", good.toString())).isEqualTo(4);
        assertThat(good).hasBinaryContent(backup());
        assertThat(files()).isEqualTo(2);

        terminal.clear();
        assertThat(terminal.run("backup", "-")).isZero();
        assertThat(terminal.err()).contains("may lack acknowledged writes");
    }

    @Test
    void lastResortBackupDoesNotCountTowardsKeep() throws IOException {
        Files.write(directory.resolve("balsa-20200101T000000Z.backup"), backup());
        Files.write(directory.resolve("balsa-20200102T000000Z.backup"), backup(2, true));
        terminal.respond(200, backup());

        assertThat(terminal.run("backup", directory.toString(), "--keep", "2")).isZero();
        assertThat(files()).isEqualTo(3);
    }

    @Test
    void backupOfAServerThatHasAppliedNothingIsRejected() throws IOException {
        terminal.respond(200, backup(0, true));
        assertThat(terminal.run("backup", directory.toString())).isEqualTo(4);
        assertThat(terminal.err()).contains("the backup is empty");
    }

    @Test
    void failedBackupDeletesNoOlderBackups() throws IOException {
        Files.write(day(1), backup());
        terminal.respond(200, new byte[0]);
        assertThat(terminal.run("backup", directory.toString(), "--keep", "1")).isNotZero();
        assertThat(files()).isEqualTo(1);
        assertThat(terminal.run("backup", directory.toString(), "--keep", "0")).isEqualTo(2);
        assertThat(terminal.run("backup", directory.resolve("new").toString(), "--keep", "1"))
                .isEqualTo(2);
        assertThat(terminal.err()).contains("--keep needs a directory");
    }

    @Test
    void truncatedOrCorruptStreamExitsWith4() throws IOException {
        for (int length : new int[] {0, backup().length - 1, 1 << 20}) {
            terminal.clear();
            terminal.respond(200, Arrays.copyOf(backup(), length));
            assertThat(terminal.run("backup", "-")).isEqualTo(4);
            assertThat(terminal.err()).contains("the backup cannot be used");
        }
    }
}
