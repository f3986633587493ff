package io.balsa.storage.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.WriteId;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.kv.machine.StateHash;
import io.balsa.raft.EntryId;
import io.balsa.raft.Message;
import io.balsa.raft.SnapshotChunk;
import io.balsa.raft.SnapshotTransferId;
import io.balsa.storage.snapshot.SnapshotDecoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup has exactly the live records of its checkpoint. */
final class BackupSegmentsTest {
    private static final long MAP_BYTES = 1L << 30;
    private static final SnapshotTransferId TRANSFER = new SnapshotTransferId(1, 1);

    @TempDir
    Path directory;

    private BufferedState open(String name) throws IOException {
        return BufferedState.open(
                Files.createDirectories(directory.resolve(name)), MAP_BYTES, 1 << 20, () -> 0, CheckpointObserver.NONE);
    }

    /** Writes the backup to the state "restored", and returns its records as "key=value". */
    private List<String> restore(SnapshotReader backup, Runnable betweenChunks) throws Exception {
        List<String> records = new ArrayList<>();
        SnapshotDecoder decoder = new SnapshotDecoder(
                backup.index(),
                new SnapshotChanges(
                        directory,
                        (key, value) -> records.add(text(key) + "=" + (value == null ? "removed" : text(value)))));
        Message.InstallSnapshot first =
                new Message.InstallSnapshot(1, 1, new EntryId(backup.index(), 1), 0, ByteBuffer.allocate(0), false);
        try (backup;
                SnapshotWriter writer = new SnapshotWriter(first, directory.resolve("restored"), MAP_BYTES, 0)) {
            while (!decoder.complete()) {
                betweenChunks.run();
                backup.awaitIndexed();
                SnapshotChunk chunk = Objects.requireNonNull(backup.next(0));
                decoder.add(chunk.data().duplicate());
                writer.add(new Message.InstallSnapshot(
                        1, 1, first.lastIncluded(), chunk.offset(), chunk.data(), chunk.done()));
            }
        }
        return records;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static void change(BufferedState state, Map<String, String> model, SplittableRandom random) {
        for (int i = 0; i < 3_000; i++) {
            String key = "k" + random.nextInt(6_000);
            if (random.nextInt(4) == 0) {
                model.remove(key);
                state.remove(bytes(key));
            } else {
                String value = Integer.toString(random.nextInt()).repeat(random.nextInt(60));
                model.put(key, value);
                state.put(bytes(key), bytes(value));
            }
        }
        state.applied(state.lastApplied() + 1);
        state.checkpoint();
    }

    @Test
    void laterWritesAndCleaningDoNotChangeABackup() throws Exception {
        SplittableRandom random = new SplittableRandom(1);
        Map<String, String> model = new HashMap<>();
        try (BufferedState state = open("state")) {
            for (int round = 0; round < 4; round++) {
                change(state, model, random);
                List<String> expected =
                        model.entrySet().stream().map(Object::toString).sorted().toList();
                List<String> records = restore(state.openBackup(TRANSFER, 0), () -> change(state, model, random));
                assertThat(records.stream().sorted().toList()).isEqualTo(expected);
            }
        }
    }

    @Test
    void backupSpansSeveralWindowsAndSlabs() throws Exception {
        Map<String, String> model = new HashMap<>();
        try (BufferedState state = open("state")) {
            for (int segment = 0; segment < LiveRecords.WINDOW_SEGMENTS_MIN + 10; segment++) {
                // Overwrites some keys of the previous segment, each at another offset.
                for (int i = segment * 200; i < segment * 200 + 210 + segment % 7; i++) {
                    model.put("k" + i, "v" + segment);
                    state.put(bytes("k" + i), bytes("v" + segment));
                }
                state.applied(segment + 1L);
                state.checkpoint();
            }
            List<String> records = restore(state.openBackup(TRANSFER, 0), () -> {});
            assertThat(records.stream().sorted().toList())
                    .isEqualTo(model.entrySet().stream()
                            .map(Object::toString)
                            .sorted()
                            .toList());
        }
    }

    @Test
    void backupWaitsUntilTheIndexHasItsCheckpoint() throws Exception {
        try (BufferedState state = open("state")) {
            String large = "v".repeat(2 << 20); // Fills the memtable, which starts a checkpoint.
            state.put(bytes("k"), bytes("old"));
            state.applied(1);
            state.checkpoint();
            state.put(bytes("k"), bytes(large));
            state.applied(2);
            await().until(() -> state.durableIndex() == 2);
            FutureTask<List<String>> records = new FutureTask<>(() -> restore(state.openBackup(TRANSFER, 0), () -> {}));
            Thread reader = new Thread(records);
            reader.start();
            await().until(() -> reader.getState() == Thread.State.WAITING || records.isDone());
            state.checkpoint();
            assertThat(records.get()).containsExactly("k=" + large);
        }
    }

    @Test
    void sessionsLoseTheirResultsAndIdempotencyKeysKeepThem() throws Exception {
        Command inSession = new Command.Sequenced(
                new WriteId(new UUID(1, 2), 1, 0), new Command.Delete(Key.of("k"), Precondition.NONE, true));
        Command withKey = new Command.Idempotent(new IdempotencyKey("id"), put("live"));
        Outcome stored;
        try (BufferedState state = open("state")) {
            KvStateMachine machine = new KvStateMachine(state);
            apply(machine, put("secret"));
            state.checkpoint();
            apply(machine, inSession);
            stored = apply(machine, withKey);
            state.checkpoint();
            assertThat(restore(state.openBackup(TRANSFER, 0), () -> {}))
                    .anyMatch(record -> record.contains("live"))
                    .noneMatch(record -> record.contains("secret"));
        }
        try (BufferedState state = open("restored")) {
            assertThat(StateHash.recorded(state)).hasValue(StateHash.of(state));
            KvStateMachine machine = new KvStateMachine(state);
            assertThat(apply(machine, inSession)).isInstanceOf(Outcome.Forgotten.class);
            assertThat(apply(machine, withKey)).isEqualTo(stored);
        }
    }

    @Test
    void backupHasNoOldValueFromHistoryOrFromTheResultOfAnIdempotencyKey() throws Exception {
        Command delete = new Command.Idempotent(
                new IdempotencyKey("delete"), new Command.Delete(Key.of("k"), Precondition.NONE, true));
        Command read = new Command.Idempotent(
                new IdempotencyKey("read"),
                new Command.Txn(List.of(), List.of(new TxnOperation.Get(Key.of("k"))), List.of()));
        try (BufferedState state = open("state")) {
            KvStateMachine machine = new KvStateMachine(state);
            apply(machine, new HistoryCommand.Enable(0, 0));
            apply(machine, put("secret in a block"));
            apply(machine, read);
            apply(machine, delete);
            apply(machine, new HistoryCommand.Compact(Query.At.NOW));
            apply(machine, put("secret in a slot"));
            apply(machine, put("live"));
            state.checkpoint();
            assertThat(restore(state.openBackup(TRANSFER, 0), () -> {}))
                    .anyMatch(record -> record.contains("live"))
                    .noneMatch(record -> record.contains("secret"));
        }
        try (BufferedState state = open("restored")) {
            KvStateMachine machine = new KvStateMachine(state);
            machine.resetForNewCluster(100, true, state::checkpoint);
            assertThat(machine.stateHash()).isEqualTo(StateHash.of(state));
            assertThat(machine.history().isEnabled()).isTrue();
            assertThat(apply(machine, delete)).isInstanceOf(Outcome.Forgotten.class);
            assertThat(apply(machine, read)).isInstanceOf(Outcome.Forgotten.class);
        }
    }

    private static Command put(String value) {
        return new Command.Put(Key.of("k"), ByteBuffer.wrap(bytes(value)), Precondition.NONE, false);
    }

    private static Outcome apply(KvStateMachine machine, Command command) {
        return machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
    }
}
