package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Change;
import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** When history omits a large value, and what finding it costs. {@link HistoryModelTest} checks the results in depth. */
class OmittedValuesTest {
    private static final KeyRange ALL = KeyRange.ofPrefix(new byte[0]);
    private static final int LARGE = RecordedChange.LARGE_VALUE_BYTES;
    private static final int BLOCK_BYTES = 32 << 10;

    private final MemoryState state = new MemoryState();
    private final KvStateMachine machine = new KvStateMachine(state);

    private void apply(Command command) {
        machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
    }

    private void enableWithVersion7() {
        apply(new HistoryCommand.Enable(0, 0));
        apply(new HistoryCommand.Stamp(1));
    }

    /** Returns a value that begins with the revision that will write it. */
    private ByteBuffer nextValue(int bytes) {
        return ByteBuffer.allocate(bytes).putLong(0, machine.revision() + 1);
    }

    private void put(String key, int valueBytes) {
        apply(new Command.Put(Key.of(key), nextValue(valueBytes), Precondition.NONE, false));
    }

    /** Returns how many copies of its value an update adds to history. */
    private long copiesPerUpdate(int valueBytes) {
        put("a", valueBytes);
        long before = machine.history().status().bytes();
        put("a", valueBytes);
        return (machine.history().status().bytes() - before) / valueBytes;
    }

    private static long writtenAt(Change change) {
        return Objects.requireNonNull(change.current()).value().getLong(0);
    }

    private QueryResult.Changes changes(long after, long position, KeyRange range, long workMax) {
        Query query = new Query.Changes(after, position, List.of(range), List.of(), BLOCK_BYTES, false);
        return (QueryResult.Changes) Objects.requireNonNull(machine.querySlice(query, workMax));
    }

    private List<Long> replay(long after) {
        List<Long> values = new ArrayList<>();
        QueryResult.Changes page = new QueryResult.Changes(Long.MAX_VALUE, List.of(), after, 0);
        while (!page.isCaughtUp()) {
            page = changes(page.through(), page.position(), ALL, 1 << 20);
            page.items().forEach(change -> values.add(writtenAt(change)));
        }
        return values;
    }

    private static List<Long> revisions(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    @Test
    void largeValuesAreStoredOnceFromTheFirstCommandOfVersion7() {
        apply(new HistoryCommand.Enable(0, 0));
        assertThat(copiesPerUpdate(LARGE)).isEqualTo(2);

        apply(new HistoryCommand.Stamp(1));
        assertThat(copiesPerUpdate(LARGE - 1)).isEqualTo(2);
        assertThat(state.get(Tables.VERSION_7_DATA)).isNull();
        assertThat(copiesPerUpdate(LARGE)).isEqualTo(1);
        assertThat(state.get(Tables.VERSION_7_DATA)).isNotNull();

        assertThat(replay(0)).isEqualTo(revisions(1, 6));
    }

    @Test
    void putIsDiscardedIfTheNextChangeOfItsKeyIsNotRecorded() {
        enableWithVersion7();
        for (int i = 0; i < 20; i++) {
            put("k" + i, 1 << 20);
        }
        apply(new Command.DeleteRange(ALL, 100));
        assertThat(machine.history().status().changesAfter()).isEqualTo(21);

        put("a", LARGE);
        apply(new HistoryCommand.Disable());
        put("a", LARGE);
        enableWithVersion7();
        put("a", LARGE);
        assertThat(replay(machine.history().status().changesAfter())).containsExactly(24L);
    }

    @Test
    void replayOfAHotKeyReadsHistoryAFewTimes() {
        enableWithVersion7();
        for (int i = 0; i < 3_000; i++) {
            put("a", LARGE);
        }
        long before = machine.work();

        assertThat(replay(0)).isEqualTo(revisions(1, 3_000));
        assertThat(machine.work() - before)
                .isLessThan(6 * machine.history().status().bytes());
    }

    @Test
    void replayOfManyKeysReadsAboutOneBlockForEachChange() {
        enableWithVersion7();
        for (int i = 0; i < 3_000; i++) {
            put("k" + i % 1_000, LARGE);
        }
        long before = machine.work();

        assertThat(replay(0)).isEqualTo(revisions(1, 3_000));
        assertThat(machine.work() - before).isLessThan(3_000L * BLOCK_BYTES);
    }

    @Test
    void replayFindsEachValueOfALargeTransaction() {
        enableWithVersion7();
        for (int round = 0; round < 3; round++) {
            List<TxnOperation> puts = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                puts.add(new TxnOperation.Put(
                        Key.of("k" + (100 + i)), ByteBuffer.allocate(LARGE).putLong(0, 100 * round + i), 0));
            }
            apply(new Command.Txn(List.of(), puts, List.of()));
        }

        assertThat(replay(0)).isEqualTo(revisions(0, 299));
    }

    @Test
    void searchForADistantValuePausesAndResumes() {
        enableWithVersion7();
        put("cold", LARGE);
        for (int i = 0; i < 1_000; i++) {
            put("hot", LARGE);
        }
        put("cold", LARGE);

        QueryResult.Changes page = new QueryResult.Changes(0, List.of(), 0, 0);
        for (int pages = 0; pages < 100 && page.items().isEmpty(); pages++) {
            long before = machine.work();
            page = changes(page.through(), page.position(), KeyRange.of(Key.of("cold")), 2 * BLOCK_BYTES);
            assertThat(machine.work() - before).isLessThan(4 * BLOCK_BYTES);
        }
        assertThat(page.items()).extracting(OmittedValuesTest::writtenAt).containsExactly(1L);
    }

    @Test
    void pageOfVersionsIsCheapForHotAndColdKeys() {
        enableWithVersion7();
        put("cold", LARGE);
        for (int i = 0; i < 3_000; i++) {
            put("hot", LARGE);
        }
        put("cold", LARGE);

        assertThat(workOfVersionAt("cold", 1)).isLessThan(5 * BLOCK_BYTES);
        assertThat(workOfVersionAt("hot", 100)).isLessThan(5 * BLOCK_BYTES);
    }

    private long workOfVersionAt(String key, long revision) {
        long before = machine.work();
        QueryResult page = machine.query(new Query.Versions(Key.of(key), revision, 1, Long.MAX_VALUE, false));
        assertThat(((QueryResult.Versions) page).items())
                .extracting(OmittedValuesTest::writtenAt)
                .containsExactly(revision);
        return machine.work() - before;
    }
}
