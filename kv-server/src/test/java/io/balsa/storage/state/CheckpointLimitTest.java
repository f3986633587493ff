package io.balsa.storage.state;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.EntryId;
import io.balsa.raft.Message;
import io.balsa.raft.SnapshotTransferId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stored state, from which snapshots and backups are read too, never gets ahead of the log. */
final class CheckpointLimitTest {
    private static final long MAP_BYTES = 1L << 30;
    private static final int TABLE_BYTES = 64 << 10;
    private static final Duration WAIT_MAX = Duration.ofSeconds(Long.getLong("balsa.await.seconds", 60));

    @TempDir
    Path directory;

    private BufferedState open(String name) throws IOException {
        return BufferedState.open(
                Files.createDirectories(directory.resolve(name)), MAP_BYTES, TABLE_BYTES, () -> 0, nanos -> {});
    }

    private static byte[] key(int index) {
        return new byte[] {'k', (byte) index};
    }

    private static void apply(BufferedState state, int index, int valueBytes) {
        state.put(key(index), new byte[valueBytes]);
        state.applied(index);
    }

    @Test
    void checkpointWaitsOnlyForItsOwnEntries() throws IOException {
        try (BufferedState state = open("own")) {
            state.limitCheckpoints(0);
            apply(state, 1, TABLE_BYTES);
            apply(state, 2, TABLE_BYTES);
            assertThat(state.hasCapacity()).isFalse();
            assertThat(state.get(key(1))).hasSize(TABLE_BYTES);

            state.limitCheckpoints(1);

            await().pollInSameThread().atMost(WAIT_MAX).until(state::hasCapacity);
            assertThat(state.durableIndex()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, TABLE_BYTES})
    void closeStoresNothingThatTheLogLacks(int valueBytes) throws IOException {
        try (BufferedState state = open("own")) {
            state.limitCheckpoints(1);
            apply(state, 1, 1);
            state.checkpoint();
            apply(state, 2, valueBytes);
        }
        try (BufferedState state = open("own")) {
            assertThat(state.lastApplied()).isEqualTo(1);
            assertThat(state.get(key(2))).isNull();
        }
    }

    @Test
    void snapshotReplacesAWaitingCheckpoint() throws Exception {
        EntryId last = new EntryId(9, 1);
        Message.InstallSnapshot snapshot = snapshotUpTo(last);
        Path incoming = Files.createDirectories(directory.resolve("incoming"));
        try (BufferedState state = open("own");
                SnapshotWriter writer = new SnapshotWriter(snapshot, incoming, MAP_BYTES, 0)) {
            state.limitCheckpoints(0);
            apply(state, 1, TABLE_BYTES);
            writer.add(snapshot);

            state.replaceBy(incoming.resolve(StoredState.FILE), last, writer.contents());
            state.limitCheckpoints(last.index());

            assertThat(state.durableIndex()).isEqualTo(last.index());
            assertThat(state.get(key(1))).isNull();
        }
    }

    private Message.InstallSnapshot snapshotUpTo(EntryId last) throws IOException {
        try (BufferedState leader = open("leader")) {
            leader.applied(last.index());
            leader.checkpoint();
            try (SnapshotReader reader = leader.openSnapshot(new SnapshotTransferId(1, 1), 0)) {
                return new Message.InstallSnapshot(
                        1, 1, last, 0, requireNonNull(reader.next(0)).data(), true);
            }
        }
    }
}
