package io.balsa.port.etcd.server;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.balsa.base.platform.VertxInternals;
import io.balsa.port.admission.ResponseMemory;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes the responses of one call, and counts them as response memory until they are sent. Owned by the call's event loop. */
final class ResponseWriter {
    private static final int HIGH_WATER_BYTES = 256 << 10;
    private static final int LOW_WATER_BYTES = 64 << 10;

    /** Larger responses are kept outside the heap. */
    private static final int HEAP_RESPONSE_BYTES_MAX = 512;

    /** Responses are written in slices, which show a slow client's progress and bound the copies that TLS makes. */
    private static final int SLICE_BYTES = 64 << 10;

    private static final int WRITING_BYTES_MAX = 2 * SLICE_BYTES;

    /**
     * The same limit for a gRPC call's only response, which would otherwise need many passes of a busy event loop. HTTP/2
     * holds the slices back until the socket is writable, so TLS makes no more copies.
     */
    private static final int REPLY_WRITING_BYTES_MAX = 16 * SLICE_BYTES;

    /**
     * The bytes added to each response's size in the memory budget, to cover its Java objects. The value is
     * deliberately several times their real size, so that many small responses cannot fill the whole budget, which is
     * half of the heap.
     */
    private static final int OVERHEAD_BYTES = 2 << 10;

    /** An encoded response, or a part of one, and the bytes to release from the memory budget when it has been sent. */
    private record Part(ByteBuf bytes, int chargedBytes) {}

    final Wire wire;
    final ResponseMemory memory;

    private final ClientConnection connection;
    private final HttpServerResponse response;
    private final boolean countsBandwidth;
    private final Runnable onProgress;
    private final ArrayDeque<Part> queue = new ArrayDeque<>(0);

    /** Ends the response once the queue is empty. */
    private @Nullable Supplier<Future<Void>> ending;

    private long unsentBytes;
    private int writingBytes;
    private int writingBytesMax = WRITING_BYTES_MAX;

    private int writes;
    private long lastProgressMillis;
    private boolean full;

    /** {@code onProgress} runs when the writer stops being full, and when it has nothing left to send. */
    ResponseWriter(
            ClientConnection connection,
            HttpServerResponse response,
            Wire wire,
            Method<?, ?> method,
            Runnable onProgress) {
        // As on the HTTP port, watches and snapshots are exempt. Counting them would only block the client's other
        // calls.
        this.countsBandwidth = method.kind() != Method.Kind.BIDIRECTIONAL && !method.equals(Methods.SNAPSHOT);
        this.connection = connection;
        this.response = response;
        this.wire = wire;
        this.memory = connection.dispatcher.environment.budgets().memory();
        this.onProgress = onProgress;
    }

    ByteBuf newBuffer(int capacity) {
        return connection.allocator().directBuffer(capacity);
    }

    /**
     * Writes the last response.
     *
     * @param mayRetry whether the client can simply repeat the call
     * @return false, having written nothing, if response memory is exhausted
     */
    boolean reply(Message message, boolean mayRetry) {
        int estimate = wire.estimateBytes(message);
        if (estimate <= HEAP_RESPONSE_BYTES_MAX && queue.isEmpty()) {
            writeSmall(message, estimate, true);
            return true;
        }
        if (estimate >= ResponseMemory.LARGE_BYTES) {
            if (!memory.tryAddUnsent(estimate, mayRetry)) {
                return false;
            }
            memory.addUnsent(-estimate);
        } else if (connection.unsentBytes > LOW_WATER_BYTES && memory.isExhausted()) {
            return false;
        }
        if (wire instanceof GrpcWire && !memory.isScarce()) {
            writingBytesMax = REPLY_WRITING_BYTES_MAX;
        }
        write(encoded(message, estimate));

        finish();
        return true;
    }

    /** Writes a response of a stream. Returns false, having written nothing, if it is large and does not fit. */
    boolean send(Message message) {
        int estimate = wire.estimateBytes(message);
        if (estimate <= HEAP_RESPONSE_BYTES_MAX && queue.isEmpty()) {
            writeSmall(message, estimate, false);
            return true;
        }
        ByteBuf bytes = encoded(message, estimate);
        if (estimate < ResponseMemory.LARGE_BYTES) {
            write(bytes);
            return true;
        }
        ByteBuf shared = connection.dispatcher.bodies.hold(bytes, true);
        bytes.release();
        if (shared != null) {
            enqueue(shared, OVERHEAD_BYTES);
        }
        return shared != null;
    }

    /**
     * Writes one streamed response: {@code head}, followed by the encoded {@code elements} of its repeated
     * {@code field}. Releases {@code elements}.
     */
    void sendList(Message head, FieldDescriptor field, ByteBuf elements) {
        int size = elements.readableBytes();
        boolean large = size >= ResponseMemory.LARGE_BYTES;
        ByteBuf bytes = newBuffer(wire.estimateBytes(head) + (large ? 0 : size));
        wire.beginList(head, field, size, bytes);
        if (large) {
            write(bytes);
            writeShared(elements);
            bytes = newBuffer(0);
        } else {
            bytes.writeBytes(elements);
            elements.release();
        }
        wire.endList(head.getDefaultInstanceForType(), bytes);
        write(bytes);
    }

    /**
     * Writes the bytes from a shared buffer. Watchers of the same keys send equal events, so one copy serves them all.
     */
    private void writeShared(ByteBuf bytes) {
        ByteBuf shared = connection.dispatcher.bodies.share(bytes);
        if (shared == null) {
            write(bytes);
        } else {
            bytes.release();
            enqueue(shared, OVERHEAD_BYTES);
        }
    }

    private ByteBuf encoded(Message message, int estimate) {
        ByteBuf bytes = newBuffer(estimate);
        wire.encode(message, bytes);
        return bytes;
    }

    private void writeSmall(Message message, int estimate, boolean last) {
        ByteBuf bytes = VertxInternals.heapBuffer(estimate);
        wire.encode(message, bytes);
        Buffer buffer = VertxInternals.buffer(bytes);
        int size = buffer.length();
        add(size, size + OVERHEAD_BYTES);
        writes++;
        (last ? wire.finish(buffer) : response.write(buffer))
                .onComplete((_, failure) -> sent(size, size + OVERHEAD_BYTES));
    }

    /** Writes encoded bytes, even if that exceeds the memory budget, and releases the buffer. */
    void write(ByteBuf bytes) {
        if (bytes.isReadable()) {
            enqueue(bytes, bytes.capacity() + OVERHEAD_BYTES);
        } else {
            bytes.release();
        }
    }

    private void enqueue(ByteBuf bytes, int chargedBytes) {
        add(bytes.readableBytes(), chargedBytes);
        queue.add(new Part(bytes, chargedBytes));
        drain();
    }

    private void drain() {
        while (!queue.isEmpty() && writingBytes < writingBytesMax) {
            ByteBuf first = queue.getFirst().bytes();
            ByteBuf slice = first.readRetainedSlice(Math.min(SLICE_BYTES, first.readableBytes()));
            int chargedBytes = 0;
            if (!first.isReadable()) {
                chargedBytes = queue.removeFirst().chargedBytes();
                first.release();
            }
            writeSlice(slice, chargedBytes);
        }
        Supplier<Future<Void>> end = ending;
        if (end != null && queue.isEmpty()) {
            ending = null;
            add(0, OVERHEAD_BYTES);
            writes++;
            end.get().onComplete((_, failure) -> sent(0, OVERHEAD_BYTES));
        }
    }

    private void writeSlice(ByteBuf slice, int chargedBytes) {
        int size = slice.readableBytes();
        writingBytes += size;
        writes++;
        Runnable release = () -> {
            slice.release();
            writingBytes -= size;
            if (!queue.isEmpty()) {
                // Continue later: outside Netty's write loop, and after the event loop has served its other sockets.
                var _ = connection.dispatcher.loop.schedule(this::drain, 0, TimeUnit.MILLISECONDS);
            }
            sent(size, chargedBytes);
        };
        // If the stream is reset, the write fails immediately, but the socket's queue may still hold part of the slice.
        // So after a failure, release the slice only when the connection's pending writes have finished.
        response.write(VertxInternals.buffer(slice))
                .onSuccess(_ -> release.run())
                .onFailure(failure -> connection.afterPendingWrites(release));
    }

    void finish() {
        ending = () -> wire.finish(null);
        drain();
    }

    void fail(RpcError error) {
        ending = () -> wire.fail(error);
        drain();
    }

    /** Frees what has not been written yet, because the client is gone. */
    void discard() {
        ending = null;
        for (Part part = queue.poll(); part != null; part = queue.poll()) {
            change(-part.bytes().readableBytes(), -part.chargedBytes());
            part.bytes().release();
        }
    }

    private void add(int size, int chargedBytes) {
        if (isIdle()) {
            lastProgressMillis = CallDispatcher.nowMillis();
        }
        if (countsBandwidth) {
            connection.budget.countBytes(size);
        }
        change(size, chargedBytes);
        // While memory is scarce, send the next response only after the client has read the previous one.
        full |= unsentBytes + (long) HEAP_RESPONSE_BYTES_MAX * writes >= HIGH_WATER_BYTES || memory.isScarce();
    }

    private void sent(int size, int chargedBytes) {
        change(-size, -chargedBytes);
        writes--;
        if (!isIdle()) {
            lastProgressMillis = CallDispatcher.nowMillis();
        }
        if (isIdle()
                || (full
                        && unsentBytes + (long) HEAP_RESPONSE_BYTES_MAX * writes <= LOW_WATER_BYTES
                        && !memory.isScarce())) {
            full = false;
            onProgress.run();
        }
    }

    private void change(int size, int chargedBytes) {
        unsentBytes += size;
        connection.unsentBytes += size;
        memory.addUnsent(chargedBytes);
    }

    boolean isFull() {
        return full;
    }

    boolean isIdle() {
        return writes == 0 && queue.isEmpty();
    }

    /** Returns how long the client has read nothing although there is something to read. */
    long stalledMillis(long nowMillis) {
        return isIdle() ? 0 : nowMillis - lastProgressMillis;
    }
}
