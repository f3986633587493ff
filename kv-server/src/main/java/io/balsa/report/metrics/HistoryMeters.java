package io.balsa.report.metrics;

import io.balsa.kv.HistoryStatus;
import java.util.function.Supplier;

/** The size and extent of the stored history. */
final class HistoryMeters {
    private HistoryMeters() {}

    static void register(Meters meters, Supplier<HistoryStatus> status) {
        meters.gauge(
                "balsa.history.enabled", "1 if history is on, otherwise 0", null, status, s -> s.enabled() ? 1 : 0);
        meters.gauge(
                "balsa.history.size",
                "Size of the stored history, which does not count toward the storage quota",
                "bytes",
                status,
                HistoryStatus::bytes);
        meters.gauge(
                "balsa.history.limit",
                "History size above which the oldest changes are dropped",
                "bytes",
                status,
                HistoryStatus::bytesMax);
        meters.gauge(
                "balsa.history.oldest.revision",
                "Oldest revision that can be read, or 0 if history is off",
                null,
                status,
                HistoryStatus::oldestRevision);
        meters.gauge(
                "balsa.history.oldest.age",
                "Age of the oldest change in the history, or 0 if there is none",
                "seconds",
                status,
                s -> s.oldestAgeMillis() / 1_000.0);
    }
}
