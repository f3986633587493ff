package io.balsa.http;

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
import org.jspecify.annotations.Nullable;

/** The response of an {@link Exchange}. Set its headers, then call one {@code send} method or {@code stream}. Owned by the event loop. */
public final class Response {
    private final Exchange exchange;
    private final MultiMap headers = VertxInternals.headers();
    /** Whether the connection closes after this response. */
    boolean closesConnection;
    /** The error code, for the audit log. */
    @Nullable
    String failure;

    private boolean readOnly;
    private boolean committed;
    /** Built, and not sent while an earlier request of the connection has no response. */
    private @Nullable HttpResponse pending;

    private boolean sent;
    private boolean streams;
    /** The response's body, where it comes in pieces. */
    private @Nullable ResponseStream stream;

    Response(Exchange exchange) {
        this.exchange = exchange;
    }

    /** Sets a header of the response. */
    public void header(CharSequence name, CharSequence value) {
        headers.set(name, value);
    }

    /** Says that a client with another {@code Accept} header may get another response. */
    public void dependsOnAccept() {
        header(HttpHeaders.VARY, Headers.ACCEPT);
    }

    /** Declares that this request changed nothing, although it is not a GET. */
    public void markReadOnly() {
        readOnly = true;
    }

    /** An empty document. There is one for each event loop, so it is to be sent before anybody else asks for it. */
    public JsonBuffer json() {
        return exchange.dispatcher.json.clear();
    }

    /** Responds with the document in {@code json}. */
    public void send(int status, JsonBuffer json) {
        send(status, Headers.JSON, VertxInternals.bytesOf(json.toBuffer()));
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
        // Documents of a fixed size, such as the metrics, are sent even past the budget.
        if (held == null && exchange.delegated) {
            headers.clear();
            send(
                    mayRetry
                            ? Problem.responseMemoryExhausted(exchange.memory())
                            : Problem.responseDropped(exchange.memory()));
        } else if (begin(status)) {
            header(HttpHeaders.CONTENT_TYPE, contentType);
            header(HttpHeaders.CONTENT_LENGTH, exchange.dispatcher.texts.length(content.readableBytes()));
            build(status, held == null ? content : held);
        }
    }

    /** Responds with an error. */
    public void send(Problem problem) {
        if (stream != null) {
            exchange.connection.close(); // A body that is not complete is all that can still tell the client.
            return;
        }
        failure = problem.code().text();
        if (problem.code().retryAfter()) {
            header(Headers.RETRY_AFTER, Headers.ONE);
        }
        RequestHead known = exchange.head;
        boolean unread = known == null || (known.hasBody() && !exchange.bodyComplete);
        closesConnection |= known == null || (unread && !known.isSoonDiscarded());
        JsonBuffer json = json();
        problem.writeTo(json);
        send(problem.code().status(), Headers.PROBLEM_JSON, VertxInternals.bytesOf(json.toBuffer()));
    }

    /** Responds without a body: 304 says nothing of its length (RFC 9110, 15.4.5). */
    public void sendNotModified() {
        if (begin(304)) {
            build(304, Unpooled.EMPTY_BUFFER);
        }
    }

    /** For a {@link #stream} that keeps nothing for a client that does not read: it gets the longer stall timeout. */
    public void mayStall() {
        exchange.connection.times.mayStall();
    }

    /**
     * Responds with pieces that {@code source} writes, as fast as the client reads them. Until the last one no other request of the
     * connection begins.
     */
    public void stream(int status, CharSequence contentType, ResponseStream.Source source) {
        if (committed) {
            throw new IllegalStateException("a response was already sent");
        }
        exchange.delegate(); // The connection is not idle, however long no piece comes.
        exchange.holdBackOthers();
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
            closesConnection = true; // The end of the connection is that of the body.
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
        List<CharSequence> common = exchange.dispatcher.routes.commonHeaders();
        for (int i = 0; i < common.size(); i += 2) {
            headers.set(common.get(i), common.get(i + 1));
        }
        headers.set(Headers.DATE, exchange.dispatcher.texts.date());
        if (cacheControl != null) {
            headers.set(Headers.CACHE_CONTROL, cacheControl);
        }
        boolean old = exchange.request().protocolVersion().equals(HttpVersion.HTTP_1_0);
        if (closesConnection) {
            headers.set(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        } else if (old) {
            headers.set(HttpHeaders.CONNECTION, HttpHeaders.KEEP_ALIVE);
        }
        HttpVersion version = old ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1;
        pending = stream == null
                ? VertxInternals.response(version, status, headers, content)
                : VertxInternals.responseHead(version, status, headers);
        exchange.connection.answered(exchange);
    }

    /** What is to be sent now: the whole response, or the head of a {@link #stream}. */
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

    /** The client is gone: nothing to response. Counted as 499, as some proxies do. */
    void abandon() {
        finish(499);
    }

    private boolean begin(int status) {
        return finish(status) && !exchange.connection.isClosed();
    }

    /** Returns false when it was finished before. */
    private boolean finish(int status) {
        if (committed) {
            return false;
        }
        committed = true;
        exchange.settle(status);
        return true;
    }

    /** Returns whether it is built and waits to be written. */
    boolean isReady() {
        return pending != null;
    }
}
