package io.balsa.storage.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.base.platform.NativeMemory;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the state holds in memory: its direct buffers, and the removals that are not checkpointed yet. */
final class StateMemoryTest {
    @TempDir
    Path directory;

    private BufferedState open() {
        return BufferedState.open(directory, 1L << 30, 8 << 20, () -> 0, CheckpointObserver.NONE);
    }

    private static void put(KvStateMachine machine, int key, int valueBytes) {
        Command put = new Command.Put(Key.of("k" + key), ByteBuffer.allocate(valueBytes), Precondition.NONE, false);
        machine.apply(machine.lastApplied() + 1, CommandCodec.encode(put));
    }

    private static long directBytes() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum()
                + NativeMemory.usedBytes();
    }

    @Test
    void directMemoryIsFreedWithoutTheGarbageCollector() {
        long before = directBytes();
        try (BufferedState state = open()) {
            KvStateMachine machine = new KvStateMachine(state);
            for (int kibibytes = 300; kibibytes <= 1_000; kibibytes += 50) {
                put(machine, 0, kibibytes << 10);
                state.checkpoint();
                assertThat(directBytes() - before).isLessThan(3 << 20);
            }
        }
        assertThat(directBytes() - before).isLessThan(128 << 10);
    }

    @Test
    void scanOfDeletedKeysCountsAsWorkUntilTheCheckpoint() {
        int keys = 5_000;
        KeyRange all = KeyRange.ofPrefix(new byte[0]);
        try (BufferedState state = open()) {
            KvStateMachine machine = new KvStateMachine(state);
            for (int key = 0; key < keys; key++) {
                put(machine, key, 1);
            }
            machine.apply(keys + 1, CommandCodec.encode(new Command.DeleteRange(all, keys)));

            long before = machine.work();
            assertThat(machine.query(new Query.Count(all, 1))).isEqualTo(new QueryResult.Count(keys + 1, 0, false));
            assertThat(machine.work() - before).isGreaterThan(100L * keys);

            state.checkpoint();
            before = machine.work();
            assertThat(machine.query(new Query.Count(all, 2))).isEqualTo(new QueryResult.Count(keys + 1, 0, false));
            assertThat(machine.work() - before).isLessThan(keys);
        }
    }
}
