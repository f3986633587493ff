package io.balsa.port.http.watch;

import io.balsa.kv.QueryResult;
import io.balsa.port.admission.ResponseMemory;
import io.balsa.port.http.server.ResponseStream;
import io.balsa.port.watch.Watch;
import io.balsa.port.watch.WatchEvent;
import io.balsa.port.watch.WatchLoop;
import io.balsa.port.watch.Watcher;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A streaming watch, which continues until the client disconnects or the server stops. Owned by its event loop. */
final class WatchStream implements ResponseStream.Source, Watcher {
    /** Makes a browser reconnect after 1 s instead of its default of 3 s or more. */
    private static final byte[] RETRY = "retry: 1000\n\n".getBytes(StandardCharsets.US_ASCII);

    private static final long HEARTBEAT_MILLIS = 1_500;

    /** A larger write needs room in the memory budget, and ends the stream if there is none. */
    private static final int SLICE_BYTES = ResponseMemory.LARGE_BYTES / 2;

    private final WatchEventEncoder encoder;
    private final boolean asEvents;
    private final boolean previous;
    private final boolean hasHeartbeats;
    private final boolean takesPages;
    private final Supplier<String> topology;
    private final Runnable auditDenial;
    private final BooleanSupplier isServerSlow;
    private final @Nullable Watch watch;
    private @Nullable ResponseStream stream;
    private String reportedTopology = "";
    private boolean hasReportedSlow;
    private boolean hasWrittenSinceTick;
    private long silentSinceMillis;

    /** Creates the watch with {@code open}, which behaves like {@link WatchLoop#watch}. */
    WatchStream(
            WatchEventEncoder encoder,
            boolean asEvents,
            boolean previous,
            boolean hasHeartbeats,
            boolean takesPages,
            Supplier<String> topology,
            BooleanSupplier isServerSlow,
            Runnable auditDenial,
            Function<Watcher, @Nullable Watch> open) {
        this.encoder = encoder;
        this.asEvents = asEvents;
        this.previous = previous;
        this.hasHeartbeats = hasHeartbeats;
        this.takesPages = takesPages;
        this.topology = topology;
        this.auditDenial = auditDenial;
        this.isServerSlow = isServerSlow;
        this.watch = open.apply(this);
    }

    /** Returns whether the watch was rejected because there are too many. */
    boolean isRefused() {
        return watch == null;
    }

    @Override
    public void proceed(ResponseStream responseStream) {
        if (watch == null) {
            return;
        }
        if (stream != null) {
            watch.proceed();
            return;
        }
        stream = responseStream;
        if (asEvents) {
            responseStream.write(ByteBuffer.wrap(RETRY));
        }
        if (hasHeartbeats) {
            write(encoder.heartbeat(asEvents)); // Tells the client that it can expect them.
        }
        watch.start(-1);
    }

    @Override
    public void tick(long nowMillis) {
        String current = topology.get();
        if (!current.isEmpty() && !current.equals(reportedTopology) && isReady()) {
            reportedTopology = current;
            write(encoder.topology(current, asEvents));
        }
        if (hasHeartbeats && !hasWrittenSinceTick && nowMillis - silentSinceMillis >= HEARTBEAT_MILLIS && isReady()) {
            write(encoder.heartbeat(asEvents));
        }
        silentSinceMillis = hasWrittenSinceTick ? nowMillis : silentSinceMillis;
        hasWrittenSinceTick = false;
    }

    @Override
    public void stopping(ResponseStream responseStream) {
        long resumeRevision = watch == null ? -1 : watch.revision();
        if (resumeRevision >= 0) {
            progress(resumeRevision); // Lets the client resume at another server.
        }
        responseStream.end();
    }

    @Override
    public boolean isResumable() {
        return true;
    }

    @Override
    public void closed() {
        if (watch != null) {
            watch.close();
        }
    }

    private void write(ByteBuffer event) {
        if (stream != null) {
            stream.write(event);
            hasWrittenSinceTick = true;
        }
    }

    @Override
    public boolean isReady() {
        return stream != null && stream.isWritable();
    }

    @Override
    public boolean wantsPrevious() {
        return previous;
    }

    @Override
    public void changed(WatchEvent change, boolean more) {
        write(encoder.change(change, asEvents, more, previous && watch != null && !watch.hasCompactedPrevious(change)));
    }

    /** Leaves large values to {@link #changed}, so that the memory budget can refuse them. */
    @Override
    public boolean takePage(QueryResult.Page page) {
        if (!takesPages
                || page.items().isEmpty()
                || page.items().stream().anyMatch(item -> item.value().remaining() > SLICE_BYTES)) {
            return false;
        }
        ByteBuffer line = encoder.page(page);
        for (int from = 0; from < line.limit(); from += SLICE_BYTES) {
            write(line.slice(from, Math.min(SLICE_BYTES, line.limit() - from)));
        }
        return true;
    }

    @Override
    public void progress(long revision) {
        hasReportedSlow = isServerSlow.getAsBoolean();
        write(encoder.progress(revision, hasReportedSlow, asEvents));
    }

    @Override
    public boolean wantsProgress() {
        return hasReportedSlow != isServerSlow.getAsBoolean();
    }

    @Override
    public void compacted(long oldest) {
        write(encoder.compacted(oldest, asEvents));
    }

    /** Audits the denial and ends the stream. The client gets the authorization error when it reconnects. */
    @Override
    public void denied() {
        auditDenial.run();
        if (stream != null) {
            stream.end();
        }
    }

    @Override
    public void leaderless() {
        write(encoder.noLeader(asEvents));
    }
}
