package io.balsa.base.logging;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * A rate-limited log: it writes at most {@value #LINES_PER_WINDOW} lines per topic in {@value #WINDOW_SECONDS} seconds,
 * and reports how many it suppressed. An unreachable peer causes an error every second, and an unknown client may cause
 * thousands. Thread-safe.
 */
public final class QuietLog {
    static final int LINES_PER_WINDOW = 5;
    static final int WINDOW_SECONDS = 30;

    private static final int TOPICS_MAX = 256;

    private final Logger log;
    private final Map<String, Window> windows = new LinkedHashMap<>();

    public QuietLog(Logger log) {
        this.log = log;
    }

    /**
     * Logs a line at level INFO, unless its topic has reached the limit.
     *
     * @param topic the key under which similar lines are counted, such as an unreachable peer
     */
    public void info(String topic, String line) {
        long suppressed = admit(topic, System.nanoTime());
        if (suppressed >= 0) {
            log.info("{}{}", line, suffix(suppressed));
        }
    }

    /** Like {@link #info}, but at level WARN. */
    public void warn(String topic, String line) {
        long suppressed = admit(topic, System.nanoTime());
        if (suppressed >= 0) {
            log.warn("{}{}", line, suffix(suppressed));
        }
    }

    /** Returns how many lines of this topic were suppressed before this one, or -1 if this one is suppressed too. */
    synchronized long admit(String topic, long nowNanos) {
        if (windows.size() >= TOPICS_MAX && !windows.containsKey(topic)) {
            windows.remove(windows.keySet().iterator().next());
        }
        Window window = windows.computeIfAbsent(topic, newTopic -> new Window(nowNanos));
        if (nowNanos - window.startNanos >= TimeUnit.SECONDS.toNanos(WINDOW_SECONDS)) {
            window.startNanos = nowNanos;
            window.lines = 0;
        }
        if (window.lines >= LINES_PER_WINDOW) {
            window.suppressed++;
            return -1;
        }
        window.lines++;
        long suppressed = window.suppressed;
        window.suppressed = 0;
        return suppressed;
    }

    private static String suffix(long suppressed) {
        return suppressed == 0 ? "" : " (" + suppressed + " similar messages suppressed)";
    }

    private static final class Window {
        private long startNanos;
        private int lines;
        private long suppressed;

        Window(long startNanos) {
            this.startNanos = startNanos;
        }
    }
}
