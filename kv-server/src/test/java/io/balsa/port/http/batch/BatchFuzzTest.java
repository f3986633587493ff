package io.balsa.port.http.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import io.balsa.kv.Command;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.port.http.server.Refused;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The bodies of batches: refused, or operations whose commands every server can read. */
final class BatchFuzzTest implements FuzzTest {
    @Override
    public List<byte[]> examples() {
        return Stream.of(
                        "{\"operations\":[{\"op\":\"put\",\"key\":\"a\",\"value\":\"x\",\"ifMatch\":5,\"idempotencyKey\":\"k\","
                                + "\"fence\":\"job=5\"},{\"op\":\"get\",\"key\":\"b\",\"ifNoneMatch\":\"*\"}]}",
                        "{\"operations\":[{\"value\":\"eA==\",\"encoding\":\"base64\",\"key\":\"\\u00fc\",\"op\":\"put\",\"ttl\":\"15s\"},"
                                + "{\"op\":\"delete\",\"key\":\"a\"},{\"op\":\"keepalive\",\"lease\":7},"
                                + "{\"op\":\"put\",\"key\":\"a\",\"value\":\"\",\"lease\":7,\"ifNoneMatch\":\"*\"}]}")
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    @Override
    public void check(byte[] input) throws Exception {
        check(bytes -> BatchReader.read(new Arrival(0, false), bytes), input);
    }

    static void check(Function<ByteBuffer, List<BatchOperation>> reader, byte[] input) throws Exception {
        List<BatchOperation> operations;
        try {
            operations = reader.apply(ByteBuffer.wrap(input));
        } catch (Refused refused) {
            assertThat(refused.problem().code().status()).isBetween(400, 413);
            return;
        }
        for (BatchOperation operation : operations) {
            if (operation.command != null) {
                Command command = CommandCodec.decode(operation.command);
                assertThat(CommandCodec.encode(command)).isEqualTo(operation.command);
            } else {
                assertThat(operation.key == null).isEqualTo(operation.problem != null);
            }
        }
    }
}
