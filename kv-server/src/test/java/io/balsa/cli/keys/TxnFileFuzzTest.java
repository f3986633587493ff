package io.balsa.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.txn.ReceivedTxn;
import io.balsa.client.SentTxn;
import io.balsa.client.Txn;
import io.balsa.fuzz.FuzzTest;
import io.balsa.kv.Command;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * Files for {@code balsa txn}: the same transaction, or the same mistake, in whatever encoding an editor has saved them. What a server
 * takes as the body of a request is taken here, too, and reaches the server as the same.
 */
final class TxnFileFuzzTest implements FuzzTest {
    @Override
    public List<byte[]> examples() {
        String text =
                "\uFEFF{\"if\":[{\"key\":\"a\",\"modRevision\":57}],\r\n\"then\":[{\"put\":{\"key\":\"\u00fc\",\"value\":\"eA==\","
                        + "\"encoding\":\"base64\",\"lease\":5}}],\"else\":[{\"incr\":{\"key\":\"n\",\"by\":-1}},{\"get\":{\"key\":\"a\"}}]}";
        return Stream.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)
                .map(text::getBytes)
                .toList();
    }

    @Override
    public void check(byte[] input) throws IOException {
        String read = read(input);
        String text = new String(input, StandardCharsets.UTF_8);
        if (StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            String inUtf8 = read(text, StandardCharsets.UTF_8);
            assertThat(read(text, StandardCharsets.UTF_16LE)).isEqualTo(inUtf8);
            assertThat(read(text, StandardCharsets.UTF_16BE)).isEqualTo(inUtf8);
        }
        assertThat(read).isNotEmpty();
        Command.Txn asBody = ReceivedTxn.read(input);
        if (asBody != null) {
            Txn txn = TxnFile.read(input, "a file").toTxn();
            assertThat(ReceivedTxn.read(SentTxn.body(txn))).isEqualTo(asBody);
        }
    }

    private static String read(String text, Charset charset) throws IOException {
        return read(("\uFEFF" + text).getBytes(charset));
    }

    /** In words. */
    private static String read(byte[] bytes) throws IOException {
        try {
            return TxnFile.read(bytes, "a file").toTxn().toString();
        } catch (IllegalArgumentException | IllegalStateException mistake) {
            return String.valueOf(mistake.getMessage());
        }
    }
}
