package io.balsa.port.http.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RenewalBatcherTest {
    private final List<Runnable> timers = new ArrayList<>();
    private final List<Integer> gone = new ArrayList<>();
    private final RenewalBatcher renewals = new RenewalBatcher((millis, task) -> {
        assertThat(millis).isBetween(1L, 50L);
        timers.add(task);
    });

    @Test
    void renewalsAreFlushedTogetherInOrder() {
        renewals.add(() -> gone.add(1));
        renewals.add(() -> gone.add(2));
        assertThat(gone).isEmpty();
        assertThat(timers).hasSize(1);
        timers.remove(0).run();
        assertThat(gone).containsExactly(1, 2);
    }

    @Test
    void renewalAddedDuringAFlushWaitsForTheNextFlush() {
        renewals.add(() -> renewals.add(() -> gone.add(2)));
        timers.remove(0).run();
        assertThat(gone).isEmpty();
        timers.remove(0).run();
        assertThat(gone).containsExactly(2);
        assertThat(timers).isEmpty();
    }
}
