package io.balsa.base.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // The count is global.
final class NativeMemoryTest {
    /** Far more than the buffers of other tests, which the garbage collector may free at any time. */
    private static final int LARGE = 256 << 20;

    @Test
    void bufferIsZeroedAndFreedWhateverItsPosition() {
        ByteBuffer buffer = NativeMemory.allocate(LARGE);
        assertThat(buffer.getLong(LARGE - Long.BYTES)).isZero();
        assertThat(NativeMemory.usedBytes()).isGreaterThanOrEqualTo(LARGE);
        NativeMemory.free(buffer.position(100).limit(100));
        assertThat(NativeMemory.usedBytes()).isLessThan(LARGE);
    }

    @Test
    void secondFreeLeavesALaterBufferAtThatAddressAlone() {
        ByteBuffer first = NativeMemory.allocate(LARGE);
        NativeMemory.free(first);
        ByteBuffer second = NativeMemory.allocate(LARGE);
        NativeMemory.free(first);
        assertThat(NativeMemory.usedBytes()).isGreaterThanOrEqualTo(LARGE);
        NativeMemory.free(second);
    }

    @Test
    void garbageCollectorFreesABufferOnlyAfterItsSlices() {
        ByteBuffer[] slice = {NativeMemory.allocate(LARGE).slice(8, 8)};
        await().during(Duration.ofMillis(300)).until(() -> usedAfterCollection() >= LARGE);
        assertThat(slice[0].getLong()).isZero();
        slice[0] = ByteBuffer.allocate(0);
        await().until(() -> usedAfterCollection() < LARGE);
    }

    private static long usedAfterCollection() {
        System.gc();
        return NativeMemory.usedBytes();
    }
}
