package io.balsa.etcd.watch;

import io.balsa.etcd.proto.Event;
import io.balsa.etcd.proto.KeyValue;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchCreateRequest.FilterType;
import io.balsa.etcd.proto.WatchResponse;
import io.balsa.etcd.rpc.Errors;
import io.balsa.etcd.support.Keys;
import io.balsa.kv.Change;
import io.balsa.watch.Selection;
import io.balsa.watch.Watch;
import io.balsa.watch.WatchEvent;
import io.balsa.watch.WatchLoop;
import io.balsa.watch.Watcher;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One watch of a stream. A response never ends within a revision, because clients resume after the last event's revision. */
final class StreamWatcher implements Watcher {
    /** A response is sent at the first end of a revision beyond this size. */
    private static final int BATCH_BYTES = 64 << 10;

    private static final int FRAGMENT_BYTES = 1 << 20;

    /** The heap that an event takes, apart from its encoded size. */
    private static final int EVENT_BYTES = 200;

    final long id;

    private final WatchStream stream;
    private final WatchCreateRequest request;
    private final long firstRevision;
    private final List<Event> pending = new ArrayList<>();

    /** Null once it is closed. */
    private @Nullable Watch watch;

    /** How many of the pending events belong to revisions that are complete. */
    private int complete;

    /** Counted as response memory. */
    private long pendingBytes;

    private boolean idle = true;

    StreamWatcher(WatchStream stream, long id, WatchCreateRequest request, long storeRevision) {
        this.stream = stream;
        this.id = id;
        // Only the options are kept, because the keys and unknown fields of a request can take megabytes.
        this.request = WatchCreateRequest.newBuilder()
                .addAllFilters(request.getFiltersList().stream()
                        .filter(filter -> filter != FilterType.UNRECOGNIZED)
                        .distinct()
                        .toList())
                .setPrevKv(request.getPrevKv())
                .setFragment(request.getFragment())
                .setProgressNotify(request.getProgressNotify())
                .build();
        this.firstRevision = request.getStartRevision() > 0 ? request.getStartRevision() : storeRevision + 1;
    }

    /** Returns false if the server has too many watches. Nothing is delivered before this returns. */
    boolean open(WatchLoop loop, Selection selection, long storeRevision) {
        // The engine cannot start in the future, so such a watch starts now and skips events.
        watch = loop.watch(selection, Math.min(firstRevision, storeRevision + 1), false, this);
        if (watch != null) {
            watch.start(-1);
        }
        return watch != null;
    }

    @Override
    public boolean isReady() {
        return stream.call.isWritable();
    }

    @Override
    public boolean wantsPrevious() {
        return request.getPrevKv();
    }

    @Override
    public void changed(WatchEvent event, boolean more) {
        Change change = event.change();
        var now = change.now();
        if (change.revision() >= firstRevision
                && !request.getFiltersList().contains(now == null ? FilterType.NODELETE : FilterType.NOPUT)) {
            if (request.getPrevKv() && !change.previousKnown() && (now == null || now.version() > 1)) {
                lost(change.revision() + 1); // Kubernetes cannot handle an event that lacks its previous value.
                return;
            }
            add(message(change));
        }
        if (!more) {
            complete = pending.size();
            if (pendingBytes >= BATCH_BYTES) {
                flush();
            }
        }
    }

    private Event message(Change change) {
        var now = change.now();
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
        return (request.getPrevKv() && previous != null ? event.setPrevKv(Keys.message(previous)) : event).build();
    }

    private void add(Event event) {
        int bytes = EVENT_BYTES + event.getSerializedSize();
        if (stream.memory.tryCollect(bytes)) {
            pendingBytes += bytes;
            pending.add(event);
        } else {
            stream.call.fail(Errors.MEMORY_EXHAUSTED);
        }
    }

    private void flush() {
        if (complete == 0) {
            return;
        }
        List<Event> events = List.copyOf(pending.subList(0, complete));
        discard(complete);
        idle = false;
        long revision = events.get(events.size() - 1).getKv().getModRevision();
        WatchResponse.Builder response = stream.response(id, revision);
        long bytes = 0;
        for (Event event : events) {
            if (request.getFragment() && bytes > 0 && bytes + event.getSerializedSize() > FRAGMENT_BYTES) {
                stream.call.send(response.setFragment(true).build());
                response = stream.response(id, revision);
                bytes = 0;
            }
            response.addEvents(event);
            bytes += event.getSerializedSize();
        }
        stream.call.send(response.build());
    }

    private void discard(int count) {
        List<Event> events = pending.subList(0, count);
        long bytes = events.stream()
                .mapToLong(event -> EVENT_BYTES + event.getSerializedSize())
                .sum();
        stream.memory.releaseCollected(bytes);
        pendingBytes -= bytes;
        events.clear();
        complete = 0;
    }

    @Override
    public void settled(long revision) {
        flush();
    }

    @Override
    public void upTo(long revision) {
        flush();
    }

    @Override
    public void lost(long oldest) {
        flush();
        stream.cancel(this, stream.response(id, 0).setCompactRevision(oldest));
    }

    /** The server ends the streams of clients that require a leader. */
    @Override
    public void leaderless() {}

    @Override
    public void denied() {
        flush();
        stream.cancel(this, stream.response(id, stream.knownRevision()).setCancelReason(stream.auditDenial()));
    }

    /** Returns the revision up to which all events were sent; negative if there is none, or the watch has not reached its start. */
    long sentRevision() {
        long revision = watch == null || !pending.isEmpty() ? -1 : watch.revision();
        return revision >= firstRevision - 1 ? revision : -1;
    }

    void notifyIfIdle() {
        long revision = sentRevision();
        if (request.getProgressNotify() && idle && revision > 0 && isReady()) {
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
        discard(pending.size());
    }
}
