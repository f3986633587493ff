package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Key;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Observer;
import io.balsa.node.RevisionListener;
import io.balsa.node.Timeouts;
import io.balsa.node.TurnBudget;
import io.balsa.node.VoterRecorder;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a leader records times in history, and which ones. */
final class HistoryStamperTest {
    private static final long START = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;
    private static final Command ENABLE = new HistoryCommand.Enable(0, 0);
    private static final Command PUT = new Command.Put(Key.of("k"), ByteBuffer.allocate(1), Precondition.NONE, false);

    private final KvStateMachine machine = new KvStateMachine(new MemoryState());
    private final MemoryLog log = new MemoryLog();
    private long wallMillis = START;
    private long nanos;

    private final RaftLoop loop = TestLoop.of(
            machine,
            log,
            VoterRecorder.NONE,
            envelopes -> {},
            RevisionListener.NONE,
            Observer.NONE,
            () -> nanos,
            () -> wallMillis,
            TurnBudget.DEFAULT,
            new NodeId(1));

    @BeforeEach
    void elect() {
        while (machine.lastApplied() == 0) {
            loop.turn(List.of(RaftLoop::tick));
        }
    }

    private void run(Input input) {
        for (boolean more = loop.turn(List.of(input)); more; ) {
            more = loop.turn(List.of());
        }
    }

    private long write(Command command) {
        run(node -> node.write(CommandCodec.encode(command), 1_000, result -> {}));
        return machine.revision();
    }

    private void pass(int millis) {
        for (int i = 0; i < millis / Timeouts.TICK_MILLIS; i++) {
            wallMillis += Timeouts.TICK_MILLIS;
            nanos += Timeouts.TICK_MILLIS * 1_000_000L;
            run(RaftLoop::tick);
        }
    }

    private long timeOf(long revision) {
        return ((QueryResult.Timed) machine.query(new Query.TimeOf(revision))).timeMillis();
    }

    private long revisionAt(long time) {
        return ((QueryResult.Timed) machine.query(new Query.RevisionAt(time))).found();
    }

    @Test
    void writesShareOneStampPerSecond() {
        write(ENABLE);
        run(node -> {}); // Raises the command version.
        long index = log.last().index();
        for (int i = 0; i < 30; i++) {
            assertThat(timeOf(write(PUT))).isEqualTo(START + i / 10 * 1_000L);
            wallMillis += 100;
        }
        assertThat(log.last().index() - index).isEqualTo(33);
        assertThat(revisionAt(START + 1_999)).isEqualTo(20);
    }

    @Test
    void revisionBeforeTheFirstRecordedWriteHasNoTimeButIsFoundByTime() {
        long before = write(PUT);
        write(ENABLE);
        pass(Timeouts.TICK_MILLIS);
        long begun = wallMillis;
        long index = log.last().index();
        pass(5_000);
        assertThat(log.last().index()).as("an idle leader proposes nothing").isEqualTo(index);

        assertThat(timeOf(write(PUT))).isEqualTo(wallMillis);
        assertThat(timeOf(before)).isZero();
        assertThat(revisionAt(wallMillis - 1)).isEqualTo(before);
        assertThat(machine.query(new Query.RevisionAt(START))).isEqualTo(new QueryResult.TimeUnknown(2, before, begun));
    }

    @Test
    void timesNeverRunBackwards() {
        write(ENABLE);
        write(PUT);
        wallMillis -= HOUR;
        assertThat(timeOf(write(PUT))).isEqualTo(START);
        wallMillis += 2 * HOUR;
        assertThat(timeOf(write(PUT))).isEqualTo(START + HOUR);
        assertThat(machine.history().status().oldestRevision())
                .as("a jump expires nothing")
                .isZero();
    }

    @Test
    void leaseExpiryHasItsOwnTime() {
        write(ENABLE);
        long written = write(new Command.WithLease(0, 5_000, PUT));
        pass(10_000);
        assertThat(machine.revision()).isGreaterThan(written);
        assertThat(timeOf(machine.revision())).isBetween(START + 4_000, START + 6_000);
    }

    @Test
    void nothingIsStampedWhileHistoryIsOff() {
        write(ENABLE);
        write(PUT);
        write(new HistoryCommand.Disable());
        long index = log.last().index();
        wallMillis += HOUR;
        write(PUT);
        pass(2_000);
        assertThat(log.last().index()).isEqualTo(index + 1);
    }

    @Test
    void newClusterWithAnEtcdPortHasTimes() {
        write(new HistoryCommand.AdvanceForEtcd());
        assertThat(timeOf(write(PUT))).isEqualTo(START);
    }
}
