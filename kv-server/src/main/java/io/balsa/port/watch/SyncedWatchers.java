package io.balsa.port.watch;

import io.balsa.kv.machine.ChangeLog;
import io.balsa.kv.machine.ChangeReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the change log once for all up-to-date watches and dispatches each change to those that match. Owned by the
 * thread of a {@link WatchLoop}.
 */
final class SyncedWatchers {
    /**
     * After delivering this many changes, reading pauses at the next revision boundary, so that other tasks can run.
     */
    private static final int DELIVERIES_MAX = 1_000;

    private final ChangeLog log;
    private final ChangeReader reader;
    /** The open watches that have been up to date at some point. A watch that falls behind stays in the index. */
    private final WatchIndex index = new WatchIndex();
    /** Closed watches whose removal from the index is deferred, because a lookup may be iterating over it. */
    private final List<Watch> closedWatches = new ArrayList<>();

    /** The change log position up to which all changes have been delivered. */
    private long position;
    /** The revision up to which all changes have been delivered. No later change has been. */
    private long revision;

    private long published;
    private long end;

    /** The reader's current change, decoded once if any watch matches it. */
    private @Nullable WatchEvent found;

    private int deliveries;
    /** The watches that hold back a change until it is known whether it ends its revision; see {@link Watch#held}. */
    private final List<Watch> holding = new ArrayList<>();

    private final Consumer<Watch> deliverer = this::deliver;

    SyncedWatchers(ChangeLog log) {
        this.log = log;
        this.reader = new ChangeReader(log);
    }

    long position() {
        return position;
    }

    long revision() {
        return revision;
    }

    /**
     * Skips to the end of the change log. Used when no watch is up to date, or the unread changes have been
     * overwritten.
     */
    void skipToEnd() {
        do {
            revision = log.revision();
        } while (!reader.moveAfter(revision));
        position = reader.nextPosition();
    }

    /**
     * Starts delivering new changes to the watch. It must already have received all changes up to {@link #revision}.
     */
    void add(Watch watch) {
        watch.phase = Watch.Phase.LIVE;
        if (!watch.isIndexed) {
            watch.isIndexed = true;
            index.add(watch);
        }
    }

    void remove(Watch watch) {
        if (watch.isIndexed) {
            closedWatches.add(watch);
        }
    }

    void removeClosed() {
        closedWatches.forEach(index::remove);
        closedWatches.clear();
    }

    /** Records the current end of the change log, at which the next {@link #read} stops. */
    void captureEnd() {
        published = log.revision();
        end = reader.end();
    }

    /**
     * Delivers the changes up to the position recorded by {@link #captureEnd}. Returns true if it paused earlier to let
     * other tasks run, so that changes remain.
     */
    boolean read() {
        long pause = position + log.blockBytes();
        long reading = revision;
        boolean more = false;
        deliveries = 0;
        while (!more && reader.next(end)) {
            if (reader.revision() != reading && (reader.position() >= pause || deliveries >= DELIVERIES_MAX)) {
                reader.stepBack(); // Pause only between revisions, never within one.
                more = true;
            } else {
                reading = reader.revision();
                found = null;
                index.find(reader, deliverer);
            }
        }
        if (!reader.isLost()) {
            position = reader.nextPosition();
            revision = more ? reading : Math.max(reading, published);
            flushHeld();
        }
        holding.clear();
        return more;
    }

    /**
     * Returns whether the change log has dropped unread changes, because this thread stalled or a snapshot replaced the
     * state.
     */
    boolean isLost() {
        return reader.isLost();
    }

    private void deliver(Watch watch) {
        if (watch.phase != Watch.Phase.LIVE) {
            return;
        }
        if (watch.selection.hasInterval && !watch.selection.matches(reader)) {
            return;
        }
        WatchEvent change = found;
        if (change == null) {
            change = new WatchEvent(reader.change(), reader.position());
            found = change;
        }
        if (watch.held == change) {
            return; // Another of its selectors has already matched.
        }
        if (watch.held == null) {
            holding.add(watch);
        }
        deliveries++;
        watch.offer(change);
    }

    private void flushHeld() {
        for (Watch watch : holding) {
            if (watch.phase == Watch.Phase.LIVE && watch.flushHeld()) {
                watch.watcher.settled(revision);
            }
        }
    }
}
