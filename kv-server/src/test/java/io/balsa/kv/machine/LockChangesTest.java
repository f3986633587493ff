package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.RandomInputs;
import io.balsa.fuzz.Randomized;
import io.balsa.kv.ChangeListener;
import io.balsa.kv.Holder;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Whoever is told of each change of a lock knows at each revision who holds it. */
class LockChangesTest {
    private static final int ENTRIES = 20_000;

    private final Map<Key, Long> told = new HashMap<>();
    private final KvStateMachine machine = new KvStateMachine(new MemoryState(), new ChangeListener() {
        @Override
        public void changed(long revision, byte[] keyRecord, byte @Nullable [] record) {}

        @Override
        public void lockChanged(long revision, byte[] lockRecord, long fence, ByteBuffer value) {
            assertThat(revision).isGreaterThanOrEqualTo(fence);
            assertThat(StandardCharsets.UTF_8.decode(value.duplicate()).toString())
                    .isEqualTo(fence == 0 ? "" : Tables.key(lockRecord).toString());
            told.put(Tables.key(lockRecord), fence);
        }

        @Override
        public void replaced(long revision) {}
    });

    @Test
    @Randomized
    void lockHolderLastReportedToTheChangeListenerAlwaysMatchesTheActualHolder() {
        long seed = RandomInputs.seed();
        SplittableRandom random = new SplittableRandom(seed);
        Key[] locks = {Key.of("a"), Key.of("b")};
        for (int i = 0; i < ENTRIES; i++) {
            machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command(random, locks)));
            for (Key lock : locks) {
                Holder holder = ((QueryResult.Lock) machine.query(new Query.Lock(lock))).holder();
                assertThat(told.getOrDefault(lock, 0L))
                        .as("%s behind entry %d, seed %d", lock, i, seed)
                        .isEqualTo(holder == null ? 0 : holder.fence());
            }
        }
    }

    private LeaseCommand command(SplittableRandom random, Key[] locks) {
        Key lock = locks[random.nextInt(locks.length)];
        long lease = Math.max(1, machine.revision() - random.nextInt(8));
        return switch (random.nextInt(6)) {
            case 0, 1 ->
                new LeaseCommand.Acquire(lock, 1_000 + random.nextInt(500), random.nextInt(2_000), lock.toBuffer());
            case 2 -> new LeaseCommand.Revoke(lease);
            case 3 -> new LeaseCommand.KeepAlive(lease, 0);
            default -> new LeaseCommand.Elapsed(random.nextInt(400));
        };
    }
}
