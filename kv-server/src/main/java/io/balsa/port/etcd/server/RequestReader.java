package io.balsa.port.etcd.server;

import com.google.protobuf.Message;
import io.balsa.port.admission.AdmittedRequest;
import io.balsa.port.admission.LoopPacer;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RequestStream;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.ServerState;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Buffers and parses the requests of one call, and delivers them to its handler. It never pauses the stream, because
 * Vert.x would then queue the client's bytes where no memory limit counts them. Owned by the call's event loop.
 */
final class RequestReader<Q extends Message> {
    /** The size limit of one request on a stream. It is small, because a legal request contains at most two keys. */
    static final int STREAM_MESSAGE_BYTES_MAX = 16 << 10;

    /** The most that a call buffers: the larger encoding's message limit, and a little whitespace. */
    private static final int BUFFER_BYTES_MAX = JsonDecoder.MESSAGE_BYTES_MAX + 1_024;

    /**
     * Input up to this size needs no extra memory reservation for a stream's buffer or for the copies of a body. The
     * limit on open calls bounds that memory.
     */
    private static final int UNCHARGED_BYTES = 1 << 10;

    /** How long a stream waits when its client is over a rate limit. It is not failed, since it may carry many watches. */
    private static final long THROTTLE_MILLIS = 100;

    private final ServerCall<Q, ?> call;
    private final HttpServerRequest request;
    private final RequestDecoder decoder;
    private final Method<Q, ?> method;
    private final ClientConnection connection;
    private final AdmittedRequest admitted;
    private final InputBuffer input = new InputBuffer();

    private @Nullable RequestStream<Q> handler;

    /** The length of the message at the start of the input, or -1 while it is incomplete. */
    private int messageLength = -1;

    /** The bytes of a unary call's body that are reserved in the request budget, or -1 before its first chunk. */
    private int admittedBytes = -1;

    private int receivedBytes;
    private long incompleteSinceMillis = CallDispatcher.nowMillis();

    /**
     * When the call last made progress, for detecting stalls. A unary call makes progress when it receives bytes. A
     * stream makes progress only when it has worked off its buffered requests. Counting each delivered request would
     * let a backlog of small requests hold memory for many minutes.
     */
    private long progressMillis = incompleteSinceMillis;

    private boolean ended;
    private boolean delivering;
    private boolean delivered;
    private boolean throttled;
    /** Whether the stream's next compressed request has already waited its turn, and may now be decompressed. */
    private boolean hasTurn;

    /** The task that waits in the pacer's queue. */
    private @Nullable Runnable paced;

    RequestReader(
            ServerCall<Q, ?> call,
            ClientConnection connection,
            HttpServerRequest request,
            boolean isGrpc,
            Method<Q, ?> method) {
        this.call = call;
        this.connection = connection;
        this.request = request;
        this.method = method;
        this.admitted = connection.budget.newRequest();
        this.decoder = isGrpc
                ? new GrpcDecoder(
                        isStream() ? STREAM_MESSAGE_BYTES_MAX : GrpcDecoder.MESSAGE_BYTES_MAX,
                        request.getHeader(GrpcWire.ENCODING))
                : new JsonDecoder(isStream() ? STREAM_MESSAGE_BYTES_MAX : JsonDecoder.MESSAGE_BYTES_MAX);
    }

    void deliverTo(RequestStream<Q> receiver) {
        handler = receiver;
    }

    private boolean isStream() {
        return method.kind() == Method.Kind.BIDIRECTIONAL;
    }

    void received(Buffer chunk) {
        if (handler == null) {
            return;
        }
        if (isStream()) {
            receiveStream(chunk);
        } else {
            receiveBody(chunk);
        }
    }

    private void receiveStream(Buffer chunk) {
        if (input.size() == 0) {
            incompleteSinceMillis = CallDispatcher.nowMillis();
            progressMillis = incompleteSinceMillis;
        }
        if (input.size() + chunk.length() > BUFFER_BYTES_MAX) {
            connection
                    .refusals()
                    .warn(
                            "ended a stream on the etcd port whose requests arrive faster than they are served",
                            "the client should wait for responses");
            throw new RpcException(Errors.TOO_MANY_REQUESTS);
        }
        connection.budget.countBytes(chunk.length());
        input.append(chunk);
        deliver();
    }

    /**
     * Buffers a chunk of a unary call's body. The first chunk reserves memory for the whole announced length, so that
     * concurrent uploads are not all rejected halfway.
     */
    private void receiveBody(Buffer chunk) {
        receivedBytes += chunk.length();
        if (receivedBytes > BUFFER_BYTES_MAX) {
            throw new RpcException(Errors.REQUEST_TOO_LARGE);
        }
        if (admittedBytes < 0) {
            admit(Math.max(receivedBytes, Math.max(contentLength(), decoder.announcedLength(chunk))));
            input.reserve(admittedBytes);
        } else {
            progressMillis = CallDispatcher.nowMillis();
            admit(receivedBytes);
        }
        input.append(chunk);
        findMessage();
    }

    private int contentLength() {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH); // Netty has validated it.
        return length == null ? 0 : (int) Math.min(BUFFER_BYTES_MAX, Long.parseLong(length));
    }

    /** Raises a unary call's reservation in the request budget to cover a body of {@code total} bytes. A probe needs none. */
    private void admit(int total) {
        int more = total - Math.max(0, admittedBytes);
        if (admittedBytes < 0) {
            if (total > UNCHARGED_BYTES || method.kind().isLongLived() || !Methods.isProbe(method)) {
                admitted.enter(total);
            }
        } else if (more > 0) {
            admitted.addBytes(more);
        } else {
            return;
        }
        admittedBytes = total;
        if (total > UNCHARGED_BYTES) {
            reserve((long) decoder.copies() * more);
        }
    }

    void reserve(long heapBytes) {
        admitted.addHeapBytes(heapBytes);
    }

    private boolean findMessage() {
        if (messageLength < 0) {
            messageLength = decoder.nextLength(input);
        }
        return messageLength >= 0;
    }

    /** Returns the size of the next message after decompression, or 0 if it is not compressed or not complete. */
    private int inflatedLength() {
        return messageLength < 0 ? 0 : decoder.inflatedLength(input, messageLength);
    }

    private Q parseMessage() {
        ByteBuffer message = input.take(messageLength);
        messageLength = -1;
        return decoder.parse(message, method.request());
    }

    void ended() {
        ended = true;
        if (isStream()) {
            deliver();
            return;
        }
        ServerState server = connection.dispatcher.environment.server();
        int size = input.size() + inflatedLength();
        if (size <= decoder.cheapBytesMax()) {
            deliverSingle();
        } else if (size <= LoopPacer.SMALL_BODY_BYTES || server.accepts(call)) {
            deliverPaced();
        } else {
            server.authenticate(call, this::deliverPaced);
        }
    }

    boolean hasEnded() {
        return ended;
    }

    private void deliverPaced() {
        if (handler != null && !waitsForTurn(this::deliverSingle)) {
            deliverSingle();
        }
    }

    /**
     * Defers {@code task} and returns true if the event loop has used up its parsing budget for this iteration. The
     * deferred task is dropped if the call closes.
     */
    private boolean waitsForTurn(Runnable task) {
        Runnable resume = () -> {
            paced = null;
            call.guarded(task);
        };
        paced = connection.dispatcher.parsing.pauses(resume) ? resume : null;
        return paced != null;
    }

    private void deliverSingle() {
        RequestStream<Q> receiver = handler;
        if (receiver == null) {
            return;
        }
        admit(receivedBytes + inflatedLength());
        Q only = findMessage() ? parseMessage() : null;
        if (only != null && findMessage()) {
            throw new RpcException(decoder.malformed("this method takes only one message"));
        }
        checkComplete();
        call.checkProtectedMode();
        handler = null;
        receiver.onRequest(only == null ? decoder.missing(method.request()) : only);
        delivered = true;
        call.releaseIfDone();
    }

    /**
     * Delivers a stream's buffered requests while the call accepts them. What stays buffered counts against the request
     * memory budget.
     */
    void deliver() {
        RequestStream<Q> receiver = handler;
        if (receiver == null || delivering || !isStream()) {
            return;
        }
        delivering = true;
        try {
            deliverStream(receiver);
        } finally {
            delivering = false;
        }
        admitted.setBacklog(input.capacity() > UNCHARGED_BYTES ? input.capacity() : 0);
    }

    private void deliverStream(RequestStream<Q> receiver) {
        while (findMessage()) {
            if (throttled || !call.acceptsRequests() || waitsToInflate()) {
                return;
            }
            if (!connection.budget.tryCountRequest()) {
                throttled = true;
                call.after(THROTTLE_MILLIS, () -> {
                    throttled = false;
                    deliver();
                });
                return;
            }
            incompleteSinceMillis = CallDispatcher.nowMillis();
            delivered = true;
            hasTurn = false;
            connection.budget.countBytes(inflatedLength());
            call.checkProtectedMode();
            receiver.onRequest(parseMessage());
        }
        progressMillis = Math.max(progressMillis, incompleteSinceMillis);
        input.trim();
        if (ended && call.acceptsRequests()) {
            checkComplete();
            handler = null;
            receiver.onHalfClose();
        }
    }

    /**
     * Returns whether the next compressed request must wait before it is decompressed. Decompression is paced because
     * one read from the socket can expand to many megabytes.
     */
    private boolean waitsToInflate() {
        if (!hasTurn && inflatedLength() > UNCHARGED_BYTES) {
            throttled = waitsForTurn(() -> {
                throttled = false;
                hasTurn = true;
                deliver();
            });
        }
        return throttled;
    }

    private void checkComplete() {
        if (input.size() > 0) {
            throw new RpcException(decoder.malformed("the body ends inside a message"));
        }
    }

    /** Returns whether the handler has received a request. */
    boolean hasDelivered() {
        return delivered;
    }

    /** Whether the client has taken too long to send the request that it has begun. */
    boolean isOverdue(long nowMillis) {
        boolean waiting = handler != null && !ended && (!isStream() || (input.size() > 0 && messageLength < 0));
        return waiting
                && nowMillis - incompleteSinceMillis
                        > connection.dispatcher.environment.budgets().limits().bodyMillisMax();
    }

    /** Returns how long the call has held request memory without progress. */
    long stalledMillis(long nowMillis) {
        boolean holds = handler != null && admitted.bytes() > 0 && (isStream() || !ended);
        return holds ? nowMillis - progressMillis : 0;
    }

    /** Discards all further input. */
    void close() {
        if (paced != null) {
            connection.dispatcher.parsing.cancel(paced);
            paced = null;
        }
        handler = null;
        messageLength = -1;
        input.take(input.size());
    }

    /** Stops counting the request as in flight. */
    void release() {
        admitted.leave();
    }
}
