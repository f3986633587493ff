package io.balsa.port.etcd.server;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.balsa.port.etcd.rpc.RpcError;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** gRPC over HTTP/2: each message follows a compression flag and a four-byte length, and the status is in the trailers. */
final class GrpcWire implements Wire {
    static final int PREFIX_BYTES = 5;
    static final CharSequence ENCODING = HttpHeaders.createOptimized("grpc-encoding");
    private static final String TYPE = "application/grpc";
    private static final CharSequence CONTENT_TYPE = HttpHeaders.createOptimized(TYPE);
    private static final CharSequence STATUS = HttpHeaders.createOptimized("grpc-status");
    private static final CharSequence MESSAGE = HttpHeaders.createOptimized("grpc-message");
    private static final CharSequence OK = HttpHeaders.createOptimized("0");

    private final HttpServerResponse response;

    GrpcWire(HttpServerRequest request) {
        response = request.response();
        response.putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPE);
        if (request.getHeader(ENCODING) != null) {
            response.putHeader("grpc-accept-encoding", "gzip");
        }
    }

    static boolean accepts(@Nullable String contentType) {
        return contentType != null
                && (contentType.equals(TYPE)
                        || contentType.startsWith(TYPE + "+proto")
                        || contentType.startsWith(TYPE + ";"));
    }

    @Override
    public int estimateBytes(Message message) {
        return PREFIX_BYTES + message.getSerializedSize();
    }

    @Override
    public void encode(Message message, ByteBuf out) {
        out.writeByte(0).writeInt(message.getSerializedSize());
        append(message, out);
    }

    @Override
    public void beginList(Message head, FieldDescriptor field, int restBytes, ByteBuf out) {
        out.writeByte(0).writeInt(head.getSerializedSize() + restBytes);
        append(head, out);
    }

    @Override
    public void encodeElement(FieldDescriptor field, Message element, boolean first, ByteBuf out) {
        appendVarint(field.getNumber() << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED, out);
        appendVarint(element.getSerializedSize(), out);
        append(element, out);
    }

    @Override
    public void endList(Message tail, ByteBuf out) {
        append(tail, out);
    }

    private static void appendVarint(int value, ByteBuf out) {
        int rest = value;
        for (; rest > 0x7f; rest >>>= 7) {
            out.writeByte(rest | 0x80);
        }
        out.writeByte(rest);
    }

    private static void append(Message message, ByteBuf out) {
        int size = message.getSerializedSize();
        out.ensureWritable(size);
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
