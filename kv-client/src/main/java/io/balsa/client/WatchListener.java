package io.balsa.client;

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
     * Called with all changes that one revision made to the watched keys, or with a part of the initial listing.
     *
     * @param changes the changes; see {@link Changes#revision}
     */
    void changed(Changes changes);

    /**
     * Called when changes may have been missed, because the history was compacted or the cluster was replaced. Discard
     * any cached state. With {@link Watched#initial}, all existing keys are delivered next. Otherwise only new changes
     * follow, so read the keys again in this method. The default implementation logs a warning.
     *
     * <p>This method is also called before the first change if {@link BalsaClient#watch} returned before a server had
     * started the watch.
     *
     * @param revision the last revision that was completely delivered, or 0 if none was
     */
    default void reset(long revision) {
        Logger.getLogger(BalsaClient.class.getName())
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
     * Called when the watch stops because access is denied, or because it needs previous values and history is off. No
     * further calls follow. The default implementation logs a warning.
     *
     * @param reason an {@link UnauthenticatedException} or {@link ForbiddenException}, or an exception with the code
     *     {@code history_off}
     */
    default void refused(NotAppliedException reason) {
        Logger.getLogger(BalsaClient.class.getName())
                .log(Level.WARNING, "a watch stopped because the servers rejected it: {0}", reason.getMessage());
    }
}
