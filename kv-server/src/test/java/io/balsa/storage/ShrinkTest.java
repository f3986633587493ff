package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.raft.NodeId;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.state.BufferedState;
import io.balsa.storage.state.CheckpointObserver;
import io.balsa.testkit.SmallDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class ShrinkTest {
    private static final NodeId SELF = new NodeId(1);
    private static final HardState VOTE = new HardState(3, SELF);
    private static final int VALUE_BYTES = 100_000;
    private static final int UNAPPLIED = 3;

    @TempDir
    Path directory;

    private static byte[] bytes(int seed, int length) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    private static LogEntry entry(int index) {
        return new LogEntry(index, 3, ByteBuffer.wrap(bytes(index, VALUE_BYTES)));
    }

    /** Writes keys, deletes all but each {@code keptEvery}th, and crashes with entries in the write-ahead log. */
    private static void fill(Path data, int keys, int keptEvery) {
        try (Store store = Store.openNew(data, "shrink", SELF)) {
            store.log()
                    .write(
                            VOTE,
                            IntStream.rangeClosed(1, 20)
                                    .mapToObj(ShrinkTest::entry)
                                    .toList());
            for (int i = 0; i < keys; i++) {
                store.state().put(bytes(i, 600), bytes(i, VALUE_BYTES));
            }
            store.state().applied(19);
            store.checkpoint();
            IntStream.range(0, keys)
                    .filter(i -> i % keptEvery != 0)
                    .forEach(i -> store.state().remove(bytes(i, 600)));
            store.state().applied(20);
            store.checkpoint();
            for (int i = 1; i <= UNAPPLIED; i++) {
                store.log().write(null, List.of(entry(20 + i)));
            }
            store.abandon();
        }
    }

    private static void verify(Path data, int keys, int keptEvery) {
        Scrub.log(data.resolve("log"));
        Scrub.state(data.resolve("state"));
        try (Store store = Store.openOffline(DataDirectory.openExisting(data))) {
            store.finishInstall();
            assertThat(store.log().hardState()).isEqualTo(VOTE);
            assertThat(store.log().termAt(20)).isEqualTo(3);
            assertThat(store.log().read(21, store.log().last().index(), Long.MAX_VALUE))
                    .containsExactly(entry(21), entry(22), entry(23));
            assertThat(store.state().lastApplied()).isEqualTo(20);
            for (int i = 0; i < keys; i++) {
                assertThat(store.state().get(bytes(i, 600)))
                        .isEqualTo(i % keptEvery == 0 ? bytes(i, VALUE_BYTES) : null);
            }
        }
    }

    @Test
    void filesShrinkAndACrashAfterAnyStepLosesNothing() throws IOException {
        Path data = directory.resolve("data");
        fill(data, 50, 5);
        String identity = Files.readString(data.resolve("identity"));
        List<Path> crashes = new ArrayList<>();
        Shrink.Result result =
                Shrink.run(data, () -> crashes.add(copy(data, directory.resolve("crash" + crashes.size()))));

        assertThat(result.bytesBefore()).isGreaterThan(5 * result.liveBytes());
        assertThat(Files.size(data.resolve("state/data.mdb")) + Files.size(data.resolve("log/data.mdb")))
                .isLessThan(2 * result.liveBytes());
        assertThat(data.resolve("identity")).hasContent(identity);
        assertThat(crashes).hasSize(5).allSatisfy(crash -> verify(crash, 50, 5));
        verify(data, 50, 5);
    }

    private static Path copy(Path from, Path to) {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
            return to;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    @Tag("slow")
    @EnabledOnOs(OS.LINUX)
    void shrinkingNeedsNoSpaceForASecondCopy() throws IOException {
        try (SmallDisk disk = SmallDisk.mount(directory, 200)) {
            fill(directory, 600, 2);
            try (DataDirectory data = DataDirectory.openExisting(directory);
                    BufferedState state = BufferedState.open(data, CheckpointObserver.NONE)) {
                state.releaseFreePages();
            }
            disk.leaveFree(4);
            Shrink.Result result = Shrink.run(directory);
            assertThat(result.bytesAfter()).isLessThan(result.liveBytes() + (2 << 20));
            assertThat(disk.freeBytes()).isGreaterThan(10 << 20);
            verify(directory, 600, 2);
        }
    }

    @Test
    void aStoreInUseIsRejectedAndAnEmptyOneStaysValid() throws IOException {
        try (Store store = Store.openNew(directory, "shrink", SELF)) {
            assertThatThrownBy(() -> Shrink.run(store.directory().path())).hasMessageContaining("in use");
        }
        Shrink.run(directory);
        fill(directory, 2, 2);
        verify(directory, 2, 2);
    }
}
