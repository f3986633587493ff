package io.balsa.port.watch;

import io.balsa.kv.QueryResult;

/**
 * Receives the events of a {@link Watch} on the thread of its {@link WatchLoop}. It may close the watch at any time.
 */
public interface Watcher {
    /**
     * Returns whether this watcher can accept more events. After returning false, it must call {@link Watch#proceed}
     * once it is ready again.
     */
    boolean isReady();

    /**
     * Delivers a change, or an entry of the initial listing.
     *
     * @param more true if the client cannot resume from here, because the revision or the initial state is incomplete
     */
    void changed(WatchEvent change, boolean more);

    /** Offers a whole page of the initial listing. If this returns false, {@link #changed} gets each of its entries. */
    default boolean takePage(QueryResult.Page page) {
        return false;
    }

    /** Reports that all changes up to {@code revision} have been delivered. */
    void progress(long revision);

    /**
     * Reports that some changes are no longer available. A new initial listing follows if the watch requested one.
     * Otherwise {@link #progress} follows, and the client must read the state up to that revision itself.
     *
     * @param oldest the first revision that a watch can start from
     */
    void compacted(long oldest);

    /**
     * Reports that the server has had no leader for an election timeout, or gets no response from it. Repeated
     * periodically; {@link #progress} follows on recovery.
     */
    void leaderless();

    /** Reports that permission is denied. The watch is closed, and has delivered no change made after a revocation. */
    void denied();

    /** Returns whether changes from the stored history should include the previous value. */
    default boolean wantsPrevious() {
        return false;
    }

    /** Reports that a batch of changes has ended with {@code revision}, so that buffered events should be sent now. */
    default void settled(long revision) {}

    /** Reports that the watch's time limit has expired. Repeated until the watch is closed. */
    default void timedOut() {}

    /** Is called every {@link WatchLoop#TICK_MILLIS}, or later on a busy server. */
    default void tick(long nowMillis) {}

    /** Returns whether to report progress now, although it is not due. */
    default boolean wantsProgress() {
        return false;
    }
}
