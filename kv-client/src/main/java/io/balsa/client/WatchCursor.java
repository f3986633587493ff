package io.balsa.client;

import io.balsa.client.internal.protocol.WatchEvent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks which revisions a watch has delivered, across reconnections. It is here that nothing is missed, repeated or torn. Used by one
 * thread at a time.
 *
 * <p>A revision is held until its last change has come. What a connection has begun and not ended is forgotten with it, and told by the
 * next one from its beginning.
 */
final class WatchCursor {
    private final WatchListener listener;
    private final boolean initial;
    /** The first revision that was not told; -1: none in particular, so a new connection begins with the present keys or now. */
    private long next;

    // Of the connection.
    /** What is older has been told: a server that says it again repeats itself. */
    private long oldest;
    /** The present keys are being told, until the next progress. */
    private boolean isListing;
    /** Changes were lost, and the listener does not know yet. */
    private boolean isLost;

    private List<Change> held = new ArrayList<>();
    private long heldRevision;

    /** The listener knows some of the present keys, perhaps not all. */
    private boolean isPartial;

    WatchCursor(Watched what, WatchListener listener) {
        this.listener = listener;
        this.initial = what.isInitial();
        this.next = what.first();
    }

    /** A new connection begins. Returns the first revision that it is to tell; -1: none in particular. */
    long begin() {
        held.clear();
        oldest = next;
        isListing = initial && next < 0;
        // Some of them may have been deleted since.
        isLost = isPartial;
        return next;
    }

    /** Returns whether a new connection would begin at the present, without listing the keys. */
    boolean hasNoPosition() {
        return next < 0 && !initial;
    }

    /** Writes may have been missed before the first event, so the listener gets a reset, on this connection or a later one. */
    void startedLate() {
        isLost = true;
        isPartial = true;
    }

    /** IOException when the connection is of no more use. */
    void take(WatchEvent event) throws IOException {
        switch (event.type()) {
            case CHANGE -> change(event);
            case PROGRESS -> progress(event.revision());
            case COMPACTED -> {
                // Told together with what follows: if this connection ends before that, another server may know the
                // changes.
                isLost = true;
                isListing = initial;
                oldest = -1;
                held.clear();
            }
            case NO_LEADER -> throw new IOException("the server has no leader");
            case OTHER -> {}
        }
    }

    private void change(WatchEvent event) throws IOException {
        Change change = event.change();
        if (change == null || (!isListing && event.revision() < oldest)) {
            return;
        }
        if (!isListing && !held.isEmpty() && event.revision() != heldRevision) {
            throw new IOException("revision " + heldRevision + " is incomplete");
        }
        held.add(change);
        heldRevision = event.revision();
        if (isListing) {
            return;
        }
        if (next < 0) {
            next = heldRevision;
        }
        if (!event.more()) {
            tellLoss();
            listener.changed(Changes.of(heldRevision, held));
            held.clear();
            isAt(heldRevision);
        }
    }

    private void progress(long revision) throws IOException {
        if (isListing) {
            tellPresent();
            isListing = false;
        } else if (!held.isEmpty() && heldRevision <= revision) {
            throw new IOException("revision " + heldRevision + " is incomplete");
        } else if (revision + 1 < oldest) {
            return;
        }
        tellLoss();
        isPartial = false;
        isAt(revision);
        listener.progress(revision);
    }

    private void isAt(long revision) {
        next = revision + 1;
        oldest = next;
    }

    /** Tells the listener of those present keys that have come. Called now and then, so that they do not pile up. */
    void tellPresent() {
        if (isListing && !held.isEmpty()) {
            tellLoss();
            isPartial = true;
            next = -1;
            listener.changed(Changes.of(0, held));
            held.clear();
        }
    }

    private void tellLoss() {
        if (isLost) {
            isLost = false;
            listener.reset(Math.max(0, next - 1));
        }
    }
}
