package io.balsa.port.etcd.server;

import com.google.protobuf.Message;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.RpcException;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;

/** Splits the body of one call into messages and parses them. Invalid input causes an {@link RpcException}. */
interface RequestDecoder {
    /**
     * Returns the length of the next message with its framing, or -1 if it is incomplete. The caller removes a complete
     * message from the input before it calls this again.
     */
    int nextLength(InputBuffer input);

    /** Returns the message length given in the body's first chunk, or 0 if it gives none. */
    int announcedLength(Buffer firstChunk);

    /** Returns the size after decompression of a message that {@link #nextLength} has found, or 0 if it is not compressed. */
    int inflatedLength(InputBuffer input, int length);

    /** Parses a message that {@link #nextLength} has found. Unknown fields are skipped. */
    <Q extends Message> Q parse(ByteBuffer message, Q prototype);

    /** Returns the request of a unary call whose body was empty. */
    <Q extends Message> Q missing(Q prototype);

    /** Returns an error for bytes that are not a valid request. */
    RpcError malformed(String reason);

    /** Returns how many copies of a message, apart from the body itself, may exist while it is parsed and handled. */
    int copies();

    /** Returns the size up to which a message is so cheap to parse that it need not wait for a time slice. */
    int cheapBytesMax();
}
