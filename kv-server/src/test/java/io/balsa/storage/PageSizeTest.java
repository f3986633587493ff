package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.node.CorruptStoreException;
import io.balsa.node.StorageException;
import io.balsa.raft.LogEntry;
import io.balsa.raft.NodeId;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.log.CommitObserver;
import io.balsa.storage.log.LmdbLog;
import io.balsa.storage.state.BufferedState;
import io.balsa.storage.state.CheckpointObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server's stores on systems whose pages are larger than 4 KiB, and moved from one to another. */
final class PageSizeTest {
    private static final long MAP_BYTES = 1L << 30;
    private static final int PAGE_BYTES_AT = 16 + 24;

    @TempDir
    Path parent;

    @ParameterizedTest
    @ValueSource(ints = {16 << 10, 64 << 10})
    @Tag("slow")
    void storeIsReadableAfterARestartAndWithAnotherPageSize(int systemPageBytes) throws Exception {
        PageSizeOverride pages = new PageSizeOverride(parent);
        Path theirs = parent.resolve("theirs");
        assertUsed(pages, systemPageBytes, theirs, 1);
        assertUsed(pages, systemPageBytes, theirs, 2);
        use(theirs, 3);
        int largest = 32 << 10; // That LMDB takes.
        assertThat(pageBytes(theirs.resolve("log"))).isEqualTo(Math.min(systemPageBytes, largest));
        assertThat(pageBytes(theirs.resolve("state"))).isEqualTo(Math.min(systemPageBytes, largest));

        Path ours = parent.resolve("ours");
        use(ours, 1);
        assertUsed(pages, systemPageBytes, ours, 2);
        use(ours, 3);
        assertThat(pageBytes(ours.resolve("log"))).isEqualTo(LmdbPage.BYTES);
        assertThat(pageBytes(ours.resolve("state"))).isEqualTo(LmdbPage.BYTES);
    }

    private static void assertUsed(PageSizeOverride pages, int systemPageBytes, Path directory, int round)
            throws Exception {
        assertThat(pages.run(systemPageBytes, Use.class, List.of(directory.toString(), round + "")))
                .containsExactly("used");
    }

    private static int pageBytes(Path environment) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(environment.resolve("data.mdb")))
                .order(ByteOrder.nativeOrder())
                .getInt(PAGE_BYTES_AT);
    }

    /** Checks what the rounds before have written, as a start does, and writes more. */
    private static void use(Path path, int round) {
        AtomicLong nanos = new AtomicLong();
        try (DataDirectory directory = DataDirectory.open(path, "kon-tiki", new NodeId(1))) {
            Scrub.run(directory);
            try (LmdbLog log = LmdbLog.open(directory, MAP_BYTES, CommitObserver.NONE);
                    BufferedState state = BufferedState.open(
                            directory.state(), MAP_BYTES, 8 << 20, nanos::get, CheckpointObserver.NONE)) {
                assertHolds(log, state);
                long first = log.last().index() + 1;
                assertThat(first).isEqualTo((round - 1) * Value.OF_A_ROUND + 1);
                for (long index = first; index < first + Value.OF_A_ROUND; index++) {
                    log.write(null, List.of(new LogEntry(index, 0, ByteBuffer.wrap(Value.of(index)))));
                    state.put(Value.keyOf(index), Value.of(index));
                    state.applied(index);
                    if (!Value.isLarge(
                            index)) { // Each of the small ones in a checkpoint, and so in a segment, of its own.
                        nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
                        long wanted = index;
                        await().pollInterval(Duration.ofMillis(1))
                                .until(() -> state.hasCapacity() && state.durableIndex() == wanted);
                    }
                }
                assertHolds(log, state);
            }
        }
    }

    private static void assertHolds(LmdbLog log, BufferedState state) {
        for (long index = 1; index <= log.last().index(); index++) {
            byte[] expected = Value.of(index);
            assertThat(Arrays.equals(state.get(Value.keyOf(index)), expected))
                    .as("the value of %d", index)
                    .isTrue();
            assertThat(log.read(index, index, Long.MAX_VALUE).get(0).command())
                    .as("entry %d", index)
                    .isEqualTo(ByteBuffer.wrap(expected));
        }
    }

    /** What a round writes: 24 values that have pages of their own anywhere, and some that have them only where pages are small. */
    private static final class Value {
        static final int OF_A_ROUND = 32;
        private static final int LARGE_BYTES = 300_000;
        private static final int SMALL_BYTES = 3_000;

        private Value() {}

        static boolean isLarge(long index) {
            return (index - 1) % OF_A_ROUND < 24;
        }

        static byte[] keyOf(long index) {
            return ("key/" + index).getBytes(StandardCharsets.UTF_8);
        }

        static byte[] of(long index) {
            byte[] value = new byte[isLarge(index) ? LARGE_BYTES : SMALL_BYTES];
            Arrays.fill(value, (byte) index);
            return value;
        }
    }

    /** The program that is given other pages. */
    static final class Use {
        private Use() {}

        public static void main(String[] args) {
            try {
                use(Path.of(args[0]), Integer.parseInt(args[1]));
                System.out.println("used");
            } catch (RuntimeException | AssertionError failure) {
                System.out.println(failure);
            }
        }
    }

    @Test
    void foreignByteOrderOrFormatIsRejectedButNotReportedAsCorrupt() throws IOException {
        Path directory = parent.resolve("data");
        use(directory, 1);
        int magic = 16;
        int version = 20;
        assertRefused(directory, magic, Integer::reverseBytes, "was written on a machine with a different byte order");
        assertRefused(directory, version, one -> 2, "was written in format 2, but this build supports format 1");
        use(directory, 2);
    }

    /** With another number in both meta pages of the state. */
    private static void assertRefused(Path directory, int at, IntUnaryOperator other, String message)
            throws IOException {
        Path file = directory.resolve("state").resolve("data.mdb");
        byte[] content = Files.readAllBytes(file);
        ByteBuffer changed = ByteBuffer.wrap(content.clone()).order(ByteOrder.nativeOrder());
        for (int place : new int[] {at, LmdbPage.BYTES + at}) {
            changed.putInt(place, other.applyAsInt(changed.getInt(place)));
        }
        Files.write(file, changed.array());
        assertThatThrownBy(() -> use(directory, 2))
                .isInstanceOf(StorageException.class)
                .isNotInstanceOf(CorruptStoreException.class)
                .hasMessageContaining(file + " " + message);
        Files.write(file, content);
    }
}
