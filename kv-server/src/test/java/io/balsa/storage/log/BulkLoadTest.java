package io.balsa.storage.log;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class BulkLoadTest {
    private final AtomicLong nanos = new AtomicLong(-1);
    private final BulkLoad load = new BulkLoad(nanos::get);

    private void writeEvery(int millis, int entries, int entryBytes) {
        for (int time = 0; time < 3_000; time += millis) {
            nanos.addAndGet(MILLISECONDS.toNanos(millis));
            load.written(entries, (long) entries * entryBytes);
        }
    }

    @Test
    void heavyLoadOfLargeEntriesIsDetectedUntilItEnds() {
        writeEvery(10, 10, 16 << 10);
        assertThat(load.isActive()).isTrue();
        nanos.addAndGet(MILLISECONDS.toNanos(1_000));
        assertThat(load.isActive()).isFalse();
    }

    @Test
    void smallEntriesAndLightLoadsAreNoBulkLoad() {
        writeEvery(1, 200, 1 << 10);
        assertThat(load.isActive()).isFalse();
        writeEvery(100, 1, 256 << 10);
        assertThat(load.isActive()).isFalse();
    }
}
