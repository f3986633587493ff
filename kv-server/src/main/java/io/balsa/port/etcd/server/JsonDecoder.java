package io.balsa.port.etcd.server;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.StatusCode;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Decodes the requests of etcd's JSON gateway: consecutive objects in protobuf's JSON mapping. */
final class JsonDecoder implements RequestDecoder {
    /** Leaves room for the largest gRPC message in base64. */
    static final int MESSAGE_BYTES_MAX = GrpcDecoder.MESSAGE_BYTES_MAX / 2 * 3;

    private static final int REASON_CHARS_MAX = 300;
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

    private final JsonSplitter splitter = new JsonSplitter();
    private final int messageBytesMax;

    JsonDecoder(int messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
    }

    @Override
    public int nextLength(InputBuffer input) {
        int length;
        try {
            length = splitter.objectLength(input);
        } catch (IllegalArgumentException invalid) {
            throw new RpcException(malformed(String.valueOf(invalid.getMessage())));
        }
        if ((length < 0 ? input.size() : length) > messageBytesMax) {
            throw new RpcException(Errors.REQUEST_TOO_LARGE);
        }
        return length;
    }

    @Override
    public int announcedLength(Buffer firstChunk) {
        return 0;
    }

    @Override
    public int inflatedLength(InputBuffer input, int length) {
        return 0;
    }

    @Override
    @SuppressWarnings("unchecked") // A message's builder builds that message's type.
    public <Q extends Message> Q parse(ByteBuffer message, Q prototype) {
        Message.Builder builder = prototype.newBuilderForType();
        String json = new String(
                message.array(),
                message.arrayOffset() + message.position(),
                message.remaining(),
                StandardCharsets.UTF_8);
        try {
            PARSER.merge(json, builder);
            JsonEnums.check(json, prototype.getDescriptorForType());
        } catch (IOException | IllegalArgumentException invalid) {
            throw new RpcException(malformed(String.valueOf(invalid.getMessage())));
        }
        return (Q) builder.build();
    }

    @Override
    public <Q extends Message> Q missing(Q prototype) {
        return prototype;
    }

    @Override
    public RpcError malformed(String reason) {
        String shown = reason.length() > REASON_CHARS_MAX ? reason.substring(0, REASON_CHARS_MAX) + "..." : reason;
        return StatusCode.INVALID_ARGUMENT.error("invalid JSON request: " + shown);
    }

    /** Returns how many copies of a request exist during parsing: one as a string, and one as a JSON tree. */
    @Override
    public int copies() {
        return 2;
    }

    /** The JSON parser sets each field by reflection, so a transaction of a few kilobytes takes milliseconds. */
    @Override
    public int cheapBytesMax() {
        return 1 << 10;
    }
}
