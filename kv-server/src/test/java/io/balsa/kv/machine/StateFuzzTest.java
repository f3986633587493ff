package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.codec.CommandFuzzTest;
import io.balsa.kv.codec.OutcomeCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * A log of whatever bytes, each entry behind its length (2 bytes). The state machine answers every one of them with something that an
 * idempotency record can keep, and its state has the hash that it says.
 */
final class StateFuzzTest implements FuzzTest {
    private static final int LOGS = 10;
    private static final int ENTRIES = 20;

    @Override
    public List<byte[]> examples() {
        List<byte[]> commands = CommandFuzzTest.examples(LOGS * ENTRIES);
        List<byte[]> logs = new ArrayList<>();
        for (int from = 0; from < commands.size(); from += ENTRIES) {
            ByteBuffer log = ByteBuffer.allocate(1 << 20);
            commands.subList(from, from + ENTRIES)
                    .forEach(command -> log.putShort((short) command.length).put(command));
            logs.add(OutcomeCodec.readRemaining(log.flip()));
        }
        return logs;
    }

    @Override
    public void check(byte[] input) {
        MemoryState state = new MemoryState();
        KvStateMachine machine = Reference.withIdempotencyLimits(state, 5, 2_000);
        ByteBuffer log = ByteBuffer.wrap(input);
        for (long index = 1; log.remaining() >= 2; index++) {
            int length = Math.min(Short.toUnsignedInt(log.getShort()), log.remaining());
            Outcome outcome =
                    machine.apply(index, log.slice(log.position(), length).asReadOnlyBuffer());
            log.position(log.position() + length);
            if (outcome instanceof Outcome.Denied || outcome instanceof Outcome.AccessChanged) {
                continue; // No idempotency record has one.
            }
            ByteBuffer record = ByteBuffer.allocate(OutcomeCodec.bytes(outcome));
            OutcomeCodec.encode(outcome, record);
            assertThat(OutcomeCodec.decode(record.flip())).isEqualTo(outcome);
        }
        if (state.lastApplied() > 0) {
            assertThat(StateHash.recorded(state)).isEqualTo(OptionalLong.of(StateHash.of(state)));
        }
    }
}
