package io.balsa.port.watch;

import org.jspecify.annotations.Nullable;

/** The selection and delivery position of one watch. Owned by the thread of its {@link WatchLoop}. */
public final class Watch {
    enum Phase {
        NEW,
        /** Waiting for the store's current revision. */
        STARTING,
        /** Receiving the initial listing of the current keys. */
        LISTING,
        /** Catching up from the change log or the stored history, or waiting for a slow client. */
        CATCHING_UP,
        /** Receiving each change as it is published. */
        LIVE,
        CLOSED
    }

    final WatchLoop loop;
    final Selection selection;
    final Watcher watcher;
    /**
     * Whether to send the current keys first when the watch has no start revision, or that revision is no longer
     * available.
     */
    final boolean initial;

    Phase phase = Phase.NEW;

    /** The last completely delivered revision, or negative if none. Not updated in phase {@code LIVE}. */
    long revision;
    /** The change log position to resume from, or negative to resume after {@link #revision}. */
    long position = -1;
    /**
     * The revision at which the last page of the initial listing was read. Earlier pages may be older, so the client's
     * view is consistent only once it has received the changes up to this revision. Negative if there was no listing,
     * or once a progress notification has reported that the view is consistent.
     */
    long consistentFrom = -1;
    /** A change that is held back until it is known whether it is the last of its revision. */
    @Nullable
    WatchEvent held;

    /** The index of the selector being listed. {@link #lastKey} is the last key listed for it. */
    int selector;

    byte @Nullable [] lastKey;

    boolean isQueued;

    boolean isIndexed;
    /** Whether the watch is waiting for a page of the stored history. */
    boolean isReplaying;
    /** Where to continue in the stored history, so that a large revision is not read again from its start. */
    HistoryReplays.@Nullable PageStart replayedPage;

    /**
     * The revision up to which the client has received all changes, as of the last delivered change; negative before
     * the first.
     */
    private long deliveredThrough = -1;
    /** The number of delivered changes of a revision that is not complete yet. */
    int deliveredInRevision;
    /** How many of the next changes to skip, because a partly delivered revision is being read again. */
    int duplicates;

    /** Whether to send a progress notification as soon as the watch has caught up. */
    boolean progressPending = true;

    long compactedAtStart;
    boolean leaderlessReported;
    long lastEventMillis;
    int progressIntervalMillis;
    long startedMillis;
    long deadlineMillis = Long.MAX_VALUE;

    Watch(WatchLoop loop, Selection selection, long revision, boolean initial, Watcher watcher) {
        this.loop = loop;
        this.selection = selection;
        this.revision = revision;
        this.initial = initial;
        this.watcher = watcher;
    }

    /**
     * Starts delivery. {@link Watcher#timedOut} is called after {@code millisMax}, or never if that is negative. A watch
     * that has not caught up yet gets at least the timeout of a read.
     */
    public void start(long millisMax) {
        loop.start(this, millisMax);
    }

    /** Returns whether the time is up. A short limit ends only the wait for new changes, not the reads before it. */
    boolean isTimedOut(long nowMillis) {
        return nowMillis >= deadlineMillis
                && (phase == Phase.LIVE || nowMillis - startedMillis >= PendingWatches.TIMEOUT_MILLIS);
    }

    /** Resumes delivery after the watcher has become ready again. */
    public void proceed() {
        loop.proceed(this);
    }

    /**
     * Delivers the change from the previous call, and holds back {@code next}. A change is delivered one call late
     * because only the following change shows whether it is the last of its revision.
     *
     * @return false if the watch has paused for a slow client or was closed
     */
    boolean offer(WatchEvent next) {
        if (duplicates > 0) {
            duplicates--;
            return true;
        }
        WatchEvent before = held;
        if (before != null && !deliver(before, before.revision() == next.revision())) {
            return false;
        }
        held = next;
        return true;
    }

    /**
     * Delivers the buffered change, if any, and marks it as the last of its revision. A change is buffered until it is
     * known whether its revision has more. Returns false if the watch has paused for a slow client or was closed.
     */
    boolean flushHeld() {
        WatchEvent last = held;
        held = null;
        return last == null || deliver(last, false);
    }

    private boolean deliver(WatchEvent change, boolean more) {
        if (!watcher.isReady()) {
            catchUpFrom(change.revision() - 1, change.position);
            return false;
        }
        deliveredThrough = more ? change.revision() - 1 : change.revision();
        deliveredInRevision = more ? deliveredInRevision + 1 : 0;
        lastEventMillis = loop.nowMillis();
        // After an initial listing, no change is a resume point until the client's state is consistent.
        watcher.changed(change, more || consistentFrom >= 0);
        return phase != Phase.CLOSED;
    }

    /**
     * Marks the watch as lagging, so that it resumes after revision {@code ofRevision}. {@code at} is the change log
     * position at which to resume, or negative if it is unknown.
     */
    void catchUpFrom(long ofRevision, long at) {
        phase = Phase.CATCHING_UP;
        revision = ofRevision;
        position = at;
        held = null;
    }

    /**
     * Makes the watch catch up from a revision instead of from its position in the change log, which has been
     * overwritten. The client is known to have all changes up to revision {@code atLeast}.
     */
    void leaveLog(long atLeast) {
        catchUpFrom(Math.max(atLeast, deliveredThrough), -1);
    }

    boolean isWithinRevision() {
        return deliveredInRevision > 0;
    }

    /** Clears the delivery progress before the watch restarts from the current revision. */
    void reset() {
        consistentFrom = -1;
        deliveredThrough = -1;
        deliveredInRevision = 0;
        duplicates = 0;
        replayedPage = null;
        progressPending = true;
    }

    /**
     * Sends the client the last delivered revision during a long replay of history, without marking the watch as caught
     * up.
     */
    void reportProgress() {
        lastEventMillis = loop.nowMillis();
        watcher.progress(revision);
    }

    void notifyProgress(long ofRevision) {
        progressPending = false;
        consistentFrom = -1;
        lastEventMillis = loop.nowMillis();
        watcher.progress(ofRevision);
    }

    void leaderless() {
        lastEventMillis = loop.nowMillis();
        watcher.leaderless();
    }

    /** Returns the revision after which the client can resume, or a negative number if there is none now. */
    public long revision() {
        return switch (phase) {
            case LIVE -> consistentFrom >= 0 ? -1 : loop.liveRevision();
            case CATCHING_UP -> consistentFrom >= 0 || isWithinRevision() ? -1 : revision;
            case NEW, STARTING, LISTING, CLOSED -> -1;
        };
    }

    /** Returns whether the watch receives each change as it is published, instead of catching up. */
    public boolean isLive() {
        return phase == Phase.LIVE;
    }

    /** Returns the revision of the last explicit compaction before the watch started, or 0 if there was none. */
    public long compactedAtStart() {
        return compactedAtStart;
    }

    /** Returns whether a compaction has withdrawn the value that a change replaced. It covers its own revision's too. */
    public boolean hasCompactedPrevious(WatchEvent change) {
        return change.revision() <= compactedAtStart;
    }

    /** Stops delivery. Idempotent. */
    public void close() {
        loop.close(this);
    }
}
