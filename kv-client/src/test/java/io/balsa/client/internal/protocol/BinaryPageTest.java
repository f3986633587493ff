package io.balsa.client.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class BinaryPageTest {
    private static final byte[] PAGE = HexFormat.of()
            .parseHex("23425031" + "0000000000000009" + "0000000163" + "00000001" + "000000016b" + "00000001ff"
                    + "0000000000000001" + "0000000000000002" + "0000000000000003" + "0000000000000004");

    @Test
    void decodesTheDocumentedForm() throws IOException {
        KeyValue item = new KeyValue(Key.of("k"), ByteBuffer.wrap(new byte[] {-1}), 1, 2, 3, 4);
        assertThat(BinaryPage.decode(PAGE)).isEqualTo(new KeyPage(List.of(item), List.of(), "c", 9));
    }

    @Test
    void rejectsAPageThatIsCutOffAnywhere() {
        for (int length = 4; length < PAGE.length; length++) {
            byte[] start = Arrays.copyOf(PAGE, length);
            assertThatIOException().isThrownBy(() -> BinaryPage.decode(start));
        }
    }
}
