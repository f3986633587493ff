package io.balsa.server.options;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemoryLimitsTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the launcher on a large machine, 16384, 256, 4096, 32",
        "the Helm chart, 2048, 256, 4096, 32",
        "little spare memory, 576, 256, 4096, 16",
        "a small container, 512, 256, 4096, 0",
        "a heap that fills its container, 2048, 1536, 4096, 0",
        "java -Xmx128m -jar, 16384, 128, 128, 16"
    })
    void writeBufferFitsTheMemoryLimits(String where, long totalMib, long heapMib, long directMib, long bufferMib) {
        assertThat(new MemoryLimits(totalMib << 20, heapMib << 20, directMib << 20).writeBufferBytes())
                .as(where)
                .isEqualTo(bufferMib << 20);
    }

    @ParameterizedTest
    @CsvSource({"512, false", "1024, true"})
    void buffersArePooledOnlyWellAboveTheMinimumMemory(long totalMib, boolean isPooled) {
        assertThat(new MemoryLimits(totalMib << 20, 256 << 20, 4L << 30).allowsBufferPool())
                .isEqualTo(isPooled);
    }

    @ParameterizedTest
    @CsvSource({"2048, 256, 256", "640, 256, 256", "512, 256, 128", "512, 100, 100", "2048, 1536, 384", "512, 512, 128"
    })
    void clientBudgetFitsOutsideTheHeap(long totalMib, long heapMib, long budgetMib) {
        assertThat(new MemoryLimits(totalMib << 20, heapMib << 20, 4L << 30).clientBudgetBytes())
                .isEqualTo(budgetMib << 20);
    }
}
