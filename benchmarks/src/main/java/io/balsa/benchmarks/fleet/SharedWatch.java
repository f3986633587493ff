package io.balsa.benchmarks.fleet;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The one stream that follows an instance's registered key, and later also its lock. Confined to its event loop. */
final class SharedWatch {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final Pattern REVISION = Pattern.compile("\"revision\":(\\d+)");
    private static final Pattern FENCE = Pattern.compile("\"fence\":(\\d+)");

    /** The last revision at which the key was seen to be absent. */
    long absentAtRevision;
    /** The fencing token of the lock's holder, or 0. */
    long holder;
    /** Whether the stream has been down for long although the servers respond, so that its users must poll. */
    boolean isFailing;

    private final Router router;
    private final String keySelector;
    private final Runnable onNews;
    private BalsaWatch watch;
    private boolean hasLock;
    private boolean isLive;
    private boolean hasWorked;
    private boolean hasListedKey;
    private Runnable cancelCheck = () -> {};

    SharedWatch(Router router, String key, Runnable onNews) {
        this.router = router;
        this.keySelector = "key=" + key;
        this.onNews = onNews;
        this.watch = new BalsaWatch(router, keySelector, this::received, this::changed);
    }

    void connect() {
        cancelCheck.run();
        isLive = false;
        hasListedKey = false;
        check(System.nanoTime());
        watch.connect();
    }

    /** Replaces the stream, unless it already follows the lock. */
    void followLock(String name) {
        if (!hasLock) {
            hasLock = true;
            watch.close();
            watch = new BalsaWatch(router, "lock=" + name + "&" + keySelector, this::received, this::changed);
            connect();
        }
    }

    private void changed(boolean isOpen) {
        hasListedKey &= isOpen;
        if (isLive && !isOpen) {
            isLive = false;
            check(System.nanoTime());
        }
    }

    private void check(long sinceNanos) {
        long now = System.nanoTime();
        boolean mayBeSlow = hasWorked && !watch.hasFailedEverywhere;
        if (!mayBeSlow && !router.pacer.isBackingOff() && now - sinceNanos > router.pacer.newConnectionNanos()) {
            isFailing = true;
            onNews.run();
        } else {
            cancelCheck = router.arm(CHECK_INTERVAL, () -> check(router.pacer.isBackingOff() ? now : sinceNanos));
        }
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
                cancelCheck.run();
                isLive = true;
                hasWorked = true;
                isFailing = false;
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
