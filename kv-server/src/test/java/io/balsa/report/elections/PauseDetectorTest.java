package io.balsa.report.elections;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class PauseDetectorTest {
    private final List<Long> periodsMillis = new ArrayList<>();
    private final List<Long> pausesMillis = new ArrayList<>();
    private long nowNanos;

    /** Runs a detector for ten seconds, with a pause during its third sleep. */
    private void run(boolean isIdle, long pauseMillis) {
        PauseDetector detector = new PauseDetector(
                new PauseHistory(), (_, pause, _) -> pausesMillis.add(TimeUnit.NANOSECONDS.toMillis(pause)));
        detector.run(() -> isIdle, () -> nowNanos, nanos -> {
            periodsMillis.add(TimeUnit.NANOSECONDS.toMillis(nanos));
            nowNanos += nanos + TimeUnit.MILLISECONDS.toNanos(periodsMillis.size() == 3 ? pauseMillis : 0);
            if (nowNanos >= TimeUnit.SECONDS.toNanos(10)) {
                detector.close();
            }
        });
    }

    @Test
    void busyServerIsSampledAtEveryTick() {
        run(false, 0);
        assertThat(periodsMillis).containsOnly(10L);
        assertThat(pausesMillis).containsOnly(0L);
    }

    @Test
    void idleServerIsSampledAtEveryTickOnlyAfterAPause() {
        run(true, 40);
        assertThat(periodsMillis).startsWith(50L, 50L, 50L, 10L, 10L).endsWith(50L);
        assertThat(pausesMillis).filteredOn(pause -> pause > 0).containsExactly(40L);
    }
}
