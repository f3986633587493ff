package io.balsa.benchmarks.jmh;

import io.balsa.kv.Command;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures encoding and decoding the log command for a put of 256 bytes. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(2)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 4, time = 1)
public class CommandCodecBenchmark {
    private final Command command = Samples.put(42);
    private final ByteBuffer encoded = CommandCodec.encode(command);

    @Benchmark
    public ByteBuffer encode() {
        return CommandCodec.encode(command);
    }

    @Benchmark
    public Command decode() throws MalformedCommandException {
        return CommandCodec.decode(encoded.duplicate());
    }
}
