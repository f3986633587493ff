package io.balsa.client.internal.net;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * One request and its response in a {@link NettyTransport}. Any thread can start or abort it, and a {@link Connection}
 * sends it on the event loop. It counts as sent as soon as its body has been built.
 */
final class NettyExchange implements HttpTransport.Exchange {
    final HttpTransport.Request request;
    /** See {@link HttpTransport#openLongPoll}. */
    final boolean isLongPoll;

    private final NettyTransport transport;
    private final ConnectionPool connections;
    private final CompletableFuture<HttpTransport.Reply> reply = new CompletableFuture<>();

    /** The connection that carries this exchange while it is in flight, otherwise null. Confined to the event loop. */
    @Nullable
    Connection carrier;

    /** Confined to the event loop. */
    long queuedAtNanos;

    // Guarded by this.
    private boolean maybeSent;
    private @Nullable String abortReason;
    private boolean isConnecting;
    private boolean isLarge;
    private long sentAtNanos;
    private long advancedAtNanos;

    NettyExchange(
            NettyTransport transport, ConnectionPool connections, HttpTransport.Request request, boolean isLongPoll) {
        this.isLongPoll = isLongPoll;
        this.transport = transport;
        this.connections = connections;
        this.request = request;
    }

    @Override
    public void start() {
        if (!transport.register(this)) {
            fail("closed", null);
            return;
        }
        synchronized (this) {
            if (abortReason != null) { // The abort may have come before the registration, and missed it.
                transport.unregister(this);
                return;
            }
        }
        try {
            connections.enter(this);
        } catch (RejectedExecutionException ended) {
            fail("closed", ended);
        }
    }

    /** Builds the body and marks the request as sent. Returns null if the exchange was aborted or building failed. */
    byte @Nullable [] bodyToSend() {
        RuntimeException failure;
        synchronized (this) {
            if (abortReason != null) {
                return null;
            }
            try {
                byte[] body = request.body().get();
                maybeSent = true;
                isLarge = body.length > Connection.CHUNK_BYTES_MAX;
                sentAtNanos = System.nanoTime();
                advancedAtNanos = sentAtNanos;
                return body;
            } catch (RuntimeException broken) {
                failure = broken;
            }
        }
        fail("cannot build the request body: " + failure.getMessage(), failure);
        return null;
    }

    synchronized void connecting() {
        isConnecting = true;
    }

    /** Records that a part of a body was written or read. */
    synchronized void advanced() {
        advancedAtNanos = System.nanoTime();
    }

    @Override
    public synchronized HttpTransport.Transfer transfer() {
        if (isConnecting && !maybeSent) {
            return HttpTransport.Transfer.CONNECTING;
        }
        if (maybeSent && System.nanoTime() - advancedAtNanos < advancedAtNanos - sentAtNanos) {
            return HttpTransport.Transfer.ADVANCING;
        }
        return isLarge ? HttpTransport.Transfer.LARGE : HttpTransport.Transfer.SMALL;
    }

    @Override
    public void markOverdue() {
        if (isLongPoll) {
            abort(); // Its retry waits for the same event.
        } else {
            connections.markOverdue(this);
        }
    }

    void complete(HttpTransport.Reply response) {
        reply.complete(response);
        transport.unregister(this);
    }

    void fail(String why, @Nullable Throwable cause) {
        if (!reply.isDone()) {
            reply.completeExceptionally(new TransportException(why, maybeSent(), cause));
        }
        transport.unregister(this);
    }

    void fail(TransportException failure) {
        reply.completeExceptionally(failure);
        transport.unregister(this);
    }

    synchronized boolean isAborted() {
        return abortReason != null;
    }

    synchronized long nanosSinceSent() {
        return System.nanoTime() - sentAtNanos;
    }

    /** Returns whether the exchange has completed, failed or been aborted. */
    boolean isFinished() {
        return reply.isDone();
    }

    @Override
    public CompletableFuture<HttpTransport.Reply> reply() {
        return reply;
    }

    @Override
    public synchronized boolean maybeSent() {
        return maybeSent;
    }

    @Override
    public void abort() {
        boolean sent;
        synchronized (this) {
            abortReason = "request aborted";
            sent = maybeSent;
        }
        transport.unregister(this);
        // Outside the lock, because this runs callbacks.
        if (reply.completeExceptionally(new TransportException("request aborted", sent, null)) && sent) {
            connections.abandon(this);
        }
    }

    @Override
    public boolean abortUnsent(String why) {
        synchronized (this) {
            if (maybeSent || reply.isDone()) {
                return false;
            }
            abortReason = why;
        }
        transport.unregister(this);
        // The pool notices the abort when a connection becomes available.
        reply.completeExceptionally(new TransportException(why, false, null));
        return true;
    }
}
