package io.balsa.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.BatchFormat;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class BatchFormatChoiceTest {
    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 5);
    private final BatchFormatChoice choice = new BatchFormatChoice(BatchEntry.Queue.WRITES, nanos::get);

    @Test
    void olderServerGetsJsonUntilTheFallbackExpires() {
        assertThat(choice.next()).isEqualTo(BatchFormat.BINARY);
        assertThat(choice.fallBack(BatchFormat.BINARY, 400)).isTrue();
        nanos.addAndGet(BatchFormatChoice.FALLBACK_TIME.toNanos() - 1);
        assertThat(choice.next()).isEqualTo(BatchFormat.JSON);
        nanos.incrementAndGet();
        assertThat(choice.next()).isEqualTo(BatchFormat.BINARY);
    }

    @Test
    void otherErrorsKeepTheBinaryFormat() {
        for (int status : new int[] {307, 401, 408, 413, 429, 500, 503}) {
            assertThat(choice.fallBack(BatchFormat.BINARY, status)).isFalse();
        }
        assertThat(choice.next()).isEqualTo(BatchFormat.BINARY);
    }
}
