package io.balsa.cli.doctor;

import io.balsa.base.json.JsonObject;
import java.time.Duration;

/** Warns if the size limit keeps the history of revisions too short to be useful. */
final class HistoryCheck {
    private static final long AGE_MILLIS_MIN = Duration.ofMinutes(5).toMillis();

    /**
     * History counts as full once it reaches this fraction of its size limit. Old history is discarded in whole blocks,
     * so even a full history can be well below the limit.
     */
    private static final double FULL = 0.75;

    private static final long LIMIT_MIB_MAX = 4_096;

    private HistoryCheck() {}

    /** Checks the response of {@code /v1/history}, which is empty if the servers do not support history. */
    static void run(JsonObject status, Diagnosis diagnosis) {
        if (!status.isTrue("enabled")) {
            return;
        }
        long maxBytes = status.number("maxBytes", 0);
        long ageMillis = status.number("oldestAgeMillis", Long.MAX_VALUE);
        diagnosis.fact("history", "revisions " + status.text("oldest") + " to " + status.text("revision"));
        if (status.number("bytes", 0) >= FULL * maxBytes
                && ageMillis < Math.min(AGE_MILLIS_MIN, status.number("maxAgeMillis", 0))) {
            diagnosis.finding(
                    "short-history",
                    "the cluster",
                    "the history covers only about " + ageMillis / 1_000 + " s, because of its size limit of "
                            + (maxBytes >> 20) + " MiB; rollbacks and resumed watches cannot reach further back",
                    advice(maxBytes >> 20));
        }
    }

    private static String advice(long limitMebibytes) {
        return limitMebibytes < LIMIT_MIB_MAX
                ? "Raise the limit, for example with 'balsa history on --max-mb "
                        + Math.min(2 * limitMebibytes, LIMIT_MIB_MAX) + "'."
                : "The limit cannot be raised further. Write less often, or write smaller values.";
    }
}
