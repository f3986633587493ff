package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Consistency;
import io.balsa.node.Observer;
import io.balsa.node.ReadResult;
import io.balsa.node.RevisionListener;
import io.balsa.node.TurnBudget;
import io.balsa.node.VoterRecorder;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every kind of read completes in a bounded number of turns beside writers that never pause, and the writers go on. */
final class ReadShareTest {
    private static final long TURN_WORK = TurnBudget.WORK_DEFAULT / 16;
    private static final int KEYS = 300;
    private static final int PAGE_KEYS = 30;
    private static final int READERS = 4;
    private static final int WRITERS = 64;
    private static final KeyRange ALL = KeyRange.ofPrefix(new byte[] {'k'});

    enum Writes {
        SMALL(256, 40),
        PODS(5_000, 350),
        LARGE(40_000, 1_200);

        final int bytes;
        final int listTurnsMax;

        Writes(int bytes, int listTurnsMax) {
            this.bytes = bytes;
            this.listTurnsMax = listTurnsMax;
        }
    }

    private final KvStateMachine machine = new KvStateMachine(new MemoryState());
    private final RaftLoop loop = TestLoop.of(
            machine,
            new MemoryLog(),
            VoterRecorder.NONE,
            envelopes -> {},
            RevisionListener.NONE,
            Observer.NONE,
            () -> 0,
            () -> 0,
            TurnBudget.of(TURN_WORK),
            new NodeId(1));
    private final List<Input> inputs = new ArrayList<>();
    private int puts;
    private int openReads;

    private void turn() {
        List<Input> taken = List.copyOf(inputs);
        inputs.clear();
        loop.turn(taken);
    }

    private void write(Command command, Runnable then) {
        inputs.add(node -> node.write(CommandCodec.encode(command), 1_000, result -> then.run()));
    }

    private void writeForever(int bytes) {
        write(
                new Command.Put(Key.of("k" + puts++ % KEYS), ByteBuffer.allocate(bytes), Precondition.NONE, false),
                () -> writeForever(bytes));
    }

    private void read(Query query, Consumer<QueryResult> then) {
        openReads++;
        inputs.add(node -> node.read(query, Consistency.LINEARIZABLE, 1_000, served -> {
            openReads--;
            QueryResult result = ((ReadResult.Served) served).result();
            assertThat(result).isNotInstanceOf(QueryResult.NoHistory.class);
            then.accept(result instanceof QueryResult.At past ? past.result() : result);
        }));
    }

    /** Lists all keys at one revision, page by page, as Kubernetes does. */
    private void list(long revision, byte @Nullable [] after) {
        read(new Query.At(revision, page(after)), result -> {
            byte[] last = ((QueryResult.Page) result).last();
            if (last != null) {
                list(revision, last);
            }
        });
    }

    private static Query page(byte @Nullable [] after) {
        return new Query.Page(ALL, after, PAGE_KEYS, 1 << 20, false, false, null, 0);
    }

    private void assertCompletes(Object what, int turnsMax, Runnable reader) {
        IntStream.range(0, READERS).forEach(i -> reader.run());
        int turnsWithoutWrites = 0;
        for (int turns = 0; openReads > 0; turns++) {
            assertThat(turns).as("turns for %s", what).isLessThan(turnsMax);
            int before = puts;
            turn();
            turnsWithoutWrites = puts == before ? turnsWithoutWrites + 1 : 0;
            assertThat(turnsWithoutWrites)
                    .as("turns without a write, beside %s", what)
                    .isLessThan(10);
        }
    }

    @ParameterizedTest
    @EnumSource(Writes.class)
    void readsAndWritesEachGetTheirShare(Writes writes) {
        while (machine.lastApplied() == 0) {
            loop.turn(List.of(RaftLoop::tick));
        }
        write(new HistoryCommand.Enable(0, 0), () -> {});
        IntStream.range(0, WRITERS).forEach(i -> writeForever(writes.bytes));
        while (machine.revision() < KEYS) {
            turn();
        }
        Key key = Key.of("k1");
        for (Query query : List.of(
                new Query.Get(key),
                page(null),
                new Query.Count(ALL, KEYS),
                new Query.At(KEYS, new Query.Get(key)),
                new Query.At(KEYS, new Query.Count(ALL, KEYS)),
                new Query.Versions(key, Query.At.NOW, 10, 1 << 20, false),
                new Query.Changes(KEYS, 0, List.of(ALL), List.of(), 1 << 20, true))) {
            assertCompletes(query, 50, () -> read(query, result -> {}));
        }
        assertCompletes("lists", writes.listTurnsMax, () -> list(machine.revision(), null));
    }
}
