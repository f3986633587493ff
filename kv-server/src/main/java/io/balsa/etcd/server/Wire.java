package io.balsa.etcd.server;

import com.google.protobuf.Message;
import io.balsa.etcd.rpc.RpcError;
import io.balsa.etcd.rpc.RpcException;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/** The encoding of one call: gRPC or JSON. Parsing methods throw {@link RpcException}. */
interface Wire {
    /** Removes and returns the next request, or returns null if it is incomplete. */
    <Q extends Message> @Nullable Q parse(InputBuffer input, Q prototype);

    /** Returns the request of a unary call whose body was empty. */
    <Q extends Message> Q missing(Q prototype);

    /** Returns an error for bytes that are not a valid request. */
    RpcError malformed(String reason);

    /** Returns about how many bytes {@link #encode} will write. */
    int estimateBytes(Message response);

    /** Appends a response to {@code out}, and sets the HTTP headers if it is the first. */
    void encode(Message response, ByteBuf out);

    /** Ends a successful response, after {@code last}. */
    Future<Void> finish(@Nullable Buffer last);

    /** Ends the response with an error. */
    Future<Void> fail(RpcError error);

    /** Returns the heap that parsing {@code bodyBytes} takes in addition to the body and the message. */
    long parsingBytes(int bodyBytes);
}
