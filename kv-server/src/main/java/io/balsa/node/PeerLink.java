package io.balsa.node;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One connection to another server, as forwarding uses it. Calls and callbacks run on the Raft thread. */
public interface PeerLink {
    /** How the peer accepts forwarded requests. */
    enum State {
        /** Not known yet. */
        NEGOTIATING,
        /** By {@link #send}. */
        BATCHES,
        /** Writes only, by {@link #ask}: it runs release 3fc103a. */
        SINGLE_WRITES,
        /** Not at all: it runs release 2a941bb. */
        UNSUPPORTED,
        /** The connection is lost. The next one has a new link. */
        CLOSED
    }

    State state();

    /** Returns false while the socket's buffer is full. */
    boolean isWritable();

    /** Sends a frame of requests. */
    void send(ByteBuffer requests);

    /** Sets the receiver of result frames. A frame is valid only during the call. */
    void onResults(Consumer<ByteBuffer> receiver);

    /** Sends a single request; {@code reply} gets null if no response arrives. */
    void ask(byte[] request, long timeoutMillis, Consumer<byte @Nullable []> reply);
}
