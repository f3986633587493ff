package io.balsa.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A transaction file is either sent unchanged, or rejected with its name. */
final class TxnFileFuzzTest implements FuzzTest {
    @Override
    public List<byte[]> examples() {
        String text =
                "\uFEFF{\"if\":[{\"key\":\"a\",\"modRevision\":57}],\r\n\"then\":[{\"put\":{\"key\":\"\u00fc\",\"value\":\"eA==\","
                        + "\"encoding\":\"base64\",\"lease\":5}}],\"else\":[{\"incr\":{\"key\":\"n\",\"by\":-1}},{\"get\":{\"key\":\"a\"}}]}";
        return List.of(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void check(byte[] input) throws IOException {
        try {
            String sent = TxnFile.read(input, "a file").text();
            assertThat(input).endsWith(sent.getBytes(StandardCharsets.UTF_8));
        } catch (IllegalArgumentException | IllegalStateException mistake) {
            assertThat(mistake).hasMessageStartingWith("a file");
        }
    }
}
