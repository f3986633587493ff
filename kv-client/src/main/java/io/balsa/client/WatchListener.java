package io.balsa.client;

import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Hears of changes, one call at a time, on a thread of the client that runs nothing else meanwhile: it may block, and may use the
 * client's waiting calls. Nothing more is read from the server before a call has returned.
 *
 * <p>If a call throws, it is logged and made again after a pause, since its change would be missed otherwise; what comes later waits.
 * So whoever wants to pass a change over catches his own exceptions.
 */
@FunctionalInterface
public interface WatchListener {
    /** All changes of one revision that the watch is about, or some of the present keys: see {@link Changes#revision}. */
    void changed(Changes changes);

    /**
     * Some changes will never be told: the servers no longer know them, or are those of another store. Whoever keeps a copy discards
     * it. With {@link Watched#initial} all present keys follow. Without it, what is changed from now on does: read the keys here.
     *
     * <p>Also precedes the first change if {@link BalsaClient#watch} had to return before a server started the watch.
     *
     * @param revision up to which everything had been told; 0: there is none
     */
    default void reset(long revision) {}

    /**
     * Everything up to this revision has been told. Comes when the watch has caught up, then at least every 20 seconds or so while
     * nothing changes. To go on later, in another process for instance, begin with {@code from(revision + 1)}.
     */
    default void progress(long revision) {}

    /**
     * Each server has failed to serve the watch, which goes on trying. Called once until one of them does.
     *
     * @param reason of the last one, in words
     */
    default void disconnected(String reason) {}

    /**
     * This client may not watch these keys. The watch has ended, and this is its last call. Unless it is overridden, it is logged.
     *
     * @param reason {@link UnauthenticatedException} or {@link ForbiddenException}
     */
    default void refused(NotAppliedException reason) {
        Logger.getLogger(BalsaClient.class.getName()).log(Level.WARNING, "a watch has ended: {0}", reason.getMessage());
    }
}
