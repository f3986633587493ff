package io.balsa.port.http.server;

import io.balsa.port.admission.ResponseMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.http.HttpServerResponse;
import java.nio.ByteBuffer;

/**
 * A response body of unknown length, for large or endless responses; see {@link Response#stream}. A {@link Source}
 * writes while {@link #isWritable} and is called back when it may resume, so a slow client costs no extra memory.
 *
 * <p>Owned by the event loop of its connection. A source that gets data on another thread uses {@link Exchange#resume}.
 */
public final class ResponseStream {
    /** Produces the chunks. All methods are called on the event loop. */
    public interface Source {
        /**
         * Writes the available data. Called once at the start, and whenever the stream becomes writable again. The
         * source may also write later, while the stream is still writable.
         */
        void proceed(ResponseStream stream);

        /** Called when the server stops. An endless stream should {@link #end}; others get some seconds to finish. */
        default void stopping(ResponseStream stream) {}

        /**
         * Returns whether a client can reconnect and resume this stream. If so, its chunks count against the
         * {@link ResponseMemory}, and the client is disconnected when a chunk does not fit. If not, the code that
         * creates such streams must limit how many are open.
         */
        default boolean isResumable() {
            return false;
        }

        /** Returns whether the stream ends without waiting for events, so that it outlasts the client's input. */
        default boolean isDownload() {
            return false;
        }

        /** Releases the source's resources. Called once, when the stream ends or the client disconnects. */
        void closed();
    }

    private final Exchange exchange;
    private final Connection connection;
    private final Source source;
    private final int status;

    private boolean started;
    private boolean ended;

    ResponseStream(Exchange exchange, Source source, int status) {
        this.exchange = exchange;
        this.connection = exchange.connection;
        this.source = source;
        this.status = status;
    }

    /** Returns whether the client accepts more data. False before the stream has started and after it has ended. */
    public boolean isWritable() {
        return started && !ended && connection.isWritable();
    }

    /**
     * Sends the remaining bytes of {@code chunk}, which must not change afterwards. Allowed after the first
     * {@link Source#proceed}, even if the stream is not writable. Does nothing once the stream has ended.
     */
    public void write(ByteBuffer chunk) {
        if (!started) {
            throw new IllegalStateException("the stream cannot be used before Source.proceed is called");
        }
        if (!ended && chunk.hasRemaining()) { // An empty chunk would end the body.
            ByteBuf content = Unpooled.wrappedBuffer(chunk);
            ByteBuf held = source.isResumable() ? connection.hold(content, false) : content;
            if (held == null) {
                abort();
            } else {
                connection.write(held, exchange.request().response()::write);
            }
        }
    }

    /** Closes the connection, so that the client sees a truncated body. */
    public void abort() {
        abandon();
        connection.abort();
    }

    public void end() {
        if (!started) {
            throw new IllegalStateException("the stream cannot be used before Source.proceed is called");
        }
        if (!ended) {
            close(status);
            connection.end(exchange, Unpooled.EMPTY_BUFFER);
        }
    }

    /** Sends the head of the response, and starts the source in a later task. */
    void open() {
        if (connection.isClosed()) {
            abandon();
            return;
        }
        connection.beginStream();
        HttpServerResponse response = exchange.request().response().drainHandler(drained -> {
            connection.timeouts.resetStallTimer();
            proceed();
        });
        connection.write(Unpooled.EMPTY_BUFFER, response::write); // writeHead would use chunks for HTTP/1.0 too.
        exchange.dispatcher.context.runOnContext(_ -> begin());
        connection.closeIfDeserted();
    }

    boolean isDownload() {
        return source.isDownload();
    }

    private void begin() {
        started = true;
        proceed();
        if (connection.isShuttingDown()) {
            stopping();
        }
    }

    private void proceed() {
        if (isWritable()) {
            exchange.run(() -> source.proceed(this));
        }
    }

    void stopping() {
        if (started && !ended) {
            exchange.run(() -> source.stopping(this));
        }
    }

    /** Ends the stream because the connection has closed. Metrics count it as 499. */
    void abandon() {
        if (!ended) {
            close(499);
        }
    }

    private void close(int recordedStatus) {
        ended = true;
        exchange.complete(recordedStatus);
        source.closed();
    }
}
