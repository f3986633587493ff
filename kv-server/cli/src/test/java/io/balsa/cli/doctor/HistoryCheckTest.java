package io.balsa.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.base.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A short history is reported only if the size limit is the cause. */
final class HistoryCheckTest {
    private static boolean warns(long bytes, long ageSeconds, long maxAgeSeconds) {
        String status = "{\"enabled\":true,\"maxBytes\":1000,\"bytes\":%d,\"oldestAgeMillis\":%d,\"maxAgeMillis\":%d}"
                .formatted(bytes, ageSeconds * 1_000, maxAgeSeconds * 1_000);
        Diagnosis diagnosis = new Diagnosis();
        HistoryCheck.run(JsonObject.parse(status.getBytes(StandardCharsets.UTF_8)), diagnosis);
        return !diagnosis.findings().isEmpty();
    }

    @Test
    void warnsOnlyWhenTheSizeLimitCutsMvccHistoryToLessThanFiveMinutes() {
        assertThat(warns(990, 299, 86_400)).isTrue();
        assertThat(warns(990, 300, 86_400)).as("long enough").isFalse();
        assertThat(warns(100, 10, 86_400)).as("just turned on").isFalse();
        assertThat(warns(990, 60, 60)).as("limited by age").isFalse();
    }

    @Test
    void neverAdvisesALimitAboveTheMaximum() {
        assertThat(advice(3_000)).contains("--max-mb 4096'");
        assertThat(advice(4_096)).doesNotContain("--max-mb");
    }

    private static String advice(long limitMebibytes) {
        String bytes = Long.toString(limitMebibytes << 20);
        Diagnosis diagnosis = new Diagnosis();
        HistoryCheck.run(
                new JsonObject(Map.of(
                        "enabled",
                        "true",
                        "maxBytes",
                        bytes,
                        "bytes",
                        bytes,
                        "oldestAgeMillis",
                        "1",
                        "maxAgeMillis",
                        "60000")),
                diagnosis);
        return diagnosis.findings().get(0).mend();
    }
}
