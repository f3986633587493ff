package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.base.logging.ServerLog;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseEnd;
import io.balsa.kv.ReleaseReason;
import io.balsa.report.audit.AuditEntry;
import io.balsa.report.metrics.Metrics;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class HolderTelemetryTest {
    private final Logger logger = (Logger) ServerLog.LOG;
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final List<AuditEntry> audit = new ArrayList<>();
    private final Metrics metrics = new Metrics();
    private boolean isRecent = true;
    private final HolderTelemetry telemetry = new HolderTelemetry(() -> isRecent, () -> isRecent, metrics, audit::add);

    @BeforeEach
    void capture() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void close() {
        logger.detachAppender(log);
        metrics.close();
    }

    private void end(String lock, LeaseEnd.Reason reason) {
        telemetry.ended(new LeaseEnd(
                7, "app", Key.of(lock), StandardCharsets.UTF_8.encode("host\nERROR"), reason, "ann", null, null));
    }

    @Test
    void expiriesAreCountedAndLoggedAtALimitedRate() {
        for (int i = 0; i < 100; i++) {
            end("a\n", LeaseEnd.Reason.EXPIRED);
        }
        end("b", LeaseEnd.Reason.EXPIRED);
        isRecent = false;
        end("c", LeaseEnd.Reason.EXPIRED);

        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .hasSize(7)
                .noneMatch(line -> line.contains("\n"))
                .anyMatch(line -> line.matches("lock 'b' expired because .* token 7, user 'app', value 'host.ERROR'"))
                .anyMatch(line -> line.startsWith("lock 'c' expired at an unknown earlier time"));
        assertThat(metrics.scrape(null).text()).contains("balsa_locks_expired_total 101.0");
    }

    @Test
    void onlyAbnormalReleasesAreCountedAndLogged() {
        for (ReleaseReason.Cause cause : ReleaseReason.Cause.values()) {
            telemetry.ended(new LeaseEnd(
                    7,
                    null,
                    Key.of("job"),
                    ByteBuffer.allocate(0),
                    LeaseEnd.Reason.RELEASED,
                    null,
                    null,
                    new ReleaseReason(cause, "why")));
        }
        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .hasSize(4)
                .anyMatch(line -> line.contains("its holder reported check_failed ('why')"));
        assertThat(metrics.scrape(null).text())
                .contains("balsa_locks_failed_total{cause=\"time_limit\"} 1.0")
                .doesNotContain("resigned");
    }

    @Test
    void onlyRevocationsAreAuditedAndReplayedOnesAreMarked() {
        for (LeaseEnd.Reason reason : LeaseEnd.Reason.values()) {
            end("job", reason);
        }
        isRecent = false;
        end("job", LeaseEnd.Reason.REVOKED);

        assertThat(audit).extracting(AuditEntry::from).containsExactly("log", "replay");
    }
}
