package io.balsa.benchmarks.jmh;

import io.balsa.benchmarks.load.Keys;
import io.balsa.kv.KeyRange;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.NodeId;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.state.BufferedState;
import io.balsa.storage.state.CheckpointObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the state machine on its real storage: a memory table in front of LMDB, with background checkpoints. Like
 * the Raft loop, it pauses while too much data awaits the disk, so the average includes the cost of checkpoints.
 * Each operation includes building its command or query: a million prepared ones would add cache misses of their own.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(2)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 4, time = 1)
public class StateMachineBenchmark {
    /** A prime: stepping by it visits every key, in a scattered order. */
    private static final long STRIDE = 2_654_435_761L;

    private static final int PAGE = 100;
    private static final long PAGE_BYTES_MAX = 1 << 20;
    private static final byte[] END = Keys.END.getBytes(StandardCharsets.US_ASCII);

    @Param({"10000", "1000000"})
    public long keys;

    private Path directory = Path.of(".");
    private @Nullable DataDirectory data;
    private @Nullable BufferedState state;
    private @Nullable KvStateMachine machine;
    private long index;
    private long next;

    @Setup(Level.Trial)
    public void open() throws IOException {
        directory = TemporaryDirectory.create();
        data = DataDirectory.open(directory.resolve("data"), "benchmark", new NodeId(1));
        state = BufferedState.open(data, CheckpointObserver.NONE);
        machine = new KvStateMachine(state);
        for (long key = 0; key < keys; key++) {
            applyOne(machine, Samples.encodedPut(key));
        }
    }

    @TearDown(Level.Trial)
    public void close() throws IOException {
        if (state != null && data != null) {
            state.close();
            data.close();
        }
        TemporaryDirectory.delete(directory);
    }

    @Benchmark
    public Outcome apply() {
        return applyOne(machine(), Samples.encodedPut(step()));
    }

    @Benchmark
    public QueryResult pointRead() {
        return machine().query(new Query.Get(Samples.key(step())));
    }

    @Benchmark
    public QueryResult rangePageOf100() {
        KeyRange range = new KeyRange(Samples.key(step() % (keys - PAGE + 1)).toBytes(), END);
        return machine().query(new Query.Page(range, null, PAGE, PAGE_BYTES_MAX, false, false, null, 0));
    }

    private Outcome applyOne(KvStateMachine to, ByteBuffer command) {
        while (!to.storage().hasCapacity()) {
            LockSupport.parkNanos(100_000);
        }
        return to.apply(++index, command);
    }

    private long step() {
        next = (next + STRIDE) % keys;
        return next;
    }

    private KvStateMachine machine() {
        if (machine == null) {
            throw new IllegalStateException("not open");
        }
        return machine;
    }
}
