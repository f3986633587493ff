package io.balsa.benchmarks.fleet;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The one stream that follows an instance's registered key, and its lock. Confined to its event loop. */
final class SharedWatch {

    private static final Pattern REVISION = Pattern.compile("\"revision\":(\\d+)");
    private static final Pattern FENCE = Pattern.compile("\"fence\":(\\d+)");

    /** The last revision at which the key was seen to be absent. */
    long absentAtRevision;
    /** The fencing token of the lock's holder, or 0. */
    long holder;

    private final Runnable onNews;
    private final BalsaWatch watch;
    private boolean hasStarted;
    private boolean isLive;

    private boolean hasListedKey;

    SharedWatch(Router router, String key, String lock, Runnable onNews) {
        this.onNews = onNews;
        this.watch = new BalsaWatch(router, "lock=" + lock + "&key=" + key, this::received, this::changed);
    }

    /** Opens the stream, unless that has been done. */
    void start() {
        if (!hasStarted) {
            hasStarted = true;
            watch.connect();
        }
    }

    private void changed(boolean isOpen) {
        hasListedKey &= isOpen;
        isLive &= isOpen;
    }

    private void received(String lines) {
        boolean hasNews = false;
        for (String line : lines.lines().toList()) {
            if (line.contains("\"type\":\"put\"")) {
                hasListedKey = true;
            } else if (line.contains("\"type\":\"delete\"")) {
                absentAtRevision = number(REVISION, line);
                hasNews = true;
            } else if (line.contains("\"type\":\"lock\"")) {
                holder = number(FENCE, line);
                hasNews = true;
            } else if (!isLive && line.contains("\"type\":\"progress\"")) {
                absentAtRevision = hasListedKey ? absentAtRevision : number(REVISION, line);
                isLive = true;
                hasNews = true;
            }
        }
        if (hasNews) {
            onNews.run();
        }
    }

    private static long number(Pattern field, String line) {
        Matcher found = field.matcher(line);
        return found.find() ? Long.parseLong(found.group(1)) : 0;
    }
}
