package io.balsa.client.internal.lease;

import io.balsa.client.LeaseLoss;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.LoggerNames;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;

/**
 * Logs the losses of locks, leaderships and leases. An outage causes many at once, so those that follow one with the same
 * cause share a line. Thread-safe.
 */
final class LossLog {
    private static final Duration WINDOW = Duration.ofSeconds(1);
    private static final int NAMES_MAX = 10;
    private static final Pattern LEASE_ID = Pattern.compile("\\b(keepAlive|lease) '?[0-9]+'?");

    private final Scheduler timer;
    private final Executor threads;
    private final BackgroundLog log = new BackgroundLog();
    /** The losses that have followed a logged one, by cause. Guarded by this. */
    private final Map<String, List<String>> following = new HashMap<>();

    /** {@code threads} may be delayed by the application's log. */
    LossLog(Scheduler timer, Executor threads) {
        this.timer = timer;
        this.threads = threads;
    }

    void record(LeaseLoss loss) {
        String subject = loss.kind().name().toLowerCase(Locale.ROOT) + " " + OneLine.of(loss.name());
        // The last error follows the semicolon, and its details vary.
        String cause = LEASE_ID.matcher(loss.reason().split(";", 2)[0]).replaceAll("$1");
        synchronized (this) {
            List<String> others = following.get(cause);
            if (others != null) {
                others.add(subject);
                return;
            }
            timer.arm(WINDOW, () -> summarize(cause));
            following.put(cause, new ArrayList<>());
        }
        write(subject + " is lost: " + loss.reason());
    }

    private void summarize(String cause) {
        List<String> others;
        synchronized (this) {
            others = following.remove(cause);
        }
        if (others != null && !others.isEmpty()) {
            int unnamed = others.size() - NAMES_MAX;
            write(String.join(", ", others.subList(0, Math.min(others.size(), NAMES_MAX)))
                    + (unnamed > 0 ? " and " + unnamed + " more" : "")
                    + (others.size() == 1 ? " is" : " are")
                    + " also lost: " + cause);
        }
    }

    private void write(String text) {
        threads.execute(() -> log.write(Logger.getLogger(LoggerNames.LOSS), Level.WARNING, text, null));
    }
}
