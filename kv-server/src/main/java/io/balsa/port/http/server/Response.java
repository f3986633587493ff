package io.balsa.port.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The response of an {@link Exchange}. Set its headers, then call one {@code send} method or {@code stream}. Owned by the event loop. */
public final class Response {
    private final Exchange exchange;
    private final MultiMap headers = VertxCodec.headers();
    boolean closesConnection;
    /** The error code, for the audit log. */
    @Nullable
    String failure;

    private boolean readOnly;
    private boolean committed;
    /** The built response, held until all earlier responses on the connection have been sent. */
    private @Nullable HttpResponse pending;

    private boolean sent;
    private boolean streams;
    private @Nullable ResponseStream stream;

    Response(Exchange exchange) {
        this.exchange = exchange;
    }

    public void header(CharSequence name, CharSequence value) {
        headers.set(name, value);
    }

    /** Sets {@code Vary: Accept}. */
    public void dependsOnAccept() {
        header(HttpHeaders.VARY, Headers.ACCEPT);
    }

    /** Declares that this request changed nothing although it is not a GET, so that the client can safely retry it. */
    public void markReadOnly() {
        readOnly = true;
    }

    /** Returns the event loop's shared JSON buffer, cleared. Send it before any other request can use it. */
    public JsonBuffer json() {
        return exchange.dispatcher.json.clear();
    }

    /** Responds with a JSON object, whose members the caller writes. */
    public void sendObject(int status, Consumer<JsonBuffer> members) {
        JsonBuffer json = json();
        json.beginObject();
        members.accept(json);
        json.endObject();
        send(status, json);
    }

    public void send(int status, JsonBuffer json) {
        send(status, Headers.JSON, json.toBody());
    }

    public void send(int status, CharSequence contentType, String text) {
        send(status, contentType, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Responds with the remaining bytes of {@code content}, which must not change any more. */
    public void send(int status, CharSequence contentType, ByteBuffer content) {
        send(status, contentType, Unpooled.wrappedBuffer(content));
    }

    private void send(int status, CharSequence contentType, ByteBuf content) {
        boolean mayRetry = readOnly || exchange.request().method().equals(HttpMethod.GET);
        ByteBuf held = committed || exchange.request().method().equals(HttpMethod.HEAD)
                ? Unpooled.EMPTY_BUFFER
                : exchange.connection.hold(content, mayRetry);
        // If response memory is exhausted, only requests that were handed off for asynchronous execution get an error.
        // The others, such as those for metrics, have responses of a fixed size, which are sent anyway.
        if (held == null && exchange.delegated) {
            headers.clear();
            send(
                    mayRetry
                            ? Problem.responseMemoryExhausted(exchange.memory())
                            : Problem.responseDropped(exchange.memory()));
        } else if (begin(status)) {
            header(HttpHeaders.CONTENT_TYPE, contentType);
            header(HttpHeaders.CONTENT_LENGTH, exchange.dispatcher.headerValues.length(content.readableBytes()));
            build(status, held == null ? content : held);
        }
    }

    public void send(Problem problem) {
        if (stream != null) {
            exchange.connection.close(); // After the headers, only a truncated body can signal an error.
            return;
        }
        failure = problem.code().text();
        if (problem.code().retryAfter()) {
            header(Headers.RETRY_AFTER, Headers.ONE);
        }
        RequestHead requestHead = exchange.head;
        boolean unread = requestHead == null || (requestHead.hasBody() && !exchange.bodyComplete);
        closesConnection |= requestHead == null || (unread && !requestHead.isBodyDiscardable());
        JsonBuffer json = json();
        problem.writeTo(json);
        send(problem.code().status(), Headers.PROBLEM_JSON, json.toBody());
    }

    /** Responds with 304, without a body or {@code Content-Length} (RFC 9110, 15.4.5). */
    public void sendNotModified() {
        if (begin(304)) {
            build(304, Unpooled.EMPTY_BUFFER);
        }
    }

    /**
     * Gives a client that stops reading more time before it is disconnected. Use it for a {@link #stream} that buffers
     * nothing meanwhile.
     */
    public void mayStall() {
        exchange.connection.timeouts.useStreamTimeout();
    }

    /**
     * Responds with the chunks that {@code source} writes, as fast as the client reads them. No other request on the
     * connection starts until the stream ends.
     */
    public void stream(int status, CharSequence contentType, ResponseStream.Source source) {
        if (committed) {
            throw new IllegalStateException("a response was already sent");
        }
        exchange.delegate(); // The connection does not count as idle between chunks.
        exchange.pausePipeline();
        streams = true;
        header(HttpHeaders.CONTENT_TYPE, contentType);
        if (exchange.request().method().equals(HttpMethod.HEAD)) {
            source.closed();
            if (begin(status)) {
                build(status, Unpooled.EMPTY_BUFFER);
            }
            return;
        }
        committed = true;
        stream = new ResponseStream(exchange, source, status);
        if (exchange.connection.isClosed()) {
            stream.abandon();
            return;
        }
        if (exchange.request().protocolVersion().equals(HttpVersion.HTTP_1_0)) {
            closesConnection = true; // Closing the connection marks the end of the body.
        } else {
            header(HttpHeaders.TRANSFER_ENCODING, HttpHeaders.CHUNKED);
        }
        build(status, Unpooled.EMPTY_BUFFER);
    }

    @Nullable
    ResponseStream stream() {
        return stream;
    }

    private void build(int status, ByteBuf content) {
        exchange.connection.budget.countBytes(content.readableBytes());
        CharSequence cacheControl = streams
                ? CacheControl.NO_STORE
                : CacheControl.of(exchange.request().method(), status);
        List<Routes.CommonHeader> common = exchange.dispatcher.routes.commonHeaders();
        for (int i = 0; i < common.size(); i++) {
            headers.set(common.get(i).name(), common.get(i).value().get());
        }
        headers.set(Headers.DATE, exchange.dispatcher.headerValues.date());
        if (cacheControl != null) {
            headers.set(Headers.CACHE_CONTROL, cacheControl);
        }
        boolean isHttp10 = exchange.request().protocolVersion().equals(HttpVersion.HTTP_1_0);
        if (closesConnection) {
            headers.set(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        } else if (isHttp10) {
            headers.set(HttpHeaders.CONNECTION, HttpHeaders.KEEP_ALIVE);
        }
        HttpVersion version = isHttp10 ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1;
        pending = stream == null
                ? VertxCodec.response(version, status, headers, content)
                : VertxCodec.responseHead(version, status, headers);
        exchange.connection.onResponseReady(exchange);
    }

    /** Removes and returns the pending response, which for a {@link #stream} is only the head. */
    HttpResponse take() {
        HttpResponse built = Objects.requireNonNull(pending);
        pending = null;
        sent = stream == null;
        return built;
    }

    boolean isSent() {
        return sent;
    }

    boolean isCommitted() {
        return committed;
    }

    /** Completes the request without a response, because the client has disconnected. Metrics count it as 499. */
    void abandon() {
        finish(499);
    }

    private boolean begin(int status) {
        return finish(status) && !exchange.connection.isClosed();
    }

    /** Marks the response as final, with this status. Returns false if it already was. */
    private boolean finish(int status) {
        if (committed) {
            return false;
        }
        committed = true;
        exchange.complete(status);
        return true;
    }

    /** Returns whether the response is built and waiting to be written. */
    boolean isReady() {
        return pending != null;
    }
}
