package io.balsa.watch;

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
    /** How often something is told before others have their turn on the thread. */
    private static final int TOLD_MAX = 1_000;

    private final ChangeLog log;
    private final ChangeReader reader;
    /** All watches that have been live, until they are closed. */
    private final WatchIndex index = new WatchIndex();
    /** Closed, and still in the index, which may just be read. */
    private final List<Watch> leaving = new ArrayList<>();

    /** Everything in front of it was told. */
    private long position;
    /** Everything up to it was told, and nothing behind it. */
    private long revision;

    private long published;
    private long end;

    /** What the reader is at, if a watch wants it. */
    private @Nullable WatchEvent found;

    private int tellings;
    /** Those that hold a change. */
    private final List<Watch> holding = new ArrayList<>();

    private final Consumer<Watch> telling = this::tell;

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

    /** Goes on behind what is published: no watch is live, or the log has forgotten what was to come. */
    void skipToEnd() {
        do {
            revision = log.revision();
        } while (!reader.moveBehind(revision));
        position = reader.following();
    }

    /** From here on it is told what it wants; it must have been told everything up to {@link #revision}. */
    void add(Watch watch) {
        watch.phase = Watch.Phase.LIVE;
        if (!watch.isIndexed) {
            watch.isIndexed = true;
            index.add(watch);
        }
    }

    void remove(Watch watch) {
        if (watch.isIndexed) {
            leaving.add(watch);
        }
    }

    void forgetClosed() {
        leaving.forEach(index::remove);
        leaving.clear();
    }

    /** Looks how much is published: {@link #read} goes as far as that. */
    void look() {
        published = log.revision();
        end = reader.end();
    }

    /**
     * Tells what was published between the last two times that it {@link #look}ed, or a part of it.
     *
     * @return whether there is more already
     */
    boolean read() {
        long pause = position + log.blockBytes();
        long reading = revision;
        boolean more = false;
        tellings = 0;
        while (!more && reader.next(end)) {
            if (reader.revision() != reading && (reader.position() >= pause || tellings >= TOLD_MAX)) {
                reader.back(); // Only between two revisions: a part of one is nowhere to stop at.
                more = true;
            } else {
                reading = reader.revision();
                found = null;
                index.find(reader, telling);
            }
        }
        if (!reader.isLost()) {
            position = reader.following();
            revision = more ? reading : Math.max(reading, published);
            settle();
        }
        holding.clear();
        return more;
    }

    /** The log went past the reader, as this thread has stood still for long, or the state is another one. */
    boolean isLost() {
        return reader.isLost();
    }

    private void tell(Watch watch) {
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
            return; // Another of its selectors has found it, too.
        }
        if (watch.held == null) {
            holding.add(watch);
        }
        tellings++;
        watch.offer(change);
    }

    private void settle() {
        for (Watch watch : holding) {
            if (watch.phase == Watch.Phase.LIVE && watch.settle()) {
                watch.watcher.settled(revision);
            }
        }
    }
}
