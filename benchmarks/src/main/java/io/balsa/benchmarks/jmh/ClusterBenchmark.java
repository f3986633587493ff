package io.balsa.benchmarks.jmh;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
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
 * Measures the whole hot path: the Java client calls real servers, through HTTP, Raft, the flushed log and LMDB.
 * {@link Callers} generates the load, and JMH's thread counts or times the completed calls.
 */
@State(Scope.Thread)
@Fork(
        value = 1,
        jvmArgsPrepend = {
            // The collector and the inlining limits of deploy/local/jvm.bash.
            "-XX:+UseSerialGC",
            "-XX:FreqInlineSize=100",
            "-XX:InlineSmallCode=500"
        })
@Warmup(iterations = 8, time = 1)
@Measurement(iterations = 4, time = 1)
public class ClusterBenchmark {
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(30);

    /** The number of servers to start in this process, or the URL of a server in a running cluster. */
    @Param({"1", "3"})
    public String servers = "";

    @Param
    public Operation operation = Operation.PUT;

    @Param({"1", "16", "256"})
    public int inFlight;

    @Param("10000")
    public int keys;

    private @Nullable EmbeddedServers embedded;
    private @Nullable KeySpace keySpace;
    private @Nullable Callers callers;
    private long expectedRevision;

    @Setup(Level.Trial)
    public void open() throws Exception {
        if (inFlight < 1 || keys < inFlight) {
            throw new IllegalArgumentException("inFlight must be between 1 and keys");
        }
        closeOnFailure(() -> {
            embedded = servers.matches("\\d+") ? new EmbeddedServers(Integer.parseInt(servers)) : null;
            keySpace = new KeySpace(embedded == null ? List.of(servers) : embedded.urls(), keys);
            keySpace.load();
            expectedRevision = keySpace.revision();
        });
    }

    @Setup(Level.Iteration)
    public void startCallers() {
        KeySpace open = Objects.requireNonNull(keySpace);
        callers = Callers.start(inFlight, caller -> open.start(operation, caller, inFlight));
    }

    @Benchmark
    @BenchmarkMode(Mode.Throughput)
    @OutputTimeUnit(TimeUnit.SECONDS)
    public void throughput() throws Exception {
        closeOnFailure(Objects.requireNonNull(callers)::awaitAny);
    }

    @Benchmark
    @BenchmarkMode(Mode.SampleTime)
    @OutputTimeUnit(TimeUnit.MILLISECONDS)
    public void latency() throws Exception {
        closeOnFailure(Objects.requireNonNull(callers)::awaitFirst);
    }

    /** Checks that the revision grew by the number of writes. Other clients of a running cluster may add to it. */
    @TearDown(Level.Iteration)
    public void stopCallers() throws Exception {
        closeOnFailure(() -> {
            expectedRevision += Objects.requireNonNull(callers).stop() * operation.revisions;
            long deadline = System.nanoTime() + RELEASE_TIMEOUT.toNanos();
            long revision;
            do {
                revision = Objects.requireNonNull(keySpace).revision();
            } while (revision < expectedRevision && operation == Operation.LOCK && System.nanoTime() - deadline < 0);
            if (embedded == null ? revision < expectedRevision : revision != expectedRevision) {
                throw new IllegalStateException("the revision is " + revision + " instead of " + expectedRevision);
            }
            expectedRevision = revision;
        });
    }

    @TearDown(Level.Trial)
    public void close() throws IOException {
        try (EmbeddedServers own = embedded;
                KeySpace used = keySpace) {
            embedded = null;
            keySpace = null;
            // JMH's profilers count this teardown, so it deletes only keys that would remain.
            if (own == null && used != null) {
                used.deleteKeys();
            }
        }
    }

    private interface Step {
        void run() throws IOException, InterruptedException, ExecutionException;
    }

    /** JMH skips the teardown after an exception. */
    private void closeOnFailure(Step step) throws Exception {
        try {
            step.run();
        } catch (Exception failure) {
            try {
                close();
            } catch (IOException | RuntimeException alsoFailed) {
                failure.addSuppressed(alsoFailed);
            }
            throw failure;
        }
    }
}
