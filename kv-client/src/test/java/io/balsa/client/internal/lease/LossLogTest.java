package io.balsa.client.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Await;
import io.balsa.client.LeaseLoss;
import io.balsa.client.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

final class LossLogTest {
    private static final Logger LOG = Logger.getLogger(LeaseLoss.class.getName());

    @Test
    void lossesWithOneCauseShareALine() {
        ManualClock clock = new ManualClock();
        LossLog losses = new LossLog(clock, Runnable::run);
        List<String> lines = new CopyOnWriteArrayList<>();
        LOG.setFilter(entry -> entry.getMessage().contains("job/") && !lines.add(entry.getMessage()));
        try {
            for (int i = 0; i < 1_000; i++) {
                losses.record(new LeaseLoss(LeaseLoss.Kind.LEADERSHIP, "job/" + i, "not renewed; last error: " + i));
            }
            losses.record(new LeaseLoss(LeaseLoss.Kind.LOCK, "job/x", "revoked"));
            clock.advance(Duration.ofSeconds(1));
            losses.record(new LeaseLoss(LeaseLoss.Kind.LOCK, "job/y", "not renewed"));
            Await.until(() -> lines.size() == 4);
        } finally {
            LOG.setFilter(null);
        }
        assertThat(lines.get(0)).isEqualTo("leadership job/0 is lost: not renewed; last error: 0");
        assertThat(lines.get(1)).isEqualTo("lock job/x is lost: revoked");
        assertThat(lines.get(2))
                .startsWith("leadership job/1, leadership job/2, ")
                .endsWith("leadership job/10 and 989 more are also lost: not renewed");
        assertThat(lines.get(3)).isEqualTo("lock job/y is lost: not renewed");
    }
}
