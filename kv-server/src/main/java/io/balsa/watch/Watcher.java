package io.balsa.watch;

/** Whoever watches: is told what its {@link Watch} finds, on the thread of its {@link WatchLoop}. It may close the watch at any time. */
public interface Watcher {
    /** Whether it takes more now. Once it does again after it did not, it calls {@link Watch#proceed}. */
    boolean isReady();

    /**
     * A key was changed; or it is there, while the present keys are told.
     *
     * @param more this is no place to go on from later: more of the same revision follows, or more of the present keys
     */
    void changed(WatchEvent change, boolean more);

    /** It has been told everything up to {@code revision}. */
    void upTo(long revision);

    /**
     * Some changes will never be told. The present keys follow if the watch is one that begins with them; else {@link #upTo} does, and
     * what was changed up to there is to be read by other means, from now on.
     *
     * @param oldest the first revision that a watch can begin with
     */
    void lost(long oldest);

    /**
     * The server has had no leader for an election timeout, or gets no answer from it. Said again now and then; {@link #upTo} follows
     * once it does.
     */
    void leaderless();

    /** The right to know is gone. The watch is closed, and was told nothing that was changed since. */
    void denied();

    /** Returns whether changes from the stored history should include the previous value. */
    default boolean wantsPrevious() {
        return false;
    }

    /** A pause: everything up to {@code revision} was told, and what follows may take a while. */
    default void settled(long revision) {}

    /** It has lasted as long as it was meant to. Said again until it is closed. */
    default void timeIsUp() {}
}
