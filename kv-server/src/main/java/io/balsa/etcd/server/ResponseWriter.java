package io.balsa.etcd.server;

import com.google.protobuf.Message;
import io.balsa.admission.ResponseMemory;
import io.balsa.etcd.rpc.RpcError;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;

/** Writes the responses of one call, and counts them as response memory until they are sent. Owned by the call's event loop. */
final class ResponseWriter {
    private static final int HIGH_WATER_BYTES = 256 << 10;
    private static final int LOW_WATER_BYTES = 64 << 10;
    /** Large responses are written in slices, so that a slow client can be told from a stalled one. */
    private static final int SLICE_BYTES = 256 << 10;
    /** The heap that a pending write occupies besides its data. */
    private static final int WRITE_OVERHEAD_BYTES = 256;

    private final ClientConnection connection;
    private final HttpServerResponse response;
    private final Wire wire;
    private final ResponseMemory memory;
    private final Runnable onProgress;

    private long unsentBytes;
    private long lastProgressMillis;
    private boolean full;

    /** {@code onProgress} runs when the writer stops being full, and when it has nothing left to send. */
    ResponseWriter(ClientConnection connection, HttpServerResponse response, Wire wire, Runnable onProgress) {
        this.connection = connection;
        this.response = response;
        this.wire = wire;
        this.memory = connection.dispatcher.environment.budgets().memory();
        this.onProgress = onProgress;
    }

    /**
     * Writes a response.
     *
     * @param last whether the call succeeds with it
     * @param mayRetry whether the client can simply repeat the call
     * @return false, having written nothing, if response memory is exhausted
     */
    boolean write(Message message, boolean last, boolean mayRetry) {
        int estimate = wire.estimateBytes(message);
        if (estimate >= ResponseMemory.LARGE_BYTES) {
            return writeLarge(message, estimate, last, mayRetry);
        }
        if (connection.unsentBytes > HIGH_WATER_BYTES && memory.isExhausted()) {
            return false;
        }
        ByteBuf bytes = VertxHttp.heapBuffer(estimate);
        wire.encode(message, bytes);
        Buffer buffer = VertxHttp.buffer(bytes);
        track(buffer.length(), last ? wire.finish(buffer) : response.write(buffer));
        return true;
    }

    private boolean writeLarge(Message message, int estimate, boolean last, boolean mayRetry) {
        if (!memory.tryAddUnsent(estimate, mayRetry)) {
            return false;
        }
        try {
            ByteBuf bytes = connection.allocator().directBuffer(estimate);
            try {
                wire.encode(message, bytes);
                while (bytes.isReadable()) {
                    writeSlice(bytes.readRetainedSlice(Math.min(SLICE_BYTES, bytes.readableBytes())));
                }
            } finally {
                bytes.release();
            }
        } finally {
            memory.addUnsent(-estimate);
        }
        if (last) {
            finish();
        }
        return true;
    }

    private void writeSlice(ByteBuf slice) {
        int size = slice.readableBytes();
        Future<Void> written = response.write(VertxHttp.buffer(slice));
        add(size);
        Runnable release = () -> {
            slice.release();
            sent(size);
        };
        // When a stream is reset, its write fails while a part of the slice may still wait for the socket.
        written.onSuccess(nothing -> release.run()).onFailure(failure -> connection.afterPendingWrites(release));
    }

    void finish() {
        track(0, wire.finish(null));
    }

    void fail(RpcError error) {
        track(0, wire.fail(error));
    }

    private void track(int size, Future<Void> written) {
        add(size);
        written.onComplete((nothing, failure) -> sent(size));
    }

    private void add(int size) {
        if (unsentBytes == 0) {
            lastProgressMillis = CallDispatcher.nowMillis();
        }
        connection.budget.countBytes(size);
        change(size + WRITE_OVERHEAD_BYTES);
        full |= unsentBytes >= HIGH_WATER_BYTES;
    }

    private void sent(int size) {
        change(-(size + WRITE_OVERHEAD_BYTES));
        if (unsentBytes > 0) {
            lastProgressMillis = CallDispatcher.nowMillis();
        }
        if (unsentBytes == 0 || (full && unsentBytes <= LOW_WATER_BYTES)) {
            full = false;
            onProgress.run();
        }
    }

    private void change(int bytes) {
        unsentBytes += bytes;
        connection.unsentBytes += bytes;
        memory.addUnsent(bytes);
    }

    boolean isFull() {
        return full;
    }

    boolean isIdle() {
        return unsentBytes == 0;
    }

    /** Returns how long the client has read nothing although there is something to read. */
    long stalledMillis(long nowMillis) {
        return unsentBytes == 0 ? 0 : nowMillis - lastProgressMillis;
    }
}
