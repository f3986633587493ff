package io.balsa.cli.supervisor;

import io.balsa.base.logging.LogQueue;
import io.balsa.cli.support.ExitCodes;
import io.balsa.client.BalsaClient;
import io.balsa.client.LeaseLoss;
import java.io.PrintWriter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Prints the messages of a supervising command, and its client's warnings. The supervised program shares
 * standard error and may fill it, so no caller waits for long. Thread-safe.
 */
public final class Messages implements AutoCloseable {
    private static final Logger CLIENT_LOG = Logger.getLogger(BalsaClient.class.getName());
    private static final Logger LOSS_LOG = Logger.getLogger(LeaseLoss.class.getName());
    /** Normally keeps a message in order with the program's output, and within the time that it may use the terminal. */
    private static final long WAIT_MILLIS = 100;

    private final PrintWriter err;
    private final LogQueue queue;

    public Messages(PrintWriter err) {
        this.err = err;
        this.queue =
                new LogQueue(count -> err.println("balsa: dropped " + count + " messages that were not read in time"));
        silenceLosses();
        CLIENT_LOG.setFilter(entry -> {
            queue.add(line(textOf(entry)), false);
            return false;
        });
    }

    /** Stops the client from logging lost leases, for a command that reports them itself. */
    public static void silenceLosses() {
        LOSS_LOG.setLevel(Level.OFF);
    }

    public static String textOf(LogRecord entry) {
        return entry.getMessage() + (entry.getThrown() == null ? "" : ": " + entry.getThrown());
    }

    /** Ensures that printing needs nothing more from the jar. */
    void loadClasses() {
        var _ = line("");
        queue.add(() -> {}, false);
        queue.release();
    }

    public void print(@Nullable String message) {
        queue.addAndWait(line(message), WAIT_MILLIS);
    }

    private Runnable line(@Nullable String message) {
        String text = "balsa: " + ExitCodes.oneLine(message);
        return () -> err.println(text);
    }

    /** Writes the remaining messages, if standard error is being read. */
    @Override
    public void close() {
        CLIENT_LOG.setFilter(null);
        queue.release();
    }
}
