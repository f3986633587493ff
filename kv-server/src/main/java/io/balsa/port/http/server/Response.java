package io.balsa.port.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The response of an {@link Exchange}. Set its headers, then call one {@code send} method or {@code stream}. Owned by the event loop. */
public final class Response {
    private final Exchange exchange;
    private final HttpServerRequest request;
    private final MultiMap headers;
    boolean closesConnection;
    /** The error code, for the audit log. */
    @Nullable
    String failure;

    private boolean readOnly;
    private boolean committed;
    private @Nullable ResponseStream stream;

    Response(Exchange exchange, HttpServerRequest request) {
        this.exchange = exchange;
        this.request = request;
        this.headers = request.response().headers();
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
        boolean mayRetry = readOnly || request.method().equals(HttpMethod.GET);
        ByteBuf held = committed || request.method().equals(HttpMethod.HEAD)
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
            header(HttpHeaders.CONTENT_LENGTH, Integer.toString(content.readableBytes()));
            end(status, held == null ? content : held);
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
            end(304, Unpooled.EMPTY_BUFFER);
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
     * Responds with the chunks that {@code source} writes, as fast as the client reads them.
     */
    public void stream(int status, CharSequence contentType, ResponseStream.Source source) {
        if (committed) {
            throw new IllegalStateException("a response was already sent");
        }
        exchange.delegate(); // The connection does not count as idle between chunks.
        header(HttpHeaders.CONTENT_TYPE, contentType);
        header(Headers.CACHE_CONTROL, CacheControl.NO_STORE);
        if (request.method().equals(HttpMethod.HEAD)) {
            source.closed();
            if (begin(status)) {
                end(status, Unpooled.EMPTY_BUFFER);
            }
            return;
        }
        committed = true;
        stream = new ResponseStream(exchange, source, status);
        closesConnection |= request.version() == HttpVersion.HTTP_1_0; // Closing the connection ends the body.
        completeHead(status);
        stream.open();
    }

    @Nullable
    ResponseStream stream() {
        return stream;
    }

    private void end(int status, ByteBuf content) {
        exchange.connection.budget.countBytes(content.readableBytes());
        completeHead(status);
        exchange.connection.end(exchange, content);
    }

    private void completeHead(int status) {
        request.response().setStatusCode(status);
        for (Routes.CommonHeader common : exchange.dispatcher.routes.commonHeaders()) {
            headers.set(common.name(), common.value().get());
        }
        headers.set(Headers.DATE, exchange.dispatcher.date.value());
        CharSequence cacheControl = CacheControl.of(request.method(), status);
        if (cacheControl != null && !headers.contains(Headers.CACHE_CONTROL)) {
            headers.set(Headers.CACHE_CONTROL, cacheControl);
        }
        if (closesConnection) {
            // Set it last, because Vert.x would replace it for an HTTP/1.0 client that has asked for keep-alive.
            request.response().headersEndHandler(end -> headers.set(HttpHeaders.CONNECTION, HttpHeaders.CLOSE));
        }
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
}
