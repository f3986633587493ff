package io.balsa.watch;

import org.jspecify.annotations.Nullable;

/** One watch: what it wants, and how far it has been told. Owned by the thread of its {@link WatchLoop}. */
public final class Watch {
    enum Phase {
        /** Not started. */
        NEW,
        /** Waits for the revision that the store has. */
        STARTING,
        /** Is told the present keys. */
        LISTING,
        /** Reads the log or the stored history by itself, or would if its client took more. */
        BEHIND,
        /** Is told each change as it comes. */
        LIVE,
        CLOSED
    }

    final WatchLoop loop;
    final Selection selection;
    final Watcher watcher;
    /** Where it cannot begin with a revision, it begins with the present keys. */
    final boolean initial;

    Phase phase = Phase.NEW;

    /** It has been told everything up to here; negative: nothing. While it is live the loop knows better. */
    long revision;
    /** Where it reads on in the log; negative: behind {@link #revision}. */
    long position = -1;
    /**
     * Some of the present keys that it was told are as new as this, so only from here on it has a whole state. Negative once it was told
     * that it has.
     */
    long wholeFrom = -1;
    /** Found, and told once it is known whether more of its revision follows. */
    @Nullable
    WatchEvent held;

    /** The selector whose keys are told, and the last one of them. */
    int selector;

    byte @Nullable [] lastKey;

    /** It is in a queue. */
    boolean waits;

    boolean isIndexed;
    /** It is waiting for a page of the stored history. */
    boolean isReplaying;
    /** Where to continue in the stored history, so that a large revision is not read again from its start. */
    HistoryReplays.@Nullable PageStart replayedPage;

    /** The delivered changes show that the client has everything up to this revision; negative if there were none. */
    private long deliveredThrough = -1;
    /** The number of delivered changes of a revision that is not complete yet. */
    int deliveredInRevision;
    /** How many of the next changes to skip, because a partly delivered revision is being read again. */
    int duplicates;

    /** It is to be told how far it is as soon as it is live. */
    boolean announces = true;

    boolean knowsOfNoLeader;
    long toldMillis;
    int silenceMillis;
    long deadlineMillis = Long.MAX_VALUE;

    Watch(WatchLoop loop, Selection selection, long revision, boolean initial, Watcher watcher) {
        this.loop = loop;
        this.selection = selection;
        this.revision = revision;
        this.initial = initial;
        this.watcher = watcher;
    }

    /**
     * From here on the watcher is told.
     *
     * @param millisMax after which {@link Watcher#timeIsUp} comes; negative: never
     */
    public void start(long millisMax) {
        loop.start(this, millisMax);
    }

    /** The client takes more again. */
    public void proceed() {
        loop.proceed(this);
    }

    /**
     * Takes the next change that it wants, and tells the one before.
     *
     * @return false when the client takes no more: the watch stands
     */
    boolean offer(WatchEvent next) {
        if (duplicates > 0) {
            duplicates--;
            return true;
        }
        WatchEvent before = held;
        if (before != null && !tell(before, before.revision() == next.revision())) {
            return false;
        }
        held = next;
        return true;
    }

    /** The same where nothing follows, of its revision at least. */
    boolean settle() {
        WatchEvent last = held;
        held = null;
        return last == null || tell(last, false);
    }

    private boolean tell(WatchEvent change, boolean more) {
        if (!watcher.isReady()) {
            standAt(change.revision() - 1, change.position);
            return false;
        }
        deliveredThrough = more ? change.revision() - 1 : change.revision();
        deliveredInRevision = more ? deliveredInRevision + 1 : 0;
        toldMillis = loop.nowMillis();
        watcher.changed(change, more || wholeFrom >= 0); // Until it has a whole state there is no place to go on from.
        return phase != Phase.CLOSED;
    }

    /** It reads by itself from here on, once its client takes more. */
    void standAt(long ofRevision, long at) {
        phase = Phase.BEHIND;
        revision = ofRevision;
        position = at;
        held = null;
    }

    /** Gives up the position in the log, which was overwritten. The client has at least the changes up to {@code atLeast}. */
    void leaveLog(long atLeast) {
        standAt(Math.max(atLeast, deliveredThrough), -1);
    }

    boolean isWithinRevision() {
        return deliveredInRevision > 0;
    }

    /** Forgets what was delivered, because the watch starts again. */
    void reset() {
        wholeFrom = -1;
        deliveredThrough = -1;
        deliveredInRevision = 0;
        duplicates = 0;
        replayedPage = null;
        announces = true;
    }

    /** Reports the position during a long replay, without implying that the watch has caught up. */
    void reportProgress() {
        toldMillis = loop.nowMillis();
        watcher.upTo(revision);
    }

    void announce(long ofRevision) {
        announces = false;
        wholeFrom = -1;
        toldMillis = loop.nowMillis();
        watcher.upTo(ofRevision);
    }

    void leaderless() {
        toldMillis = loop.nowMillis();
        watcher.leaderless();
    }

    /** Everything up to this revision has been told; negative: that cannot be said of any. */
    public long revision() {
        return switch (phase) {
            case LIVE -> wholeFrom >= 0 ? -1 : loop.liveRevision();
            case BEHIND -> wholeFrom >= 0 || isWithinRevision() ? -1 : revision;
            case NEW, STARTING, LISTING, CLOSED -> -1;
        };
    }

    /** It is over: nothing more is told. Safe to call twice. */
    public void close() {
        loop.close(this);
    }
}
