package io.balsa.port.http.server;

import io.balsa.benchmarks.jmh.Samples;
import io.balsa.kv.KeyValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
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
import org.openjdk.jmh.annotations.Warmup;

/** Measures rendering keys with 256-byte text values as a JSON response. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(2)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 4, time = 1)
public class JsonBenchmark {
    @Param({"1", "100"})
    public int items;

    private final JsonBuffer json = new JsonBuffer();
    private List<KeyValue> keyValues = List.of();

    @Setup(Level.Trial)
    public void prepare() {
        keyValues = new ArrayList<>();
        for (int i = 0; i < items; i++) {
            keyValues.add(new KeyValue(Samples.key(i), Samples.value(), 3, 42 + i, 57 + i));
        }
    }

    @Benchmark
    public ByteBuffer render() {
        json.clear();
        json.beginObject();
        json.beginArray("items");
        for (KeyValue keyValue : keyValues) {
            json.beginObject();
            json.textField("key", keyValue.key().toBytes());
            json.valueFields(keyValue.value());
            json.field("version", keyValue.version());
            json.field("createRevision", keyValue.createRevision());
            json.field("modRevision", keyValue.modRevision());
            json.endObject();
        }
        json.endArray();
        json.endObject();
        return json.toBody();
    }
}
