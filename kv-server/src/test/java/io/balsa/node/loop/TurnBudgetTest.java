package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.TxnResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.kv.machine.StateHash;
import io.balsa.node.Consistency;
import io.balsa.node.Observer;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.TurnBudget;
import io.balsa.node.VoterRecorder;
import io.balsa.node.WriteResult;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No turn does much more than its budget, and what waits gets the result that it would have had without a budget. */
final class TurnBudgetTest {
    private static final int VALUES = 40;
    private static final ByteBuffer VALUE = ByteBuffer.allocate(1 << 20).asReadOnlyBuffer();
    private static final KeyRange ALL = KeyRange.ofPrefix(new byte[] {'k'});
    private static final int TICKS = 1_000;

    private final MemoryState state = new MemoryState();
    private final KvStateMachine machine = new KvStateMachine(state);
    private final MemoryLog log = new MemoryLog();
    private final RaftLoop loop =
            TestLoop.of(machine, log, VoterRecorder.NONE, envelopes -> {}, Observer.NONE, () -> 0, new NodeId(1));
    private final List<WriteResult> written = new ArrayList<>();
    private final List<ReadResult> read = new ArrayList<>();

    @BeforeEach
    void elect() {
        while (machine.lastApplied() == 0) {
            loop.turn(List.of(RaftLoop::tick));
        }
    }

    private Input write(Command command) {
        return loop -> loop.write(CommandCodec.encode(command), TICKS, written::add);
    }

    private Input read(Query query, Consistency consistency) {
        return loop -> loop.read(query, consistency, TICKS, read::add);
    }

    private static Command put(int number) {
        return new Command.Put(Key.of("k" + number), VALUE, Precondition.NONE, false);
    }

    /** Runs turns until there is nothing left to do. */
    private void run(List<Input> inputs) {
        for (boolean more = turn(inputs); more; ) {
            more = turn(List.of());
        }
    }

    private boolean turn(List<Input> inputs) {
        long work = machine.work();
        long index = log.last().index();
        boolean more = loop.turn(inputs);
        assertThat(machine.work() - work).isLessThan(3 * TurnBudget.WORK_DEFAULT);
        assertThat(log.last().index() - index).as("entries written in one turn").isLessThanOrEqualTo(5);
        return more;
    }

    private void fill() {
        IntStream.range(0, VALUES).forEach(i -> run(List.of(write(put(i)))));
        written.clear();
    }

    private List<Outcome> outcomes() {
        return written.stream()
                .map(result -> ((WriteResult.Applied) result).outcome())
                .toList();
    }

    private List<QueryResult> results() {
        return read.stream()
                .map(result -> ((ReadResult.Served) result).result())
                .toList();
    }

    @Test
    void rangeDeleteSpansLoopIterationsButIsAtomicToReads() {
        fill();
        turn(List.of(write(new Command.DeleteRange(ALL, 10_000))));
        turn(List.of());
        assertThat(machine.isApplying()).isTrue();
        run(List.of(read(new Query.Count(ALL, 100), Consistency.STALE), write(put(0))));
        assertThat(results()).containsExactly(new QueryResult.Count(VALUES + 1, 0, false));
        assertThat(outcomes())
                .containsExactly(
                        new Outcome.Deleted(VALUES + 1, VALUES, null),
                        new Outcome.Written(VALUES + 2, 1, VALUES + 2, null));
        assertThat(machine.stateHash()).isEqualTo(StateHash.of(state));
    }

    @ParameterizedTest
    @EnumSource(Consistency.class)
    void largeReadsAreSpreadOverLoopIterations(Consistency consistency) {
        fill();
        run(Collections.nCopies(100, read(new Query.Get(Key.of("k1")), consistency)));
        assertThat(results()).hasSize(100);
    }

    @Test
    void singleKeyReadOvertakesQueuedRangeReads() {
        fill();
        Query page = new Query.Page(ALL, null, 1_000, 2 << 20, false, false, null, 0);
        turn(Collections.nCopies(100, read(page, Consistency.STALE)));
        turn(List.of(read(new Query.Get(Key.of("k1")), Consistency.STALE)));
        assertThat(results()).hasSizeLessThan(10).hasAtLeastOneElementOfType(QueryResult.One.class);
    }

    @Test
    void batchesAreSmallOnlyWhileHistoryIsListed() {
        run(List.of(write(new HistoryCommand.Enable(0, 0)), write(put(1))));
        run(List.of(write(put(2)))); // The leader also activates command version 12.
        assertThat(firstBatchOfWrites()).isEqualTo(100);

        Query page = new Query.Page(ALL, null, 1_000, 3 << 20, false, false, null, 0);
        run(List.of(read(new Query.At(2, page), Consistency.LINEARIZABLE)));
        assertThat(firstBatchOfWrites()).isEqualTo(32);

        run(Collections.nCopies(20, RaftLoop::tick));
        assertThat(firstBatchOfWrites()).isEqualTo(100);
    }

    /** Completes 100 simultaneous puts of 8 KiB, and returns how many of them entered the log in the first turn. */
    private long firstBatchOfWrites() {
        Command put = new Command.Put(Key.of("pod"), ByteBuffer.allocate(8 << 10), Precondition.NONE, false);
        written.clear();
        long index = log.last().index();
        boolean more = loop.turn(Collections.nCopies(100, write(put)));
        long batch = log.last().index() - index;
        while (more) {
            more = loop.turn(List.of());
        }
        assertThat(outcomes()).hasSize(100);
        return batch;
    }

    @Test
    void countsAndKeyListingsReadNoValues() {
        fill();
        long before = machine.work();
        assertThat(machine.query(new Query.Count(ALL, 100))).isEqualTo(new QueryResult.Count(VALUES, VALUES, false));
        QueryResult page = machine.query(new Query.Page(ALL, null, 1_000, 2 << 20, true, false, null, 0));
        assertThat(((QueryResult.Page) page).items()).hasSize(VALUES);
        assertThat(machine.work() - before).isLessThan(VALUE.remaining());
    }

    @ParameterizedTest
    @EnumSource(Consistency.class)
    @Tag("extended")
    void longCountQueriesSeeOneRevisionDespiteConcurrentWrites(Consistency consistency) {
        int keys = 30_000;
        List<Input> puts = IntStream.range(0, keys)
                .mapToObj(i -> write(smallPut("k5" + i)))
                .toList();
        for (boolean more = loop.turn(puts); more; ) {
            more = loop.turn(List.of());
        }
        turn(Collections.nCopies(3, read(new Query.Count(ALL, 100_000), consistency)));
        for (int i = 0; i < 100 && read.size() < 3; i++) {
            // A key before those that have been counted, and the read that starts a watch.
            turn(List.of(
                    write(smallPut("k0" + i)),
                    node -> node.read(new Query.Count(ALL, 0), consistency, TICKS, _ -> {})));
        }
        // Each revision has added one key.
        assertThat(results())
                .hasSize(3)
                .doesNotHaveDuplicates()
                .allSatisfy(result -> assertThat(result)
                        .isEqualTo(new QueryResult.Count(result.revision(), result.revision(), false)));
        assertThat(results().get(0).revision()).isGreaterThanOrEqualTo(keys);
    }

    @Test
    @Tag("extended")
    void pendingEntriesAreAppliedBetweenTwoLongCountQueries() {
        fill();
        List<Input> puts = IntStream.range(0, 50_000)
                .mapToObj(i -> write(smallPut("k-" + i)))
                .toList();
        for (boolean more = loop.turn(puts); more; ) {
            more = loop.turn(List.of());
        }
        long revision = machine.revision();
        turn(Collections.nCopies(2, read(new Query.Count(ALL, 100_000), Consistency.STALE)));
        turn(List.of());
        run(IntStream.range(0, 7).mapToObj(i -> write(put(i))).toList());
        assertThat(results()).extracting(QueryResult::revision).containsExactly(revision, revision + 7);
    }

    private static Command smallPut(String key) {
        return new Command.Put(Key.of(key), ByteBuffer.allocate(1), Precondition.NONE, false);
    }

    @Test
    void writesDeferredToLaterLoopIterationsAreAppliedInArrivalOrder() {
        List<Input> inputs = new ArrayList<>(Collections.nCopies(VALUES, write(put(0))));
        inputs.add(write(new Command.Delete(Key.of("k0"), Precondition.NONE, false)));
        run(inputs);
        assertThat(outcomes()).hasSize(VALUES + 1).last().isEqualTo(new Outcome.Deleted(VALUES + 1, 1, null));
    }

    @Test
    void shutdownAnswersEveryQueuedReadAndWrite() {
        fill();
        turn(Collections.nCopies(VALUES, write(put(0))));
        loop.turn(Collections.nCopies(VALUES, read(new Query.Get(Key.of("k1")), Consistency.STALE)));
        loop.stop();
        assertThat(written).hasSize(VALUES).anyMatch(WriteResult.NotApplied.class::isInstance);
        assertThat(read).hasSize(VALUES).anyMatch(ReadResult.Refused.class::isInstance);
    }

    @Test
    void aLeaseRenewalOvertakesLargeWrites() {
        run(List.of(write(new LeaseCommand.Grant(60_000))));
        written.clear();
        List<Input> inputs = new ArrayList<>(Collections.nCopies(VALUES, write(put(0))));
        inputs.add(write(new LeaseCommand.KeepAlive(machine.revision(), 0)));

        run(inputs);

        assertThat(outcomes()).hasSize(VALUES + 1);
        assertThat(outcomes().subList(5, VALUES + 1)).hasOnlyElementsOfType(Outcome.Written.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    @Tag("extended")
    void burstOfLargeTransactionsEntersTheLogTwoAtATime(int earlierPuts) {
        fill();
        run(List.of(write(new Command.Txn(List.of(), List.of(), List.of())))); // Activates the command version.
        written.clear();
        long lastPut = log.last().index() + earlierPuts;
        List<TxnCondition> conditions = IntStream.range(0, 128)
                .<TxnCondition>mapToObj(
                        i -> new TxnCondition.FieldIs(Key.of("k" + i % VALUES), TxnCondition.Field.VERSION, 1))
                .toList();
        List<Input> inputs = new ArrayList<>(Collections.nCopies(earlierPuts, write(put(0))));
        inputs.addAll(Collections.nCopies(10, write(new Command.Txn(conditions, List.of(), List.of()))));

        for (boolean more = loop.turn(inputs); more; more = loop.turn(List.of())) {
            assertThat(log.last().index() - Math.max(lastPut, machine.lastApplied()))
                    .as("transactions that a put would wait for")
                    .isLessThanOrEqualTo(2);
        }

        assertThat(outcomes()).hasSameSizeAs(inputs);
    }

    @Test
    void cheapBulkWritesDoubleWithEachCommit() {
        int turns = 1;
        for (boolean more = loop.turn(Collections.nCopies(1_000, write(new Command.DeleteRange(ALL, 1))));
                more;
                turns++) {
            more = loop.turn(List.of());
        }

        assertThat(outcomes()).hasSize(1_000);
        assertThat(turns).isLessThanOrEqualTo(20);
    }

    @Test
    void batchOfWritesToSmallValuesEntersTheLogAtOnce() {
        fill();
        long before = log.last().index();

        loop.turn(Collections.nCopies(512, write(smallPut("cheap"))));

        assertThat(log.last().index() - before).isEqualTo(512);
    }

    @Test
    void aPutOvertakesRangeDeletesAndIsNotOvertakenByThem() {
        List<Input> deletes = Collections.nCopies(VALUES, write(new Command.DeleteRange(ALL, 10_000)));
        List<Input> inputs = new ArrayList<>(deletes);
        inputs.add(write(put(0)));
        inputs.addAll(Collections.nCopies(VALUES, write(put(1))));
        inputs.addAll(deletes);

        for (boolean more = loop.turn(inputs); more; ) {
            more = loop.turn(List.of());
        }

        assertThat(outcomes().subList(0, 10)).hasAtLeastOneElementOfType(Outcome.Written.class);
        assertThat(outcomes().subList(2 * VALUES + 1, 3 * VALUES + 1)).hasOnlyElementsOfType(Outcome.Deleted.class);
    }

    @Test
    void queuedExpensiveWritesAreRejectedAsBusyAfterHalfTheirTimeout() {
        fill();
        long index = log.last().index();
        Command failing = new Command.Delete(Key.of("k0"), new Precondition.ModRevision(1_000), false);

        loop.turn(Collections.nCopies(10_000, write(failing)));
        for (int tick = 0; tick < TICKS / 2 + 10; tick++) {
            loop.turn(List.of(RaftLoop::tick));
        }

        assertThat(log.last().index() - machine.lastApplied())
                .as("unapplied entries")
                .isLessThanOrEqualTo(512);
        assertThat(written)
                .filteredOn(result ->
                        result instanceof WriteResult.NotApplied rejected && rejected.reason() == Refusal.BUSY)
                .hasSize(10_000 - (int) (log.last().index() - index));
    }

    @Test
    void transactionOnManyLargeValuesIsAppliedOverSeveralLoopIterations() {
        fill();
        List<Key> keys =
                IntStream.range(0, VALUES).mapToObj(i -> Key.of("k" + i)).toList();
        List<TxnCondition> conditions = new ArrayList<>(List.of(new TxnCondition.ValueIs(keys.get(0), VALUE)));
        keys.forEach(key -> conditions.add(new TxnCondition.FieldIs(key, TxnCondition.Field.VERSION, 1)));
        List<TxnOperation> deletes =
                keys.stream().<TxnOperation>map(TxnOperation.Delete::new).toList();

        run(List.of(write(new Command.Txn(conditions, deletes, List.of()))));

        assertThat(outcomes())
                .containsExactly(new Outcome.Transacted(
                        VALUES + 1, true, Collections.nCopies(VALUES, new TxnResult.Deleted(1))));
        assertThat(machine.stateHash()).isEqualTo(StateHash.of(state));
    }
}
