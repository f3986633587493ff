package io.balsa.client.internal.net;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * One request and its response in a {@link NettyTransport}. It is begun and given up on any thread, and carried by a {@link Connection} on the
 * event loop. The server may see something from the moment on at which the body is made.
 */
final class NettyExchange implements HttpTransport.Exchange {
    final HttpTransport.Request request;
    final boolean isUrgent;
    private final NettyTransport transport;
    private final ConnectionPool connections;
    private final Executor callbacks;
    private final CompletableFuture<HttpTransport.Reply> reply = new CompletableFuture<>();

    /** From the moment on at which it is sent until it has ended. Confined to the event loop. */
    @Nullable
    Connection carrier;

    // Guarded by this.
    private boolean maybeSent;
    private @Nullable String givenUp; // Why.

    /** @param callbacks runs what waits for the answer */
    NettyExchange(
            NettyTransport transport,
            ConnectionPool connections,
            HttpTransport.Request request,
            Executor callbacks,
            boolean isUrgent) {
        this.isUrgent = isUrgent;
        this.transport = transport;
        this.callbacks = callbacks;
        this.connections = connections;
        this.request = request;
    }

    @Override
    public void start() {
        if (!transport.begins(this)) {
            fails("closed", null);
            return;
        }
        try {
            connections.enter(this);
        } catch (RejectedExecutionException ended) {
            fails("closed", ended);
        }
    }

    /** The body, with which the server may see something; null when nothing may be sent any more, and then it has ended. */
    byte @Nullable [] bodyToSend() {
        RuntimeException failure;
        synchronized (this) {
            if (givenUp != null) {
                return null;
            }
            try {
                byte[] body = request.body().get();
                maybeSent = true;
                return body;
            } catch (RuntimeException broken) {
                failure = broken;
            }
        }
        fails("cannot build the request body: " + failure.getMessage(), failure);
        return null;
    }

    void answered(HttpTransport.Reply answer) {
        transport.ends(this);
        if (!reply.isDone()) {
            callbacks.execute(() -> reply.complete(answer));
        }
    }

    void fails(String why, @Nullable Throwable cause) {
        transport.ends(this);
        if (!reply.isDone()) {
            TransportException failure = new TransportException(why, maybeSent(), cause);
            callbacks.execute(() -> reply.completeExceptionally(failure));
        }
    }

    /** Nobody waits for it any more. */
    boolean isOver() {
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
            givenUp = "request aborted";
            sent = maybeSent;
        }
        transport.ends(this);
        // Not under the lock: this runs the code of those who wait.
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
            givenUp = why;
        }
        transport.ends(this);
        // Whoever looks for a connection finds out when it is there.
        reply.completeExceptionally(new TransportException(why, false, null));
        return true;
    }
}
