package io.balsa.port.http.batch;

import static io.balsa.port.http.batch.BinaryBodies.batch;
import static io.balsa.port.http.batch.BinaryBodies.operation;

import io.balsa.fuzz.FuzzTest;
import java.util.List;

/** A binary batch is either rejected or yields commands that every server can read. */
final class BinaryBatchFuzzTest implements FuzzTest {
    @Override
    public List<byte[]> examples() {
        return List.of(
                batch(List.of(
                        operation("op", "put", "key", "a", "value", "x", "ifMatch", 5L, "idempotencyKey", "k"),
                        operation("op", "get", "key", "b", "ifNoneMatch", ""))),
                batch(List.of(
                        operation("value", new byte[] {-1, 0}, "key", "ü", "op", "put", "ttl", "15s"),
                        operation("op", "delete", "key", "a", "fence", "job=5"),
                        operation("op", "keepalive", "lease", 7L),
                        operation("op", "put", "key", "a", "value", "", "lease", 7L, "ifNoneMatch", ""))));
    }

    @Override
    public void check(byte[] input) throws Exception {
        BatchFuzzTest.check(bytes -> BinaryBatchReader.read(new Arrival(0, false), bytes), input);
    }
}
