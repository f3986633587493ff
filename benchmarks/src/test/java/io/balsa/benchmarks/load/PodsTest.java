package io.balsa.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.xerial.snappy.Snappy;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

final class PodsTest {
    private static final List<byte[]> PODS =
            Stream.generate(new Pods()::next).limit(2_000).toList();

    @Test
    void valuesAreDistinctJsonOfTwoToEightKibibytes() throws IOException {
        JsonFactory factory = new JsonFactory();
        for (byte[] pod : PODS) {
            assertThat(pod.length).isBetween(2_048, 8_192);
            try (JsonParser json = factory.createParser(ObjectReadContext.empty(), pod)) {
                json.nextToken();
                assertThat(json.skipChildren().nextToken()).isNull();
            }
        }
        assertThat(PODS.stream().map(ByteBuffer::wrap).distinct().count()).isEqualTo(PODS.size());
        assertThat(PODS.stream().mapToInt(pod -> pod.length).average().orElseThrow())
                .isBetween(0.9 * Pods.MEAN_BYTES, 1.1 * Pods.MEAN_BYTES);
    }

    @Test
    void valuesCompressAboutAsWellAsRealPods() throws IOException {
        double bytes = 0;
        double compressed = 0;
        for (byte[] pod : PODS) {
            bytes += pod.length;
            compressed += Snappy.compress(pod).length;
        }
        assertThat(bytes / compressed).isBetween(2.0, 2.8);
    }
}
