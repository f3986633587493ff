package io.balsa.port.etcd.server;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.balsa.port.etcd.rpc.RpcError;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/** Encodes the responses of one call, as gRPC or as JSON. */
interface Wire {

    /** Returns about how many bytes {@link #encode} will write. */
    int estimateBytes(Message response);

    /** Appends a response to {@code out}, and sets the HTTP headers if it is the first. */
    void encode(Message response, ByteBuf out);

    /** Ends a successful response, after {@code last}. */
    Future<Void> finish(@Nullable Buffer last);

    /** Ends the response with an error. */
    Future<Void> fail(RpcError error);

    /**
     * Like {@link #encode}, for the part of a response that precedes the elements of a repeated field.
     *
     * @param restBytes the size of the elements and of the fields after them, which only gRPC announces
     */
    void beginList(Message head, FieldDescriptor field, int restBytes, ByteBuf out);

    /** Appends an element of a repeated field. */
    void encodeElement(FieldDescriptor field, Message element, boolean first, ByteBuf out);

    /** Appends what follows the elements: the fields of {@code tail}, and the end of the response. */
    void endList(Message tail, ByteBuf out);
}
