package io.balsa.cli.support;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Prints a line of progress every few seconds, so a short command prints none. */
public final class Progress {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final PrintWriter err;
    private long printedAtNanos = System.nanoTime();

    public Progress(PrintWriter err) {
        this.err = err;
    }

    /** Returns a count with its unit, such as "1 key" or "2,500 keys". */
    public static String keys(long count) {
        return number(count) + (count == 1 ? " key" : " keys");
    }

    public static String number(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    public void update(String label, long done) {
        if (isDue()) {
            err.println(label + ": " + number(done));
        }
    }

    public void update(String label, long done, long total) {
        if (isDue()) {
            err.println(label + ": " + number(done) + " of " + number(total) + " (" + done * 100 / total + "%)");
        }
    }

    private boolean isDue() {
        long now = System.nanoTime();
        if (now - printedAtNanos < INTERVAL_NANOS) {
            return false;
        }
        printedAtNanos = now;
        return true;
    }
}
