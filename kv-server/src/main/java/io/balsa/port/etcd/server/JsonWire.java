package io.balsa.port.etcd.server;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.balsa.base.json.JsonLine;
import io.balsa.etcd.proto.HealthResponse;
import io.balsa.etcd.proto.TextResponse;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.StatusCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * etcd's JSON gateway: protobuf's JSON mapping with the original field names. The responses of a stream are
 * lines of the form <code>{"result":...}</code>.
 */
final class JsonWire implements Wire {
    private static final long HTTP2_INTERNAL_ERROR = 2;
    private static final CharSequence CONTENT_TYPE = HttpHeaders.createOptimized("application/json");
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private final HttpServerResponse response;
    private final boolean streams;

    JsonWire(HttpServerResponse response, Method.Kind kind) {
        this.response = response;
        this.streams = kind.streamsResponses();
        response.putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPE);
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
        if (message instanceof TextResponse plain) {
            out.writeCharSequence(plain.getText(), StandardCharsets.UTF_8);
            response.setStatusCode(plain.getFailed() ? StatusCode.UNAVAILABLE.httpStatus : 200)
                    .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8")
                    .putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(out.readableBytes()));
            return;
        }
        if (message instanceof HealthResponse health && !Boolean.parseBoolean(health.getHealth())) {
            response.setStatusCode(StatusCode.UNAVAILABLE.httpStatus); // Load balancers look only at the status.
        }
        out.writeCharSequence(streams ? "{\"result\":" : "", StandardCharsets.UTF_8);
        print(message, out);
        out.writeCharSequence(streams ? "}\n" : "", StandardCharsets.UTF_8);
        if (!streams) {
            response.putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(out.readableBytes()));
        }
    }

    @Override
    public void beginList(Message head, FieldDescriptor field, int restBytes, ByteBuf out) {
        if (!response.headWritten()) {
            response.setChunked(true);
        }
        String fields = fieldsOf(head);
        out.writeCharSequence(
                (streams ? "{\"result\":{" : "{") + fields + (fields.isEmpty() ? "\"" : ",\"") + field.getName()
                        + "\":[",
                StandardCharsets.UTF_8);
    }

    @Override
    public void encodeElement(FieldDescriptor field, Message element, boolean first, ByteBuf out) {
        if (!first) {
            out.writeByte(',');
        }
        print(element, out);
    }

    @Override
    public void endList(Message tail, ByteBuf out) {
        String fields = fieldsOf(tail);
        out.writeCharSequence(
                (fields.isEmpty() ? "]" : "],") + fields + (streams ? "}}\n" : "}"), StandardCharsets.UTF_8);
    }

    /** Prints straight into the buffer, because a large message as a string would be outside every memory budget. */
    private static void print(Message message, ByteBuf out) {
        try (Writer text = new OutputStreamWriter(new ByteBufOutputStream(out), StandardCharsets.UTF_8)) {
            PRINTER.appendTo(message, text);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Returns a message's JSON object without its braces. */
    private static String fieldsOf(Message message) {
        try {
            String object = PRINTER.print(message);
            return object.substring(1, object.length() - 1);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    @Override
    public Future<Void> finish(@Nullable Buffer last) {
        return last == null ? response.end() : response.end(last);
    }

    /** Sends the error with the field names of both older and newer etcd gateways, because clients read either form. */
    @Override
    public Future<Void> fail(RpcError error) {
        if (!response.headWritten()) {
            response.setStatusCode(error.code().httpStatus);
        } else if (!streams) {
            return response.reset(HTTP2_INTERNAL_ERROR); // A part of the response has been sent with the status 200.
        }
        return response.end(streams ? streamError(error) : unaryError(error));
    }

    private static String unaryError(RpcError error) {
        return JsonLine.of(json -> {
            json.writeNumberProperty("code", error.code().number);
            json.writeStringProperty("message", error.message());
            json.writeStringProperty("error", error.message());
        });
    }

    private static String streamError(RpcError error) {
        StatusCode code = error.code();
        String line = JsonLine.of(json -> {
            json.writeObjectPropertyStart("error");
            json.writeNumberProperty("code", code.number);
            json.writeStringProperty("message", error.message());
            json.writeNumberProperty("grpc_code", code.number);
            json.writeNumberProperty("http_code", code.httpStatus);
            json.writeStringProperty(
                    "http_status", HttpResponseStatus.valueOf(code.httpStatus).reasonPhrase());
            json.writeEndObject();
        });
        return line + "\n";
    }
}
