package io.balsa.etcd.server;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.balsa.etcd.proto.HealthResponse;
import io.balsa.etcd.rpc.Errors;
import io.balsa.etcd.rpc.Method;
import io.balsa.etcd.rpc.RpcError;
import io.balsa.etcd.rpc.RpcException;
import io.balsa.etcd.rpc.StatusCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * etcd's JSON gateway: protobuf's JSON mapping with the original field names. The requests of a stream are consecutive objects,
 * and its responses are lines of the form <code>{"result":...}</code>.
 */
final class JsonWire implements Wire {
    /** Leaves room for the largest gRPC message in base64. */
    static final int MESSAGE_BYTES_MAX = GrpcWire.MESSAGE_BYTES_MAX / 2 * 3;

    private static final int REASON_CHARS_MAX = 300;
    private static final CharSequence CONTENT_TYPE = HttpHeaders.createOptimized("application/json");
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private final HttpServerResponse response;
    private final boolean streams;
    private final JsonSplitter splitter = new JsonSplitter();

    JsonWire(HttpServerResponse response, Method.Kind kind) {
        this.response = response;
        this.streams = kind.streamsResponses();
        response.putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPE);
    }

    @Override
    @SuppressWarnings("unchecked") // A message's builder builds that message's type.
    public <Q extends Message> @Nullable Q parse(InputBuffer input, Q prototype) {
        try {
            int length = splitter.objectLength(input);
            if ((length < 0 ? input.size() : length) > MESSAGE_BYTES_MAX) {
                throw new RpcException(Errors.REQUEST_TOO_LARGE);
            }
            if (length < 0) {
                return null;
            }
            Message.Builder builder = prototype.newBuilderForType();
            ByteBuffer text = input.take(length);
            PARSER.merge(
                    new String(text.array(), text.arrayOffset() + text.position(), length, StandardCharsets.UTF_8),
                    builder);
            return (Q) builder.build();
        } catch (InvalidProtocolBufferException | IllegalArgumentException invalid) {
            throw new RpcException(malformed(String.valueOf(invalid.getMessage())));
        }
    }

    /** The parser copies the text into a string, and again into a tree. */
    @Override
    public long parsingBytes(int bodyBytes) {
        return 2L * bodyBytes;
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

    @Override
    public int estimateBytes(Message message) {
        return (int) Math.min(Integer.MAX_VALUE, 256 + message.getSerializedSize() * 3L / 2);
    }

    @Override
    public void encode(Message message, ByteBuf out) {
        if (streams && !response.headWritten()) {
            response.setChunked(true);
        }
        if (message instanceof HealthResponse health && !Boolean.parseBoolean(health.getHealth())) {
            response.setStatusCode(StatusCode.UNAVAILABLE.httpStatus); // Load balancers look only at the status.
        }
        try (Writer text = new OutputStreamWriter(new ByteBufOutputStream(out), StandardCharsets.UTF_8)) {
            text.write(streams ? "{\"result\":" : "");
            PRINTER.appendTo(message, text);
            text.write(streams ? "}\n" : "");
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        if (!streams) {
            response.putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(out.readableBytes()));
        }
    }

    @Override
    public Future<Void> finish(@Nullable Buffer last) {
        return last == null ? response.end() : response.end(last);
    }

    /** Versions of the gateway name the fields differently, and clients read either form, so both are sent. */
    @Override
    public Future<Void> fail(RpcError error) {
        if (!response.headWritten()) {
            response.setStatusCode(error.code().httpStatus);
        }
        JsonObject status = new JsonObject().put("code", error.code().number).put("message", error.message());
        if (!streams) {
            return response.end(status.put("error", error.message()).toBuffer());
        }
        status.put("grpc_code", error.code().number).put("http_code", error.code().httpStatus);
        return response.end(new JsonObject().put("error", status).toBuffer().appendString("\n"));
    }
}
