package io.balsa.client;

import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.support.LoggerNames;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Receives the events of a watch, one call at a time. The methods run on a separate thread, so they may block and use
 * the client's blocking methods. The watch reads no further events until a call returns.
 *
 * <p>If a method throws an exception, the client logs it and repeats the call after a delay, so that no change is
 * missed. Later events wait. To skip a change, catch the exception in the listener.
 */
@FunctionalInterface
public interface WatchListener {
    /**
     * Called with all changes that one revision made to the watched keys, with a part of the initial listing, or with
     * the {@linkplain #reset net changes} after a gap.
     *
     * @param changes the changes; see {@link Changes#revision}
     */
    void changed(Changes changes);

    /**
     * Called when changes may have been missed, because the history was compacted or the cluster was replaced. Discard
     * any cached state. With {@link Watched#initial}, all existing keys are delivered next. Otherwise only new changes
     * follow, so read the keys again in this method. It is also called before the first change if
     * {@link BalsaClient#watch} returned before a server had started the watch.
     *
     * <p><b>Only a listener that overrides this method gets the call.</b> For any other, the watch loads its keys when it
     * starts, and remembers their names. After a gap, it passes the net changes to {@link #changed}: a put for each key
     * that is new or different, and a delete for each that is gone. It {@linkplain #refused stops} with the code
     * {@code changes_missed} instead:
     *
     * <ul>
     *   <li>if the watch has more than about 100,000 keys;
     *   <li>if the keys and values that it loaded without {@link Watched#initial} exceeded 32 MiB, or took more than half
     *       of the client's deadline;
     *   <li>if it has {@link Watched#withPrevious}, or has not yet caught up from {@link Watched#from}.
     * </ul>
     *
     * <p>The default implementation logs a warning, for a listener that delegates to it.
     *
     * @param revision the last revision that was completely delivered, or 0 if none was
     */
    default void reset(long revision) {
        Logger.getLogger(LoggerNames.CLIENT)
                .warning("a watch may have missed changes "
                        + (revision == 0 ? "while it was starting" : "after revision " + revision)
                        + "; override the listener's reset method to discard its state,"
                        + " and reload the keys there or with Watched.initial()");
    }

    /**
     * Called when the watch has caught up, and then at least every 20 seconds while nothing changes. To resume later,
     * for example in another process, start a watch with {@code from(revision + 1)}.
     *
     * @param revision the revision up to which all changes have been delivered
     */
    default void progress(long revision) {}

    /**
     * Called once per outage, when no server can serve the watch. The watch keeps reconnecting.
     *
     * @param reason a description of the last error
     */
    default void disconnected(String reason) {}

    /**
     * Called when the watch stops because access is denied, because it is invalid or past a limit, because it needs
     * previous values and history is off, or because it has {@linkplain #reset missed changes}. No further calls
     * follow. The default implementation logs a warning, and
     * passes missed changes to the thread's {@link Thread.UncaughtExceptionHandler} too.
     *
     * @param reason an {@link UnauthenticatedException} or {@link ForbiddenException}, or an exception with a code such
     *     as {@code bad_request}, {@code history_off} or {@code changes_missed}
     * @see Watch#failed
     */
    default void refused(NotAppliedException reason) {
        boolean isGap = reason.code().equals(Problem.CHANGES_MISSED);
        Logger.getLogger(LoggerNames.CLIENT)
                .log(
                        Level.WARNING,
                        isGap ? "a watch stopped: {0}" : "a watch stopped because the servers rejected it: {0}",
                        reason.getMessage());
        if (isGap) {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), reason);
        }
    }
}
