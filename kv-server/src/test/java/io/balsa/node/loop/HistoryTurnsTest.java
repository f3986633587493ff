package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Consistency;
import io.balsa.node.Observer;
import io.balsa.node.ReadResult;
import io.balsa.node.Timeouts;
import io.balsa.node.TurnBudget;
import io.balsa.node.VoterRecorder;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** History in the Raft loop: the leader trims it, and reading it neither exceeds a turn's budget nor delays writes. */
final class HistoryTurnsTest {
    private static final Key KEY = Key.of("k");

    private final KvStateMachine machine = new KvStateMachine(new MemoryState());
    private final MemoryLog log = new MemoryLog();
    private long published;
    private final RaftLoop loop = TestLoop.of(
            machine,
            log,
            VoterRecorder.NONE,
            envelopes -> {},
            revision -> published = revision,
            Observer.NONE,
            System::nanoTime,
            () -> 0,
            TurnBudget.DEFAULT,
            new NodeId(1));
    private final List<QueryResult> results = new ArrayList<>();

    @BeforeEach
    void elect() {
        while (machine.lastApplied() == 0) {
            loop.turn(List.of(RaftLoop::tick));
        }
    }

    private static Input write(Command command) {
        return node -> node.write(CommandCodec.encode(command), 1_000, result -> {});
    }

    private static Input put(Key key, int valueBytes) {
        return write(new Command.Put(key, ByteBuffer.allocate(valueBytes), Precondition.NONE, false));
    }

    private Input read(Query query) {
        return node -> node.read(
                query, Consistency.STALE, 1_000, result -> results.add(((ReadResult.Served) result).result()));
    }

    private boolean turn(Input... inputs) {
        long work = machine.work();
        boolean more = loop.turn(List.of(inputs));
        assertThat(machine.work() - work).isLessThan(3 * TurnBudget.WORK_DEFAULT);
        return more;
    }

    private void run(Input... inputs) {
        for (boolean more = turn(inputs); more; ) {
            more = turn();
        }
    }

    private void pass(int millis) {
        for (int i = 0; i < millis / Timeouts.TICK_MILLIS; i++) {
            run(RaftLoop::tick);
        }
    }

    @Test
    void leaderTrimsExpiredHistoryExceptTheCurrentRevisionAndThenStopsProposing() {
        run(write(new HistoryCommand.Enable(0, 2_000)));
        run(put(KEY, 1));
        pass(1_000);
        run(put(KEY, 2));

        pass(1_000);
        assertThat(machine.history().status().oldestRevision()).isZero();
        pass(500);
        assertThat(machine.history().status().oldestRevision()).isEqualTo(1);

        pass(2_000);
        long index = log.last().index();
        pass(20_000);
        assertThat(log.last().index()).isEqualTo(index);
        assertThat(machine.history().status().hasChangesOf(2)).isTrue();

        run(put(KEY, 3));
        pass(500);
        assertThat(machine.history().status().oldestRevision()).isEqualTo(2);
    }

    @Test
    void enablingMvccHistoryForEtcdOnExistingDataMakesTheCurrentRevisionWatchable() {
        run(put(KEY, 1));
        run(write(new HistoryCommand.AdvanceForEtcd()), write(new HistoryCommand.AdvanceForEtcd()));

        assertThat(machine.revision()).isEqualTo(2);
        assertThat(machine.history().status().hasChangesOf(2)).isTrue();
    }

    @Test
    void longHistoricalReadDoesNotBlockWritesOrOtherReads() {
        run(write(new HistoryCommand.Enable(0, 0)));
        for (int i = 0; i < 200; i++) {
            run(put(KEY, 100_000));
        }

        turn(read(new Query.At(1, new Query.Get(KEY))), put(KEY, 1));
        turn();
        turn(read(new Query.Count(KeyRange.of(KEY), 10)));
        assertThat(results).containsExactly(new QueryResult.Count(201, 1, false));
        run();

        KeyValue first = new KeyValue(KEY, ByteBuffer.allocate(100_000), 1, 1, 1);
        assertThat(results).last().isEqualTo(new QueryResult.At(201, new QueryResult.One(1, first)));
    }

    @Test
    void historyOfALargeRangeDeleteIsWrittenAndPurgedIncrementally() {
        run(write(new HistoryCommand.Enable(0, 0)));
        for (int i = 0; i < 15; i++) {
            run(put(Key.of("k" + i), 1 << 20));
        }
        KeyRange all = KeyRange.ofPrefix(new byte[0]);
        turn(write(new Command.DeleteRange(all, 100)));
        while (machine.revision() < 16) {
            turn();
        }
        assertThat(machine.isApplying()).isTrue();
        assertThat(published).as("watches must not see a part of the delete").isEqualTo(15);
        run();
        assertThat(published).isEqualTo(16);
        run(read(new Query.At(15, new Query.Count(all, 100))));
        assertThat(results).containsExactly(new QueryResult.At(16, new QueryResult.Count(15, 15, false)));

        run(write(new HistoryCommand.Disable()));
        pass(1_000);
        assertThat(machine.history().status().bytes()).isZero();
    }
}
