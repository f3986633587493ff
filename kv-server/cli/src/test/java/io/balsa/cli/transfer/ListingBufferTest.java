package io.balsa.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ListingBufferTest {
    @Test
    void entriesComeBackUnchangedAndInOrderFromMemoryAndFromTheFile() throws IOException {
        List<KeyValue> entries = IntStream.range(0, 50)
                .mapToObj(i -> new KeyValue(
                        Key.of(new byte[] {(byte) -i}),
                        ByteBuffer.allocate(i * 37 % 100),
                        i,
                        100 + i,
                        200 + i,
                        300 + i))
                .toList();
        try (ListingBuffer buffer = new ListingBuffer(2_000)) {
            for (int attempt = 0; attempt < 2; attempt++) {
                buffer.clear();
                buffer.addAll(entries);

                assertThat(buffer.size()).isEqualTo(entries.size());
                assertThat(buffer.stream().toList()).isEqualTo(entries);
            }
        }
    }
}
