package io.balsa.port.etcd.server;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.balsa.port.admission.LoopPacer;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.StatusCode;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** Decodes gRPC requests: each message follows a compression flag and a four-byte length. */
final class GrpcDecoder implements RequestDecoder {
    /** The same as etcd's default: requests of 1.5 MiB, plus 0.5 MiB of overhead. */
    static final int MESSAGE_BYTES_MAX = 2 << 20;

    /**
     * Limits the submessages of a request, since each takes only two bytes on the wire but becomes an object. The
     * largest legal transaction has about half as many.
     */
    private static final int NESTED_MESSAGES_MAX = 4_096;

    /** The limit on message nesting, above that of any legal transaction. */
    private static final int DEPTH_MAX = 100;

    /** gzip's header and trailer. The last four bytes are the original size, in little-endian order. */
    private static final int GZIP_BYTES_MIN = 18;

    private final int messageBytesMax;
    private final @Nullable String encoding;

    /** {@code encoding} is the call's {@code grpc-encoding} header. */
    GrpcDecoder(int messageBytesMax, @Nullable String encoding) {
        this.encoding = encoding;
        this.messageBytesMax = messageBytesMax;
    }

    @Override
    public int nextLength(InputBuffer input) {
        if (input.size() < GrpcWire.PREFIX_BYTES) {
            return -1;
        }
        long length = 0;
        for (int i = 1; i < GrpcWire.PREFIX_BYTES; i++) {
            length = length << 8 | Byte.toUnsignedInt(input.get(i));
        }
        int framed = framedLength(input.get(0), length);
        return input.size() < framed ? -1 : framed;
    }

    @Override
    public int announcedLength(Buffer firstChunk) {
        return firstChunk.length() < GrpcWire.PREFIX_BYTES
                ? 0
                : framedLength(firstChunk.getByte(0), firstChunk.getUnsignedInt(1));
    }

    private int framedLength(byte compression, long length) {
        if (compression == 1) {
            checkEncoding();
        } else if (compression != 0) {
            throw new RpcException(malformed("invalid compression flag " + compression));
        }
        if (length > messageBytesMax) {
            throw new RpcException(StatusCode.RESOURCE_EXHAUSTED.error(
                    "grpc: received message larger than max (" + length + " vs. " + messageBytesMax + ")"));
        }
        return GrpcWire.PREFIX_BYTES + (int) length;
    }

    private void checkEncoding() {
        if (encoding == null || encoding.equals("identity")) {
            throw new RpcException(malformed("a compressed message without grpc-encoding"));
        }
        if (!encoding.equals("gzip")) {
            throw new RpcException(StatusCode.UNIMPLEMENTED.error("grpc: the only supported grpc-encoding is gzip"));
        }
    }

    @Override
    public int inflatedLength(InputBuffer input, int length) {
        return input.get(0) == 0 ? 0 : declaredLength(input.view(GrpcWire.PREFIX_BYTES, length));
    }

    /** Reads the size from gzip's trailer, so that the memory can be charged in advance. {@link #inflate} enforces it. */
    private int declaredLength(ByteBuffer gzip) {
        if (gzip.remaining() < GZIP_BYTES_MIN) {
            throw new RpcException(malformed("the compressed message is truncated"));
        }
        long length = Integer.toUnsignedLong(Integer.reverseBytes(gzip.getInt(gzip.limit() - Integer.BYTES)));
        if (length > messageBytesMax) {
            throw new RpcException(
                    StatusCode.RESOURCE_EXHAUSTED.error("grpc: received message after decompression larger than max ("
                            + length + " vs. " + messageBytesMax + ")"));
        }
        return (int) length;
    }

    private ByteBuffer inflate(ByteBuffer gzip) throws IOException {
        byte[] message = new byte[declaredLength(gzip)];
        try (InputStream in = new SingleMemberStream(gzip)) {
            if (in.readNBytes(message, 0, message.length) < message.length || in.read() >= 0) {
                throw new IOException("the compressed message does not have the size that it declares");
            }
        }
        return ByteBuffer.wrap(message);
    }

    /**
     * Rejects gzip data that consists of several concatenated streams ("members" in RFC 1952). JDK 17 makes a recursive
     * call for each member, so many empty ones would overflow the stack.
     */
    private static final class SingleMemberStream extends GZIPInputStream {
        private boolean reading;

        SingleMemberStream(ByteBuffer gzip) throws IOException {
            super(new ByteArrayInputStream(gzip.array(), gzip.arrayOffset() + gzip.position(), gzip.remaining()));
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (reading) {
                throw new IOException("the compressed message has more than one gzip member");
            }
            reading = true;
            int count = super.read(bytes, offset, length);
            reading = false;
            return count;
        }
    }

    @Override
    @SuppressWarnings("unchecked") // A message's parser returns that message's type.
    public <Q extends Message> Q parse(ByteBuffer framed, Q prototype) {
        boolean compressed = framed.get() != 0;
        framed.getInt();
        try {
            ByteBuffer message = compressed ? inflate(framed) : framed;
            if (message.remaining() > 2 * NESTED_MESSAGES_MAX) {
                countNested(CodedInputStream.newInstance(message), prototype.getDescriptorForType(), 0, 0);
            }
            return (Q) DiscardUnknownFieldsParser.wrap(prototype.getParserForType())
                    .parseFrom(message);
        } catch (IOException invalid) {
            throw new RpcException(malformed(String.valueOf(invalid.getMessage())));
        }
    }

    /** Adds the messages within {@code type} to {@code counted} without creating them, and rejects too many. */
    private int countNested(CodedInputStream in, Descriptor type, int depth, int counted) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new RpcException(malformed("nested more than " + DEPTH_MAX + " levels deep"));
        }
        int total = counted;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED
                    ? type.findFieldByNumber(WireFormat.getTagFieldNumber(tag))
                    : null;
            if (field == null || field.getType() != FieldDescriptor.Type.MESSAGE) {
                if (!in.skipField(tag)) {
                    throw new RpcException(malformed("a group ends that has not begun"));
                }
            } else if (total == NESTED_MESSAGES_MAX) {
                throw new RpcException(Errors.TOO_MANY_OPERATIONS);
            } else {
                int outerLimit = in.pushLimit(in.readRawVarint32());
                total = countNested(in, field.getMessageType(), depth + 1, total + 1);
                in.popLimit(outerLimit);
            }
        }
        return total;
    }

    @Override
    public <Q extends Message> Q missing(Q prototype) {
        throw new RpcException(malformed("the call has no request message"));
    }

    @Override
    public RpcError malformed(String reason) {
        return StatusCode.INTERNAL.error("grpc: malformed request: " + reason);
    }

    /**
     * Returns 1, for the copy of the request in the command that is built from it. The parsed message is not counted,
     * because it replaces the request body in memory.
     */
    @Override
    public int copies() {
        return 1;
    }

    @Override
    public int cheapBytesMax() {
        return LoopPacer.SMALL_BODY_BYTES;
    }
}
