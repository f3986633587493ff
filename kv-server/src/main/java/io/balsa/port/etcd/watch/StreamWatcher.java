package io.balsa.port.etcd.watch;

import io.balsa.etcd.proto.Event;
import io.balsa.etcd.proto.KeyValue;
import io.balsa.kv.Change;
import io.balsa.port.admission.RefusalLog;
import io.balsa.port.admission.ResponseMemory;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.support.Keys;
import io.balsa.port.watch.Selection;
import io.balsa.port.watch.Watch;
import io.balsa.port.watch.WatchEvent;
import io.balsa.port.watch.Watcher;
import org.jspecify.annotations.Nullable;

/**
 * One watch of a watch stream. A response must contain whole revisions, because a client resumes after the revision of
 * the last event that it received. The watch therefore buffers a whole revision, even if its client has stopped
 * reading.
 *
 * <p>If there is not enough memory or time for a revision, the watch discards the buffered part and waits in the
 * {@link LargeRevisionQueue}. When its turn comes, it reads the revision again.
 */
final class StreamWatcher implements Watcher {
    /** While a watch catches up, events are sent once they reach this size and their last revision is complete. */
    private static final int BATCH_BYTES = 16 << 10;

    /**
     * A watch may buffer this many bytes of events freely. To buffer more, it must wait for its turn in the
     * {@link LargeRevisionQueue}.
     */
    private static final int SMALL_BYTES = 2 * BATCH_BYTES;

    final long id;

    private final WatchStream stream;
    private final WatchOptions options;
    private final Selection selection;
    private final PendingEvents pending;
    private final long createdAtRevision;

    /** The first revision to deliver. Earlier changes are not wanted, or have been sent. */
    private long firstRevision;

    /** The underlying watch; null after this watcher is closed. */
    private @Nullable Watch watch;

    private boolean idle = true;
    private boolean hasFilledStream;

    StreamWatcher(WatchStream stream, long id, WatchOptions options, Selection selection, long storeRevision) {
        this.stream = stream;
        this.id = id;
        this.options = options;
        this.selection = selection;
        this.pending = new PendingEvents(stream.call, options.fragments());
        this.createdAtRevision = storeRevision;
        this.firstRevision = options.startRevision() > 0 ? options.startRevision() : storeRevision + 1;
    }

    /** Starts the watch, or returns false if the server has too many. No event is delivered before this returns. */
    boolean open(long storeRevision) {
        // The watch engine cannot start at a future revision, so such a watch starts now and skips the earlier events.
        watch = stream.loop.watch(selection, Math.min(firstRevision, storeRevision + 1), false, this);
        if (watch != null) {
            watch.start(-1);
        }
        return watch != null;
    }

    @Override
    public boolean isReady() {
        return pending.isWithinRevision()
                || stream.queue.isCollecting(this)
                || (stream.call.isWritable() && !stream.queue.isWaiting(this));
    }

    @Override
    public boolean wantsPrevious() {
        return options.previous();
    }

    @Override
    public void changed(WatchEvent event, boolean more) {
        Change change = event.change();
        var now = change.current();
        if (change.revision() >= firstRevision && (now == null ? options.deletes() : options.puts())) {
            if (includesPrevious(change) && !change.previousKnown() && (now == null || now.version() > 1)) {
                // Kubernetes cannot handle an event that lacks its previous value.
                stream.budgets
                        .refusals()
                        .warn(
                                "canceled an etcd watch as compacted, because history did not record the previous"
                                        + " values of a very large write",
                                "delete less data at once, or watch without prev_kv");
                compacted(change.revision() + 1);
                return;
            }
            if (!add(message(change), more)) {
                return;
            }
        }
        if (!more) {
            pending.endRevision();
            if (pending.bytes() >= BATCH_BYTES || keepsUp(change)) {
                flush();
            }
        }
    }

    /**
     * Returns whether the change's revision gets its own response, as in etcd: some programs read only a response's
     * first event. A new watch is not live yet, because it first reads the changes made since its creation.
     */
    private boolean keepsUp(Change change) {
        return (watch != null && watch.isLive()) || (!hasFilledStream && change.revision() > createdAtRevision);
    }

    /** As in etcd, a compaction also covers the values that its own revision replaced. */
    private boolean includesPrevious(Change change) {
        return options.previous()
                && watch != null
                && change.revision() > Math.min(watch.compactedAtStart(), createdAtRevision);
    }

    private Event message(Change change) {
        var now = change.current();
        var previous = change.previous();
        Event.Builder event = Event.newBuilder();
        if (now == null) {
            event.setType(Event.EventType.DELETE)
                    .setKv(KeyValue.newBuilder()
                            .setKey(Keys.bytes(change.key()))
                            .setModRevision(change.revision()));
        } else {
            event.setKv(Keys.message(now));
        }
        return (includesPrevious(change) && previous != null ? event.setPrevKv(Keys.message(previous)) : event).build();
    }

    /** Buffers an event. Returns false if the watch was cancelled or postponed instead. */
    private boolean add(Event event, boolean more) {
        ResponseMemory memory = stream.budgets.memory();
        long revision = event.getKv().getModRevision();
        long bytes = pending.bytes() + event.getSerializedSize();
        if (bytes > memory.collectedBytesMax()) {
            stream.budgets
                    .refusals()
                    .warn(
                            "canceled an etcd watch as compacted, because one revision has more than "
                                    + (memory.collectedBytesMax() >> 20) + " MiB of events",
                            RefusalLog.RAISE_HEAP);
            compacted(revision + 1);
            return false;
        }
        // Watches take turns buffering large revisions. The last event of a revision needs no turn if there is
        // capacity,
        // because the buffered events are then sent immediately.
        boolean isLarge = bytes > SMALL_BYTES;
        boolean fits = isLarge ? !more && stream.queue.hasCapacity() : !memory.isExhausted();
        if (fits || stream.queue.tryStart(this)) {
            pending.add(event);
            if (isLarge) {
                stream.queue.countEncoded(event.getSerializedSize());
            }
            return true;
        }
        readAgainLater(revision);
        return false;
    }

    private void readAgainLater(long revision) {
        flushComplete();
        if (watch == null) {
            return;
        }
        watch.close();
        firstRevision = revision;
        stream.queue.add(this);
        if (!open(revision)) {
            stream.call.fail(Errors.TOO_MANY_REQUESTS);
        }
    }

    private void flush() {
        if (pending.bytes() > 0 && !pending.isWithinRevision()) {
            idle = false;
            stream.queue.remove(this);
            pending.send(revision -> stream.response(id, revision));
            hasFilledStream |= !stream.call.isWritable();
        }
    }

    private void flushComplete() {
        pending.dropIncomplete();
        flush();
    }

    @Override
    public void settled(long revision) {
        flush();
    }

    @Override
    public void progress(long revision) {
        flush();
    }

    @Override
    public void compacted(long oldest) {
        flushComplete();
        stream.cancel(this, stream.response(id, 0).setCompactRevision(oldest));
    }

    /** Does nothing: the server itself ends the streams of clients that require a leader. */
    @Override
    public void leaderless() {}

    @Override
    public void denied() {
        flushComplete();
        if (!stream.endIfAuthenticationBegan()) {
            stream.cancel(this, stream.response(id, stream.knownRevision()).setCancelReason(stream.auditDenial()));
        }
    }

    /** Returns the revision up to which all events were sent; negative if there is none, or the watch has not reached its start. */
    long sentRevision() {
        long revision = watch == null || pending.bytes() > 0 ? -1 : watch.revision();
        return revision >= firstRevision - 1 ? revision : -1;
    }

    void notifyIfIdle() {
        long revision = sentRevision();
        if (options.progress() && idle && revision > 0 && stream.call.isWritable()) {
            stream.call.send(stream.response(id, revision).build());
        }
        idle = true;
    }

    void proceed() {
        flush();
        if (watch != null) {
            watch.proceed();
        }
    }

    void close() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
        pending.discard();
        stream.queue.remove(this);
    }
}
