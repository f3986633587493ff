package io.balsa.http;

import io.balsa.admission.ResponseMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.ByteBuffer;

/**
 * An answer without a length, sent in pieces as fast as the client reads them: for what is large, and for what goes on. Begun by
 * {@link Response#stream}. A {@link Source} writes while {@link #isWritable}, and is called when it may go on, so that a client
 * that reads slowly costs no more memory than one that does not.
 *
 * <p>Owned by the event loop of its connection. A source whose pieces come from elsewhere gets there by {@link Exchange#resume}.
 */
public final class ResponseStream {
    /** Where the pieces come from. All calls come on the event loop. */
    public interface Source {
        /**
         * The client takes more: called once at the beginning, and again each time that {@link #isWritable} was false and is true.
         * Writes what there is. What comes later may be written then, if the stream is still writable.
         */
        void proceed(ResponseStream stream);

        /** The server stops. A stream that has no end of its own should {@link #end} here; others have some seconds to finish. */
        default void stopping(ResponseStream stream) {}

        /**
         * Whether a client can reconnect and continue. Such a stream counts against the {@link ResponseMemory}, and is disconnected
         * when a piece does not fit. Other sources must limit their own number.
         */
        default boolean isResumable() {
            return false;
        }

        /** It is over, because it was ended or the client is gone. Called once; lets go of what the source holds. */
        void closed();
    }

    private final Exchange exchange;
    private final Connection connection;
    private final Source source;
    private final int status;

    private boolean begun;
    private boolean over;

    ResponseStream(Exchange exchange, Source source, int status) {
        this.exchange = exchange;
        this.connection = exchange.connection;
        this.source = source;
        this.status = status;
    }

    /** Whether the client takes more now. False also before all earlier requests of the connection are answered, and at the end. */
    public boolean isWritable() {
        return begun && !over && connection.isWritable();
    }

    /**
     * Sends the remaining bytes of {@code piece}, which must not change any more. Only once {@link Source#proceed} was called; then
     * also when it is not writable, for a piece that is already there. Does nothing when it is over.
     */
    public void write(ByteBuffer piece) {
        if (!begun) {
            throw new IllegalStateException("the stream cannot be used before Source.proceed is called");
        }
        if (!over && piece.hasRemaining()) { // An empty chunk would be the last one.
            ByteBuf content = Unpooled.wrappedBuffer(piece);
            ByteBuf held = source.isResumable() ? connection.hold(content, false) : content;
            if (held == null) {
                abandon();
                connection.abort();
            } else {
                connection.write(new DefaultHttpContent(held));
            }
        }
    }

    /** There are no more pieces. */
    public void end() {
        if (!begun) {
            throw new IllegalStateException("the stream cannot be used before Source.proceed is called");
        }
        if (!over) {
            connection.write(LastHttpContent.EMPTY_LAST_CONTENT);
            close(status);
            connection.ended(exchange);
        }
    }

    /** Its header is sent. */
    void begin() {
        begun = true;
        proceed();
        if (connection.isShuttingDown()) {
            stopping();
        }
    }

    /** The client takes more. */
    void proceed() {
        if (isWritable()) {
            exchange.run(() -> source.proceed(this));
        }
    }

    void stopping() {
        if (begun && !over) {
            exchange.run(() -> source.stopping(this));
        }
    }

    /** The connection is closed. Counted as 499, as some proxies do. */
    void abandon() {
        if (!over) {
            close(499);
        }
    }

    private void close(int counted) {
        over = true;
        exchange.settle(counted);
        source.closed();
    }
}
