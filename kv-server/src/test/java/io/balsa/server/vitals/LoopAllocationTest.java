package io.balsa.server.vitals;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class LoopAllocationTest {
    private static final int BYTES = 8 << 20;

    @Test
    void countsTheEventLoopsAndNoOtherThread() throws Exception {
        ExecutorService loop = Executors.newSingleThreadExecutor();
        try {
            LoopAllocation allocation = new LoopAllocation(List.of(loop));
            byte[] onTheLoop = loop.submit(() -> new byte[BYTES]).get();
            byte[] elsewhere = onTheLoop.clone();

            assertThat(allocation.bytes()).isGreaterThanOrEqualTo(BYTES).isLessThan((long) BYTES + elsewhere.length);
        } finally {
            loop.shutdownNow();
        }
    }
}
