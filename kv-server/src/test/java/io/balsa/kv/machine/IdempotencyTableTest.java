package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class IdempotencyTableTest {
    private static final Key LOCK = Key.of("lock");

    private final KvStateMachine machine = new KvStateMachine(new MemoryState());

    private Outcome apply(Command command) {
        return machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
    }

    private Outcome acquire() {
        return apply(new LeaseCommand.Acquire(LOCK, 60_000, 1_000, ByteBuffer.allocate(0)));
    }

    @Test
    void rejectionsOfCommandVersion10AreNotStored() {
        long fence = ((Outcome.Granted) acquire()).lease();
        Command stepDown = new Command.Idempotent(new IdempotencyKey("ask"), new LeaseCommand.StepDown(LOCK, fence));
        Command renewal = new Command.Idempotent(new IdempotencyKey("renew"), new LeaseCommand.KeepAlive(fence, 0));

        assertThat(apply(stepDown)).isInstanceOf(Outcome.NoWaiter.class);
        acquire();
        assertThat(apply(stepDown)).isInstanceOf(Outcome.Ended.class);

        assertThat(apply(renewal)).isInstanceOf(Outcome.SteppingDown.class);
        apply(new LeaseCommand.Revoke(fence));
        assertThat(apply(renewal)).isInstanceOf(Outcome.LeaseNotFound.class);
    }
}
