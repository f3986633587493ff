package io.balsa.benchmarks.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles the responses of one gRPC call from its HTTP/2 data frames. Each message follows a flag byte and a length
 * of four bytes. Confined to the connection's thread.
 */
final class ResponseStream<T> {
    static final int PREFIX_BYTES = 5;

    private final boolean unary;
    private final Parser<T> parser;
    private final Consumer<T> onResponse;
    private final Consumer<String> onFailure;

    /** The prefix or message that is being received. */
    private byte[] part = new byte[PREFIX_BYTES];

    private int filled;
    private boolean inMessage;
    /** The response of a unary call. It is delivered only after the trailers have confirmed the success. */
    private @Nullable T response;

    private boolean ended;

    ResponseStream(boolean unary, Parser<T> parser, Consumer<T> onResponse, Consumer<String> onFailure) {
        this.unary = unary;
        this.parser = parser;
        this.onResponse = onResponse;
        this.onFailure = onFailure;
    }

    void read(ByteBuf data) {
        while (!ended && (data.isReadable() || filled == part.length)) {
            int bytes = Math.min(data.readableBytes(), part.length - filled);
            data.readBytes(part, filled, bytes);
            filled += bytes;
            if (filled == part.length) {
                if (inMessage) {
                    parse(part);
                }
                part = new byte[inMessage ? PREFIX_BYTES : ByteBuffer.wrap(part).getInt(1)];
                filled = 0;
                inMessage = !inMessage;
            }
        }
    }

    private void parse(byte[] message) {
        CodedInputStream input = UnsafeByteOperations.unsafeWrap(message).newCodedInput();
        input.enableAliasing(true);
        try {
            T parsed = parser.parseFrom(input);
            if (unary) {
                response = parsed;
            } else {
                onResponse.accept(parsed);
            }
        } catch (InvalidProtocolBufferException malformed) {
            fail("malformed response");
        }
    }

    /** Ends the call with the {@code grpc-status} and {@code grpc-message} of its trailers. */
    void end(String status, String message) {
        if (!status.equals("0")) {
            fail("gRPC status " + status + ": " + message);
        } else if (response == null) {
            fail("the server ended the call");
        } else if (!ended) {
            ended = true;
            onResponse.accept(response);
        }
    }

    /** Reports a failure, unless the call has already ended. */
    void fail(String reason) {
        if (!ended) {
            ended = true;
            onFailure.accept(reason);
        }
    }
}
