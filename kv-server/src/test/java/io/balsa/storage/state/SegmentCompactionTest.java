package io.balsa.storage.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.SnapshotTransferId;
import io.balsa.storage.Scrub;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What checkpoints do with records that count no more. */
final class SegmentCompactionTest {
    private static final long MAP_BYTES = 1L << 30;

    @TempDir
    Path directory;

    private static BufferedState open(Path directory) {
        return BufferedState.open(directory, MAP_BYTES, 64 << 10, System::nanoTime, CheckpointObserver.NONE);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void awaitRoom(BufferedState state) {
        if (!state.hasCapacity()) {
            await().pollDelay(0, TimeUnit.MILLISECONDS)
                    .pollInterval(1, TimeUnit.MILLISECONDS)
                    .until(state::hasCapacity);
        }
    }

    /** Whether all keys change alike, or a few of them most of the time: then the oldest segments are full of what still counts. */
    @Test
    @Tag("extended")
    void repeatedOverwritesDoNotGrowTheFileWithoutBound() throws IOException {
        for (int hot : new int[] {2_000, 100}) {
            Path own = Files.createDirectory(directory.resolve("hot" + hot));
            Random random = new Random(hot);
            Map<Integer, Integer> model = new HashMap<>();
            try (BufferedState state = open(own)) {
                for (int index = 1; index <= 60_000; index++) {
                    int key = index <= 2_000 ? index - 1 : random.nextInt(hot);
                    model.put(key, index);
                    state.put(bytes("key " + key), Arrays.copyOf(bytes(index + " "), 300));
                    state.applied(index);
                    awaitRoom(state);
                }
                assertThat(state.liveBytes()).isBetween(2_000L * 300, 1_000_000L);
                assertThat(state.usedBytes()).isLessThan(3_000_000); // Of 18 MB that were written.
            }
            Scrub.state(own);
            try (BufferedState state = open(own)) {
                model.forEach((key, index) ->
                        assertThat(state.get(bytes("key " + key))).startsWith(bytes(index + " ")));
                int[] keys = {0};
                state.scan(new byte[0], null, false, (key, value) -> ++keys[0] > 0);
                assertThat(keys[0]).isEqualTo(2_000);
            }
        }
    }

    @Test
    void compactionLagIsBoundedUnderHeavyWritesAndClearsUnderLightWrites() {
        int keys = 500;
        int valueBytes = 16 << 10;
        long live = (long) keys * valueBytes;
        int tableBytes = 1 << 20;
        Random random = new Random(1);
        try (BufferedState state =
                BufferedState.open(directory, MAP_BYTES, tableBytes, System::nanoTime, CheckpointObserver.NONE)) {
            int index = 0;
            while (index < 8 * keys) {
                state.put(bytes("key " + (index < keys ? index : random.nextInt(keys))), new byte[valueBytes]);
                state.applied(++index);
                if (index % 50 == 0) {
                    state.checkpoint();
                }
            }
            assertThat(snapshotBytes(state)).isBetween(2 * live, 7 * live / 2);

            state.put(bytes("small"), new byte[1]);
            state.applied(++index);
            state.checkpoint();
            // Compaction stops within a table of its target, and the segments that it copied last stay until the next
            // checkpoint.
            await().atMost(60, TimeUnit.SECONDS).until(() -> {
                state.hasCapacity();
                return snapshotBytes(state) < 3 * live / 2 + 3L * tableBytes;
            });
        }
    }

    @Test
    @Tag("extended")
    void spaceOfMassDeletesIsReclaimedWithoutFurtherWrites() {
        try (BufferedState state = open(directory)) {
            for (int index = 1; index <= 4_000; index++) {
                state.put(bytes("key " + index), new byte[1_000]);
                state.applied(index);
                awaitRoom(state);
            }
            for (int key = 1; key <= 4_000; key++) { // More at once than one checkpoint cleans.
                state.remove(bytes("key " + key));
            }
            state.applied(4_001);
            await().atMost(60, TimeUnit.SECONDS).until(() -> {
                state.hasCapacity(); // As each turn of the server asks.
                return snapshotBytes(state) < 1_000_000; // Of 4 MB.
            });
        }
    }

    /** What a follower would be sent: all segments, garbage included. */
    private static long snapshotBytes(BufferedState state) {
        try (SnapshotReader snapshot = state.openSnapshot(new SnapshotTransferId(1, 1), 0)) {
            while (!Objects.requireNonNull(snapshot.next(0)).done()) {
                // Counts them.
            }
            return snapshot.bytes();
        }
    }
}
