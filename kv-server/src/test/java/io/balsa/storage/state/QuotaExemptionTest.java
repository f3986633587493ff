package io.balsa.storage.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.Precondition;
import io.balsa.kv.WriteId;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** History and the stored results of retries occupy the disk, but not the quota. */
final class QuotaExemptionTest {
    private static final long HISTORY_BYTES = 2 << 20;
    private static final int KEPT_BYTES = 500_000;

    @TempDir
    Path directory;

    private BufferedState open() {
        return BufferedState.open(directory, 1L << 30, 8 << 20, System::nanoTime, CheckpointObserver.NONE);
    }

    private static void apply(KvStateMachine machine, Command command) {
        machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
    }

    private static Command put(Key key, int valueBytes) {
        return new Command.Put(key, ByteBuffer.allocate(valueBytes), Precondition.NONE, false);
    }

    @Test
    void storageQuotaExcludesMvccHistoryBeforeAndAfterARestart() {
        long quotaBytes;
        try (BufferedState state = open()) {
            KvStateMachine machine = new KvStateMachine(state);
            apply(machine, new HistoryCommand.Enable(HISTORY_BYTES, 0));
            apply(machine, put(Key.of("kept"), KEPT_BYTES));
            for (int i = 1; i <= 6_000; i++) {
                apply(machine, put(Key.of("k" + i), 500));
                apply(machine, new Command.Delete(Key.of("k" + i), Precondition.NONE, false));
                if (i % 1_000 == 0) {
                    state.checkpoint();
                    assertThat(state.quotaBytes()).isBetween(KEPT_BYTES - 100_000L, KEPT_BYTES + 100_000L);
                }
            }
            assertThat(state.liveBytes()).isBetween(HISTORY_BYTES, HISTORY_BYTES + 2 * KEPT_BYTES);
            quotaBytes = state.quotaBytes();
        }
        try (BufferedState state = open()) {
            assertThat(state.quotaBytes()).isEqualTo(quotaBytes);
            KvStateMachine machine = new KvStateMachine(state);
            apply(machine, new HistoryCommand.Disable());
            while (machine.history().hasChangesToDrop()) {
                apply(machine, new HistoryCommand.Trim(0));
            }
            state.checkpoint();
            assertThat(state.quotaBytes()).isEqualTo(state.liveBytes());
        }
    }

    @Test
    void storageQuotaExcludesTheOrderOfManySmallResults() {
        try (BufferedState state = open()) {
            storeResults(state, 5_000, 1);
            assertThat(state.quotaBytes()).isLessThan(20_000);
        }
    }

    private static void storeResults(BufferedState state, int count, int valueBytes) {
        KvStateMachine machine = new KvStateMachine(state);
        Command delete = new Command.Delete(Key.of("k"), Precondition.NONE, true);
        for (int i = 0; i < count; i++) {
            apply(machine, put(Key.of("k"), valueBytes));
            apply(machine, new Command.Idempotent(new IdempotencyKey("id" + i), delete));
        }
        state.checkpoint();
    }

    @Test
    void storageQuotaExcludesStoredResultsBeforeAndAfterARestart() {
        try (BufferedState state = open()) {
            KvStateMachine machine = new KvStateMachine(state);
            Command delete = new Command.Delete(Key.of("k"), Precondition.NONE, true);
            for (Command retryable : List.of(
                    new Command.Idempotent(new IdempotencyKey("id"), delete),
                    new Command.Sequenced(new WriteId(new UUID(1, 2), 1, 0), delete))) {
                apply(machine, put(Key.of("k"), KEPT_BYTES));
                apply(machine, retryable);
            }
            state.checkpoint();
            assertThat(state.liveBytes()).isGreaterThan(2 * KEPT_BYTES);
            assertThat(state.quotaBytes()).isLessThan(100_000);
        }
        try (BufferedState state = open()) {
            assertThat(state.quotaBytes()).isLessThan(100_000);
        }
    }
}
