package io.balsa.client.internal.watch;

import io.balsa.client.Change;
import io.balsa.client.Changes;
import io.balsa.client.WatchListener;
import io.balsa.client.internal.protocol.WatchEvent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks which revisions a watch has delivered, so that none is missed, repeated or split across reconnections. Used by
 * one thread at a time.
 *
 * <p>The changes of a revision are buffered until the last one arrives. If the connection ends first, they are dropped,
 * and the next connection sends the whole revision again.
 */
final class WatchCursor {
    private final WatchListener listener;
    private final boolean initial;
    /** The first revision not yet delivered, or -1 if there is none yet to resume from. */
    private long next;

    /** The last revision from a replaced cluster, until the reset has reported it; otherwise 0. */
    private long deliveredBeforeRestart;

    // State of the current connection.
    /** The oldest revision to accept. Older events are duplicates. */
    private long oldest;
    /** Whether the initial listing is in progress. The next progress event ends it. */
    private boolean isListing;
    /** Whether changes were missed and the listener has yet to receive the reset. */
    private boolean isResetPending;

    private List<Change> buffered = new ArrayList<>();
    private long bufferedRevision;

    /** Whether the listener's state may be incomplete, so that a new connection must begin with a reset. */
    private boolean isPartial;

    WatchCursor(WatchRequest what, WatchListener listener) {
        this.listener = listener;
        this.initial = what.isInitial();
        this.next = what.first();
    }

    /** Prepares for a new connection. Returns the first revision to request, or -1 for none. */
    long begin() {
        buffered.clear();
        oldest = next;
        isListing = initial && next < 0;
        // Reset after a partial listing, because keys that were delivered may have been deleted since.
        isResetPending = isPartial;
        return next;
    }

    /**
     * Returns whether a new connection would report only future changes, because the watch has neither a revision to
     * resume from nor an initial listing.
     */
    boolean hasNoPosition() {
        return next < 0 && !initial;
    }

    /**
     * Schedules a reset notification for the listener. Called if the watch began on a server later than the application
     * expects, so that it may have missed writes.
     */
    void startedLate() {
        isResetPending = true;
        isPartial = true;
    }

    /** Forgets the position, which means nothing in another cluster, and schedules a reset. */
    void restart() {
        deliveredBeforeRestart = Math.max(deliveredBeforeRestart, next - 1);
        next = -1;
        startedLate();
    }

    /** Processes one event. Throws {@link IOException} if the watch must reconnect. */
    void accept(WatchEvent event) throws IOException {
        switch (event.type()) {
            case CHANGE -> change(event);
            case PAGE -> {
                if (!isListing) {
                    throw new IOException("a page has arrived outside the initial listing");
                }
                event.page().forEach(entry -> buffered.add(Change.put(entry)));
            }
            case PROGRESS -> progress(event.revision());
            case COMPACTED -> {
                // Delay the listener's reset until the next event: if the connection ends first, another server may
                // still have the compacted changes.
                isResetPending = true;
                isListing = initial;
                oldest = -1;
                buffered.clear();
            }
            case NO_LEADER -> throw new IOException("the server has no leader");
            case HEARTBEAT, TOPOLOGY, OTHER -> {}
        }
    }

    private void change(WatchEvent event) throws IOException {
        Change change = event.change();
        if (change == null || (!isListing && event.revision() < oldest)) {
            return;
        }
        if (!isListing && !buffered.isEmpty() && event.revision() != bufferedRevision) {
            throw new IOException("revision " + bufferedRevision + " is incomplete");
        }
        buffered.add(change);
        bufferedRevision = event.revision();
        if (isListing) {
            return;
        }
        if (next < 0) {
            next = bufferedRevision;
        }
        if (!event.more()) {
            deliverReset();
            listener.changed(Changes.of(bufferedRevision, buffered));
            buffered.clear();
            advanceTo(bufferedRevision);
        }
    }

    private void progress(long revision) throws IOException {
        if (isListing) {
            deliverListing();
            isListing = false;
        } else if (!buffered.isEmpty() && bufferedRevision <= revision) {
            throw new IOException("revision " + bufferedRevision + " is incomplete");
        } else if (revision + 1 < oldest) {
            return;
        }
        deliverReset();
        isPartial = false;
        advanceTo(revision);
        listener.progress(revision);
    }

    private void advanceTo(long revision) {
        next = revision + 1;
        oldest = next;
    }

    /** Delivers the buffered part of the initial listing. Called after each read, so that the buffer stays small. */
    void deliverListing() {
        if (isListing && !buffered.isEmpty()) {
            deliverReset();
            isPartial = true;
            next = -1;
            listener.changed(Changes.of(0, buffered));
            buffered.clear();
        }
    }

    private void deliverReset() {
        if (isResetPending) {
            isResetPending = false;
            listener.reset(deliveredBeforeRestart > 0 ? deliveredBeforeRestart : Math.max(0, next - 1));
            deliveredBeforeRestart = 0;
        }
    }
}
