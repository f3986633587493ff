package io.balsa.benchmarks.jmh;

import io.balsa.kv.Key;
import io.balsa.kv.LeaseEnd;
import io.balsa.report.locks.LockHistory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures the time that the lock history takes for one acquisition and release. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(2)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 4, time = 1)
public class LockHistoryBenchmark {
    @Param({"256", "1000000"})
    public int names;

    private final ByteBuffer value = StandardCharsets.UTF_8.encode("10.0.0.7:8080");
    // A server reads both clocks for each event.
    private final LockHistory history = new LockHistory(System::currentTimeMillis, () -> System.nanoTime() != 0);
    private long next;

    @Benchmark
    public void historyOnly() {
        Key name = Key.of("orders/" + (++next % names));
        history.acquired(name, next, value, null);
        history.ended(new LeaseEnd(next, null, name, value, LeaseEnd.Reason.RELEASED, null, null, null));
    }
}
