package io.balsa.tools.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The soak test's verdict, on one sample per minute. */
final class ResourceTest {
    @Test
    void aLeakOfOneDescriptorPerMinuteIsFound() {
        assertThat(Resource.DESCRIPTORS.levelsOff(
                        LongStream.range(80, 140).boxed().toList()))
                .isFalse();
    }

    @Test
    void warmUpAndSawtoothUsageAreNotReportedAsLeaks() {
        List<Long> samples = LongStream.range(0, 60)
                .mapToObj(minute -> 10 * Math.min(minute, 20) + 15 * (minute % 7))
                .toList();

        assertThat(Resource.MEMORY.levelsOff(samples)).isTrue();
    }

    @Test
    void memoryMustNeverExceedTheDocumentedMinimum() {
        assertThat(Resource.MEMORY.isWithinLimit(List.of(300L, 512L, 300L))).isTrue();
        assertThat(Resource.MEMORY.isWithinLimit(List.of(300L, 513L, 300L))).isFalse();
    }
}
