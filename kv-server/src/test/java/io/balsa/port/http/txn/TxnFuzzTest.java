package io.balsa.port.http.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import io.balsa.kv.Command;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.port.http.server.Refused;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** The bodies of transactions: refused, or a command that every server can read. */
final class TxnFuzzTest implements FuzzTest {
    @Override
    public List<byte[]> examples() {
        return Stream.of(
                        "{\"if\":[{\"key\":\"a\",\"modRevision\":57},{\"key\":\"b\",\"exists\":false},{\"key\":\"c\",\"value\":\"x\"}],"
                                + "\"then\":[{\"put\":{\"key\":\"a\",\"value\":\"eA==\",\"encoding\":\"base64\"}},{\"incr\":{\"key\":\"n\"}}],"
                                + "\"else\":[{\"get\":{\"key\":\"a\"}},{\"delete\":{\"key\":\"b\"}}]}",
                        "{\"if\":[{\"key\":\"a\",\"version\":1},{\"key\":\"a\",\"createRevision\":0}],"
                                + "\"then\":[{\"put\":{\"key\":\"a\",\"value\":\"\",\"lease\":7}},{\"incr\":{\"key\":\"n\",\"by\":-5}}]}")
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    @Override
    public void check(byte[] input) throws Exception {
        Command.Txn txn;
        try {
            txn = TxnReader.read(ByteBuffer.wrap(input));
        } catch (Refused refused) {
            assertThat(refused.problem().code().status()).isBetween(400, 413);
            return;
        }
        assertThat(CommandCodec.decode(CommandCodec.encode(txn))).isEqualTo(txn);
    }
}
