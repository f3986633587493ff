package io.balsa.etcd.server;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.balsa.etcd.rpc.RpcError;
import io.balsa.etcd.rpc.RpcException;
import io.balsa.etcd.rpc.StatusCode;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** gRPC over HTTP/2: each message follows a compression flag and a four-byte length, and the status is in the trailers. */
final class GrpcWire implements Wire {
    /** The same as etcd's default: requests of 1.5 MiB, plus 0.5 MiB of overhead. */
    static final int MESSAGE_BYTES_MAX = 2 << 20;

    private static final int PREFIX_BYTES = 5;
    private static final String TYPE = "application/grpc";
    private static final CharSequence CONTENT_TYPE = HttpHeaders.createOptimized(TYPE);
    private static final CharSequence STATUS = HttpHeaders.createOptimized("grpc-status");
    private static final CharSequence MESSAGE = HttpHeaders.createOptimized("grpc-message");
    private static final CharSequence OK = HttpHeaders.createOptimized("0");

    private final HttpServerResponse response;

    GrpcWire(HttpServerResponse response) {
        this.response = response;
        response.putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPE);
    }

    static boolean accepts(@Nullable String contentType) {
        return contentType != null
                && (contentType.equals(TYPE)
                        || contentType.startsWith(TYPE + "+proto")
                        || contentType.startsWith(TYPE + ";"));
    }

    @Override
    @SuppressWarnings("unchecked") // A message's parser returns that message's type.
    public <Q extends Message> @Nullable Q parse(InputBuffer input, Q prototype) {
        if (input.size() < PREFIX_BYTES) {
            return null;
        }
        if (input.get(0) != 0) {
            throw new RpcException(
                    input.get(0) == 1
                            ? StatusCode.UNIMPLEMENTED.error("grpc: compressed messages are not supported")
                            : malformed("invalid compression flag " + input.get(0)));
        }
        long length = 0;
        for (int i = 1; i < PREFIX_BYTES; i++) {
            length = length << 8 | Byte.toUnsignedInt(input.get(i));
        }
        if (length > MESSAGE_BYTES_MAX) {
            throw new RpcException(StatusCode.RESOURCE_EXHAUSTED.error(
                    "grpc: received message larger than max (" + length + " vs. " + MESSAGE_BYTES_MAX + ")"));
        }
        if (input.size() < PREFIX_BYTES + length) {
            return null;
        }
        ByteBuffer frame = input.take(PREFIX_BYTES + (int) length);
        try {
            return (Q) prototype.getParserForType().parseFrom(frame.position(frame.position() + PREFIX_BYTES));
        } catch (InvalidProtocolBufferException invalid) {
            throw new RpcException(malformed(String.valueOf(invalid.getMessage())));
        }
    }

    @Override
    public long parsingBytes(int bodyBytes) {
        return 0;
    }

    @Override
    public <Q extends Message> Q missing(Q prototype) {
        throw new RpcException(malformed("the call has no request message"));
    }

    @Override
    public RpcError malformed(String reason) {
        return StatusCode.INTERNAL.error("grpc: malformed request: " + reason);
    }

    @Override
    public int estimateBytes(Message message) {
        return PREFIX_BYTES + message.getSerializedSize();
    }

    @Override
    public void encode(Message message, ByteBuf out) {
        int size = message.getSerializedSize();
        out.writeByte(0).writeInt(size).ensureWritable(size);
        CodedOutputStream coded = CodedOutputStream.newInstance(out.nioBuffer(out.writerIndex(), size));
        try {
            message.writeTo(coded);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        out.writerIndex(out.writerIndex() + size);
    }

    @Override
    public Future<Void> finish(@Nullable Buffer last) {
        response.putTrailer(STATUS, OK);
        return last == null ? response.end() : response.end(last);
    }

    @Override
    public Future<Void> fail(RpcError error) {
        // Before the first response, gRPC puts the status into the only header block ("Trailers-Only").
        (response.headWritten() ? response.trailers() : response.headers())
                .set(STATUS, Integer.toString(error.code().number))
                .set(MESSAGE, percentEncoded(error.message()));
        return response.end();
    }

    private static String percentEncoded(String message) {
        StringBuilder encoded = new StringBuilder(message.length());
        for (byte b : message.strip().getBytes(StandardCharsets.UTF_8)) {
            if (b >= ' ' && b <= '~' && b != '%') {
                encoded.append((char) b);
            } else {
                encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return encoded.toString();
    }
}
