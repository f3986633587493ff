package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.RangeRead;
import io.balsa.kv.State;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts how often the records of keys are read. The storage engine verifies a record's checksum at each read. */
class RecordReadsTest {
    private static final KeyRange ALL = KeyRange.ofPrefix(new byte[0]);
    private static final int KEYS = 100;
    private static final int VALUE_BYTES = 5_000;
    private static final long NO_READ_AHEAD = Long.MAX_VALUE;

    private final List<Key> reads = new ArrayList<>();
    private final CountingState state = new CountingState();
    private final KvStateMachine machine = new KvStateMachine(state);

    @BeforeEach
    void fill() {
        apply(new HistoryCommand.Enable(0, 0), NO_READ_AHEAD);
        apply(new HistoryCommand.Stamp(1), NO_READ_AHEAD);
        keys(KEYS).forEach(key -> put(key, VALUE_BYTES));
    }

    private static Key key(int number) {
        return Key.of("k" + (1_000 + number));
    }

    private static List<Key> keys(int count) {
        return IntStream.range(0, count).mapToObj(RecordReadsTest::key).toList();
    }

    private Outcome apply(Command command, long workMax) {
        reads.clear();
        ByteBuffer bytes = CommandCodec.encode(command);
        for (boolean prepared = false; !prepared; ) {
            prepared = machine.prepare(bytes, workMax);
        }
        return machine.apply(machine.lastApplied() + 1, bytes);
    }

    private void put(Key key, int valueBytes) {
        apply(new Command.Put(key, ByteBuffer.allocate(valueBytes), Precondition.NONE, false), NO_READ_AHEAD);
    }

    private void commit(List<TxnCondition> conditions, TxnOperation operation, long workMax) {
        assertThat(apply(new Command.Txn(conditions, List.of(operation), List.of()), workMax))
                .isInstanceOfSatisfying(
                        Outcome.Transacted.class,
                        outcome -> assertThat(outcome.succeeded()).isTrue());
    }

    private QueryResult readAt(long revision, Query query) {
        reads.clear();
        return ((QueryResult.At) machine.query(new Query.At(revision, query))).result();
    }

    private static Query page(int limit, boolean keysOnly) {
        return new Query.Page(ALL, null, limit, Long.MAX_VALUE, keysOnly, false, null, 0);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, NO_READ_AHEAD})
    void compareAndPutReadsItsKeyOnce(long workMax) {
        TxnCondition unchanged = new TxnCondition.CompareNumber(
                KeyRange.of(key(0)), TxnCondition.Target.MOD_REVISION, TxnCondition.Relation.EQUAL, 1);

        commit(List.of(unchanged), new TxnOperation.Update(key(0), ByteBuffer.allocate(9), 0L, true), workMax);

        assertThat(reads).containsExactly(key(0));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, NO_READ_AHEAD})
    void transactionReadsEachKeyOfARangeOnce(long workMax) {
        for (long revision : new long[] {0, KEYS}) {
            commit(
                    List.of(),
                    new TxnOperation.GetRange(new RangeRead(ALL, revision, RangeRead.Content.VALUES)),
                    workMax);
            assertThat(reads).isEqualTo(keys(KEYS));
        }

        commit(List.of(), new TxnOperation.DeleteRange(ALL, true), workMax);
        assertThat(reads).isEqualTo(keys(KEYS));
    }

    @Test
    void transactionReadsAgainWhatDoesNotFitInMemory() {
        keys(8).forEach(key -> put(key, 1 << 20));

        commit(List.of(), new TxnOperation.DeleteRange(ALL, false), NO_READ_AHEAD);

        assertThat(reads).containsOnlyOnce(key(0), key(3)).hasSize(2 * KEYS - 4);
        assertThat(machine.query(new Query.Count(ALL, KEYS))).isEqualTo(new QueryResult.Count(KEYS + 9, 0, false));
        assertThat(machine.stateHash()).isEqualTo(StateHash.of(state));
    }

    @Test
    void listAtARevisionReadsEachKeyOnce() {
        put(key(3), VALUE_BYTES);

        assertThat(((QueryResult.Page) readAt(KEYS, page(70, false))).items()).hasSize(70);
        assertThat(reads).as("the page, and the key that does not fit").isEqualTo(keys(71));

        assertThat(((QueryResult.Page) readAt(KEYS, page(KEYS, true))).items()).hasSize(KEYS);
        assertThat(reads).isEqualTo(keys(KEYS));
    }

    @Test
    void listAtARevisionReadsOnlyOneOfTheLargeValuesCreatedSince() {
        IntStream.range(KEYS, KEYS + 10).forEach(number -> put(key(number), 1 << 20));
        long before = machine.work();

        assertThat(((QueryResult.Page) readAt(KEYS, page(2 * KEYS, false))).items())
                .hasSize(KEYS);
        assertThat(machine.work() - before).isLessThan(2 << 20);
    }

    @Test
    void countAtARecentRevisionReadsOnlyTheKeysCreatedSince() {
        put(key(3), VALUE_BYTES);
        apply(new Command.Delete(key(4), Precondition.NONE, false), NO_READ_AHEAD);
        put(key(KEYS), VALUE_BYTES);

        assertThat(readAt(KEYS, new Query.Count(ALL, Long.MAX_VALUE)))
                .isEqualTo(new QueryResult.Count(KEYS, KEYS, false));
        assertThat(reads).containsExactly(key(KEYS));
    }

    @Test
    void countAtAnOldRevisionDoesNotReadAllLaterChanges() {
        for (int i = 0; i < 1_000; i++) {
            put(key(0), VALUE_BYTES);
        }
        put(key(KEYS), VALUE_BYTES);
        long before = machine.work();

        assertThat(readAt(KEYS, new Query.Count(ALL, Long.MAX_VALUE)))
                .isEqualTo(new QueryResult.Count(KEYS, KEYS, false));
        assertThat(machine.work() - before)
                .isLessThan(machine.history().status().bytes() / 10);
    }

    /** Until its next checkpoint, the storage engine steps over each removed key in a scan's way. */
    @Test
    void readsAtARevisionPassEachDeletedKeyOnce() {
        int deleted = 5_000;
        keys(deleted).forEach(key -> put(key, 1));
        long before = machine.revision();
        apply(new Command.DeleteRange(ALL, deleted), NO_READ_AHEAD);

        assertThat(readAt(before + 1, new Query.Count(ALL, Long.MAX_VALUE)))
                .isEqualTo(new QueryResult.Count(before + 1, 0, false));
        assertThat(state.removedKeysPassed).isEqualTo(deleted);

        Query descending = new Query.Page(ALL, null, deleted, Long.MAX_VALUE, true, true, null, 0);
        assertThat(((QueryResult.Page) readAt(before, descending)).items()).hasSize(deleted);
        assertThat(state.removedKeysPassed).isEqualTo(2 * deleted);
    }

    /** Adds a key to {@link #reads} whenever any part of its record is read. */
    private final class CountingState implements State {
        private final State stored = new MemoryState();
        private final NavigableSet<byte[]> removed = new TreeSet<>(Arrays::compareUnsigned);

        /** The removed keys in the ranges of all scans that ran to their end. */
        private int removedKeysPassed;

        private void count(byte[] key, byte @Nullable [] read) {
            if (key[0] == Tables.keysFrom(new byte[0])[0] && read != null && read.length > 0) {
                reads.add(Tables.key(key));
            }
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            byte[] record = stored.get(key);
            count(key, record);
            return record;
        }

        @Override
        public void scan(byte[] start, byte @Nullable [] end, boolean reverse, Visitor visitor) {
            scanHeads(start, end, reverse, Integer.MAX_VALUE, visitor);
        }

        @Override
        public void scanHeads(byte[] start, byte @Nullable [] end, boolean reverse, int headBytes, Visitor visitor) {
            boolean[] reachesEnd = {true};
            stored.scanHeads(start, end, reverse, headBytes, (key, head) -> {
                count(key, head);
                reachesEnd[0] = visitor.visit(key, head);
                return reachesEnd[0];
            });
            if (reachesEnd[0]) {
                removedKeysPassed += (end == null ? removed.tailSet(start) : removed.subSet(start, end)).size();
            }
        }

        @Override
        public void put(byte[] key, byte[] value) {
            stored.put(key, value);
        }

        @Override
        public void remove(byte[] key) {
            removed.add(key);
            stored.remove(key);
        }

        @Override
        public void applied(long index) {
            stored.applied(index);
        }

        @Override
        public long lastApplied() {
            return stored.lastApplied();
        }

        @Override
        public long durableIndex() {
            return stored.durableIndex();
        }
    }
}
