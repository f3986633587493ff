package io.balsa.etcd.server;

import com.google.protobuf.Message;
import io.balsa.admission.AdmittedRequest;
import io.balsa.admission.OverloadException;
import io.balsa.admission.UploadPacer;
import io.balsa.etcd.rpc.Method;
import io.balsa.etcd.rpc.RequestStream;
import io.balsa.etcd.rpc.RpcException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import org.jspecify.annotations.Nullable;

/** Admits, buffers and parses the requests of one call, and delivers them to its handler. Owned by the call's event loop. */
final class RequestReader<Q extends Message> {
    /** How long a stream waits when it is over a limit. It is slowed down rather than failed, since it may carry many watches. */
    private static final long THROTTLE_MILLIS = 100;

    /** The limit of the larger encoding. Beyond it, parsing reports the error. */
    private static final int UNPARSED_BYTES_MAX = JsonWire.MESSAGE_BYTES_MAX;

    private final ServerCall<Q, ?> call;
    private final HttpServerRequest request;
    private final Wire wire;
    private final Method<Q, ?> method;
    private final ClientConnection connection;
    private final AdmittedRequest admitted;
    private final InputBuffer input = new InputBuffer();

    private @Nullable RequestStream<Q> handler;
    /** The request of a unary call, which is delivered when the body has ended. */
    private @Nullable Q single;

    private long incompleteSinceMillis = CallDispatcher.nowMillis();
    /** Bytes that have been admitted but not received yet. */
    private int admittedAheadBytes;

    private boolean isAdmitted;
    private boolean ended;
    private boolean delivering;
    private boolean throttled;
    private boolean paused;

    RequestReader(
            ServerCall<Q, ?> call,
            ClientConnection connection,
            HttpServerRequest request,
            Wire wire,
            Method<Q, ?> method) {
        this.call = call;
        this.connection = connection;
        this.request = request;
        this.wire = wire;
        this.method = method;
        this.admitted = connection.budget.newRequest();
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
        if (isStream() && input.size() == 0) {
            incompleteSinceMillis = CallDispatcher.nowMillis();
        }
        if (isStream() && !admitOrThrottle(chunk)) {
            return;
        }
        if (!isStream()) {
            admitBody(chunk.length());
        }
        input.append(chunk);
        deliver();
    }

    /** Admits an announced length in full. Otherwise concurrent uploads would each take some memory, and then be rejected. */
    private void admitBody(int chunkBytes) {
        if (!isAdmitted) {
            admittedAheadBytes = Math.max(chunkBytes, announcedBytes());
            admit(admittedAheadBytes);
            if (admittedAheadBytes > UploadPacer.SMALL_BODY_BYTES) {
                reserve(wire.parsingBytes(admittedAheadBytes));
            }
            input.reserve(admittedAheadBytes);
        }
        int covered = Math.min(chunkBytes, admittedAheadBytes);
        admittedAheadBytes -= covered;
        if (chunkBytes > covered) {
            admit(chunkBytes - covered);
            if (input.size() > UploadPacer.SMALL_BODY_BYTES) {
                reserve(wire.parsingBytes(chunkBytes - covered));
            }
        }
    }

    private int announcedBytes() {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH); // Netty has validated it.
        return length == null ? 0 : (int) Math.min(UNPARSED_BYTES_MAX, Long.parseLong(length));
    }

    private void admit(int bytes) {
        if (isAdmitted) {
            admitted.addBytes(bytes);
        } else {
            admitted.enter(bytes);
            isAdmitted = true;
        }
    }

    void reserve(long heapBytes) {
        admitted.addHeapBytes(heapBytes);
    }

    private boolean admitOrThrottle(Buffer chunk) {
        try {
            admit(chunk.length());
            return true;
        } catch (OverloadException overLimit) {
            throttled = true;
            updateFlow();
            call.after(THROTTLE_MILLIS, () -> {
                throttled = false;
                received(chunk);
            });
            return false;
        }
    }

    void ended() {
        ended = true;
        call.paced(connection.dispatcher.parsing, input.size(), () -> call.guarded(this::deliver));
    }

    boolean hasEnded() {
        return ended;
    }

    /** Delivers what is buffered, as far as the call accepts requests now. */
    void deliver() {
        RequestStream<Q> receiver = handler;
        if (receiver == null || delivering) {
            return;
        }
        delivering = true;
        try {
            if (isStream()) {
                deliverStream(receiver);
            } else {
                deliverSingle(receiver);
            }
        } finally {
            delivering = false;
        }
        updateFlow();
    }

    private void deliverSingle(RequestStream<Q> receiver) {
        // A parsed message can be many times larger than its bytes, so it must not wait for the end of the body.
        if (!ended && input.size() <= UNPARSED_BYTES_MAX) {
            return;
        }
        for (Q next = wire.parse(input, method.request()); next != null; next = wire.parse(input, method.request())) {
            if (single != null) {
                throw new RpcException(wire.malformed("this method takes only one message"));
            }
            single = next;
        }
        if (!ended) {
            return;
        }
        checkComplete();
        Q only = single == null ? wire.missing(method.request()) : single;
        if (!isAdmitted) {
            admit(0);
        }
        single = null;
        handler = null;
        receiver.onRequest(only);
        if (method.kind().isLongLived()) {
            release();
        }
    }

    private void deliverStream(RequestStream<Q> receiver) {
        while (call.acceptsRequests()) {
            Q next = wire.parse(input, method.request());
            if (next == null) {
                if (input.size() == 0) {
                    release();
                }
                if (ended && !throttled) {
                    checkComplete();
                    handler = null;
                    receiver.onHalfClose();
                }
                return;
            }
            if (!isAdmitted) {
                connection.budget.countRequest(); // It arrived together with an earlier one.
            }
            release();
            incompleteSinceMillis = CallDispatcher.nowMillis();
            receiver.onRequest(next);
        }
    }

    private void checkComplete() {
        if (input.size() > 0) {
            throw new RpcException(wire.malformed("the body ends inside a message"));
        }
    }

    /** Applies backpressure to the client while requests cannot be delivered. */
    void updateFlow() {
        boolean pause = handler != null && isStream() && (throttled || !call.acceptsRequests());
        if (pause != paused && !ended) {
            paused = pause;
            if (pause) {
                request.pause();
            } else {
                incompleteSinceMillis = CallDispatcher.nowMillis();
                request.resume();
            }
        }
    }

    /** Whether the client has taken too long to send the request that it has begun. */
    boolean isOverdue(long nowMillis) {
        boolean waiting = handler != null && !ended && (!isStream() || (input.size() > 0 && call.acceptsRequests()));
        return waiting
                && nowMillis - incompleteSinceMillis
                        > connection.dispatcher.environment.budgets().limits().bodyMillisMax();
    }

    /** Discards all further input. */
    void close() {
        handler = null;
        single = null;
        input.take(input.size());
        updateFlow();
    }

    /** Stops counting the request as in flight. */
    void release() {
        admitted.leave();
        isAdmitted = false;
    }
}
