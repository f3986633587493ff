package io.balsa.peer.transport;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Tracks the peer requests that are in flight on one connection. Owned by the event loop. */
final class PendingRequests {
    /** The maximum number of requests in flight. Further requests fail immediately. */
    static final int IN_FLIGHT_MAX = 64;

    /** The pending responses by request ID. The map is concurrent because timeouts fire on another thread. */
    private final Map<Long, Promise<byte[]>> inFlight = new ConcurrentHashMap<>();

    private long lastId;

    /**
     * Sends a request and returns its response, or fails with an IOException whose message is suitable for an operator.
     */
    Future<byte[]> send(NetSocket socket, byte[] request, long timeoutMillis) {
        if (inFlight.size() >= IN_FLIGHT_MAX) {
            return Future.failedFuture(new IOException(IN_FLIGHT_MAX + " earlier requests are still pending"));
        }
        lastId++;
        long id = lastId;
        Promise<byte[]> response = Promise.promise();
        inFlight.put(id, response);
        Wire.write(
                socket,
                Frame.requestBytes(request),
                out -> Frame.writeRequestOrResponse(out, Frame.REQUEST, id, request));
        return within(response.future(), timeoutMillis).onComplete(ended -> inFlight.remove(id));
    }

    /** Fails the response with an IOException after the timeout, on a thread other than the event loop. */
    static Future<byte[]> within(Future<byte[]> response, long timeoutMillis) {
        return response.timeout(timeoutMillis, TimeUnit.MILLISECONDS)
                .recover(failure -> Future.failedFuture(
                        failure instanceof IOException
                                ? failure
                                : new IOException("no response within " + timeoutMillis + " ms")));
    }

    /** Completes the request that the body of a {@link Frame#RESPONSE} refers to, if it is still pending. */
    void onResponse(ByteBuffer body) throws MalformedFrameException {
        try {
            Promise<byte[]> pending = inFlight.get(body.getLong());
            if (pending != null) {
                byte[] response = new byte[body.remaining()];
                body.get(response);
                pending.tryComplete(response);
            }
        } catch (BufferUnderflowException tooShort) {
            throw new MalformedFrameException("the response ID is truncated");
        }
    }

    /** Fails all pending requests, because the connection was lost. */
    void failAll() {
        List<Promise<byte[]>> all = new ArrayList<>(inFlight.values());
        inFlight.clear();
        all.forEach(pending -> pending.tryFail(new IOException("the connection was lost before a response arrived")));
    }
}
