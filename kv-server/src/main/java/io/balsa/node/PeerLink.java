package io.balsa.node;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** A connection to another server for forwarding client requests. Calls and callbacks run on the Raft thread. */
public interface PeerLink {
    /** Whether the peer accepts forwarded requests. */
    enum State {
        /** The peer has not agreed yet. */
        NEGOTIATING,
        /** The peer accepts batches of requests through {@link #send}. */
        OPEN,
        /** The connection is closed. A reconnection creates a new link. */
        CLOSED
    }

    State state();

    /** Returns whether more may be sent, which is false while the socket's write buffer is full. */
    boolean isWritable();

    void send(ByteBuffer requests);

    /** Sets the receiver of result frames. A frame is valid only during the call. */
    void onResults(Consumer<ByteBuffer> receiver);
}
