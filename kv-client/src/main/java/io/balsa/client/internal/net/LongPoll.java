package io.balsa.client.internal.net;

import io.balsa.client.internal.support.Scheduler;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A long-polling request. It uses a dedicated connection, so that long polls cannot exhaust the shared pool. */
public final class LongPoll implements HttpTransport.Exchange {
    private final Supplier<HttpTransport.Stream> streamOpener;
    private final Duration timeout;
    private final Scheduler clock;
    private final CompletableFuture<HttpTransport.Reply> reply = new CompletableFuture<>();
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();

    // Guarded by this.
    private HttpTransport.@Nullable Stream stream;
    private boolean isAborted;

    /** Creates a request that has not started, with {@code timeout} as its read timeout. */
    public LongPoll(Supplier<HttpTransport.Stream> streamOpener, Duration timeout, Scheduler clock) {
        this.clock = clock;
        this.streamOpener = streamOpener;
        this.timeout = timeout;
    }

    @Override
    public void start() {
        HttpTransport.Stream opened;
        synchronized (this) {
            if (isAborted) {
                return;
            }
            opened = streamOpener.get();
            stream = opened;
        }
        read(opened);
    }

    private void read(HttpTransport.Stream from) {
        var unused = from.read(timeout, clock).whenComplete((part, failure) -> {
            try {
                received(from, part, failure);
            } catch (RuntimeException | Error internal) {
                reply.completeExceptionally(internal);
                from.close();
            }
        });
    }

    private void received(HttpTransport.Stream from, HttpTransport.@Nullable Part part, @Nullable Throwable failure) {
        if (part == null) {
            reply.completeExceptionally(failure == null ? new TransportException("cancelled", true, null) : failure);
            return;
        }
        body.writeBytes(part.bytes());
        if (part.isLast()) {
            reply.complete(new HttpTransport.Reply(part.status(), part.location(), "", body.toByteArray()));
            from.close();
        } else {
            read(from);
        }
    }

    @Override
    public CompletableFuture<HttpTransport.Reply> reply() {
        return reply;
    }

    @Override
    public synchronized boolean maybeSent() {
        return stream != null;
    }

    @Override
    public void abort() {
        HttpTransport.Stream open;
        synchronized (this) {
            isAborted = true;
            open = stream;
        }
        if (open != null) {
            open.close();
        }
    }

    /** Aborts the request, because its retry waits for the same event. */
    @Override
    public void markOverdue() {
        abort();
    }

    /** Returns false, because a long poll is never queued and counts as sent once it starts. */
    @Override
    public boolean abortUnsent(String why) {
        return false;
    }
}
