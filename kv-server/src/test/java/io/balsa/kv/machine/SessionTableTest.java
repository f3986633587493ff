package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.WriteId;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SessionTableTest {
    private static final int SESSIONS_MAX = 4;
    private static final Key KEY = Key.of("k");
    private static final Command PUT = new Command.Put(KEY, ByteBuffer.allocate(1_000), Precondition.NONE, false);
    private static final Command READ = new Command.Txn(List.of(), List.of(new TxnOperation.Get(KEY)), List.of());

    private final MemoryState state = new MemoryState();
    private final KvStateMachine machine = Reference.withIdempotencyLimits(state, SESSIONS_MAX, 2_500);

    private Command write(long client, long session, long sequence, Command command) {
        return new Command.Sequenced(
                new WriteId(new UUID(client << 48, session), sequence, machine.lastApplied()), command);
    }

    private Outcome apply(Command command) {
        return machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
    }

    private void evictAll() {
        for (int session = 0; session < 2 * SESSIONS_MAX; session++) {
            apply(write(9, session, 1, PUT));
        }
    }

    @Test
    void anotherCommandDoesNotGetTheStoredOutcome() {
        apply(write(1, 1, 1, PUT));
        assertThat(apply(write(1, 1, 1, READ))).isEqualTo(new Outcome.Forgotten(1));
    }

    @Test
    void lateCopyOfAFailedWriteIsNotAppliedAfterEviction() {
        Command delete = write(1, 1, 1, new Command.Delete(KEY, Precondition.PRESENT, false));
        assertThat(apply(delete)).isInstanceOf(Outcome.PreconditionFailed.class);
        evictAll();
        assertThat(apply(delete)).isInstanceOf(Outcome.Forgotten.class);
    }

    @Test
    void sessionThatKeepsWritingOutlivesNewerOnes() {
        for (int round = 1; round <= 2 * SESSIONS_MAX; round++) {
            Command write = write(1, 1, round, PUT);
            Outcome outcome = apply(write);
            apply(write(9, round, 1, PUT));
            assertThat(apply(write)).isEqualTo(outcome);
        }
    }

    @Test
    void evictionsAffectNeitherAnIdleClientNorIdempotencyKeys() {
        Command keyed = new Command.Idempotent(new IdempotencyKey("own"), PUT);
        Outcome first = apply(keyed);
        apply(write(1, 1, 1, PUT));
        Command next = write(1, 1, 2, PUT);
        evictAll();
        assertThat(apply(next)).isInstanceOf(Outcome.Written.class);
        assertThat(apply(keyed)).isEqualTo(first);
    }

    @Test
    void retryGetsAnOutcomeOfManyKilobytes() {
        KvStateMachine roomy = new KvStateMachine(new MemoryState());
        ByteBuffer value = ByteBuffer.wrap("large".repeat(2_000).getBytes(StandardCharsets.US_ASCII));
        Command swap = new Command.Put(KEY, value, Precondition.NONE, true);
        roomy.apply(1, CommandCodec.encode(swap));
        ByteBuffer write = CommandCodec.encode(write(1, 1, 1, swap));

        Outcome first = roomy.apply(2, write);

        assertThat(((Outcome.Written) first).previous()).isNotNull();
        assertThat(roomy.apply(3, write)).isEqualTo(first);
    }

    @Test
    void largeOutcomesDisplaceOnlyOlderLargeOnes() {
        List<Command> writes =
                List.of(write(1, 4, 1, PUT), write(1, 3, 1, READ), write(1, 2, 1, READ), write(1, 1, 1, READ));
        List<Outcome> expected = new ArrayList<>();
        for (Command write : writes) {
            expected.add(apply(write));
            machine.reload();
        }
        expected.set(1, new Outcome.Forgotten(1));
        assertThat(writes.stream().map(this::apply)).isEqualTo(expected);
    }

    @Test
    void stateIsBoundedAfterManyClients() {
        Command delete = new Command.Delete(KEY, Precondition.NONE, false);
        for (int client = 0; client < 70_000; client++) {
            apply(write(client, client, 1, delete));
        }
        assertThat(RecordKeys.between(state, Tables.sessionsFrom(), new byte[] {-1}))
                .hasSize(SESSIONS_MAX + (1 << 16));
    }
}
