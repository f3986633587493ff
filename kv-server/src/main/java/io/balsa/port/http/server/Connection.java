package io.balsa.port.http.server;

import io.balsa.base.platform.VertxInternals;
import io.balsa.port.admission.ClientBudget;
import io.balsa.port.admission.LoopPacer;
import io.balsa.port.admission.ResponseMemory;
import io.balsa.port.admission.SharedBodies;
import io.balsa.port.admission.StallTimeouts;
import io.balsa.tls.PeerCertificate;
import io.balsa.tls.TlsPort;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies the budgets to one of Vert.x's connections: it decides when the socket is read, counts the unsent responses,
 * and closes the connection. Vert.x passes it one request at a time. Owned by one event loop.
 */
final class Connection {
    final ConnectionTimeouts timeouts;
    final ClientBudget budget;
    /** Whether protected mode serves this client's address. */
    final boolean isAdmitted;

    private final Dispatcher dispatcher;
    private final Channel channel;
    private final RequestFilter filter = new RequestFilter(this);
    private final Runnable firstRead = this::startReading;

    /** The request whose response has not ended yet. */
    private @Nullable Exchange current;
    /** The decoded requests that Vert.x has not passed on yet. */
    private int pipelined;

    private @Nullable PacedWrites paced;
    private boolean isUploadPaused;
    /** Whether the client has closed its sending side, or the whole connection, which looks the same. */
    private boolean hasInputEnded;

    private boolean shuttingDown;
    /** Whether the last response has been written. Further requests are dropped. */
    private boolean closing;

    Connection(Dispatcher dispatcher, Channel channel, ClientBudget budget) {
        this.dispatcher = dispatcher;
        this.channel = channel;
        this.budget = budget;
        this.timeouts = new ConnectionTimeouts(channel, dispatcher.server.config.limits());
        this.isAdmitted = dispatcher.server.protectedMode().admits(channel.remoteAddress(), channel.localAddress());
    }

    /** Sets up the pipeline, before anything is read. */
    void open() {
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        filter.addTo(channel);
        // A response needs several passes of the event loop, which a burst of first requests would lengthen.
        if (dispatcher.arrivals.pauses(firstRead)) {
            channel.config().setAutoRead(false);
        } else {
            startReading();
        }
        TlsPort tls = dispatcher.server.tls();
        if (tls != null) {
            tls.accept(channel, _ -> filter.rejectPlaintext());
        }
    }

    /** Gives the connection its turn, which lets the port accept another. */
    private void startReading() {
        if (budget.exceededLimit() == null) {
            dispatcher.server.listening.admitted(channel);
        } else {
            dispatcher.server.listening.reserved(channel);
        }
        resumeReading();
    }

    void requestDecoded() {
        pipelined++;
    }

    /** Serves the next request, whose headers have arrived. */
    void begin(HttpServerRequest request) {
        pipelined--;
        if (closing || isClosed()) {
            return;
        }
        Exchange exchange = new Exchange(dispatcher, this, request);
        current = exchange;
        exchange.response().closesConnection = budget.exceededLimit() != null // The reserve carries one request.
                || request.headers().contains(HttpHeaders.CONNECTION, HttpHeaders.CLOSE, true);
        if (request.decoderResult().isFailure()) {
            dispatcher.handleInvalid(exchange);
            return;
        }
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        boolean isLarge = length != null && Long.parseLong(length) > LoopPacer.SMALL_BODY_BYTES;
        request.handler(chunk -> received(exchange, chunk, isLarge)).endHandler(end -> arrived(exchange));
        resumeReading();
        if (isLarge && dispatcher.uploads.pauses(() -> resumeRequest(exchange))) {
            request.pause();
            isUploadPaused = true;
            limitReading();
        } else {
            dispatcher.handle(exchange);
        }
        closeIfDeserted();
    }

    private void resumeRequest(Exchange exchange) {
        if (!isClosed()) {
            dispatcher.handle(exchange);
            resumeUpload();
            exchange.request().resume();
        }
    }

    private void received(Exchange exchange, Buffer chunk, boolean isLarge) {
        if (exchange.body != null) {
            exchange.body.append(chunk);
        }
        if (isUploadPaused || !filter.isInBody()) {
            return;
        }
        if (isLarge && dispatcher.uploads.pauses(this::resumeUpload)) {
            isUploadPaused = true;
        } else if (closing) {
            // A rejected upload gets one read per pass of the event loop, so that it delays others little.
            isUploadPaused = true;
            channel.eventLoop().execute(this::resumeUpload);
        }
        limitReading();
    }

    private void arrived(Exchange exchange) {
        BodyReader body = exchange.body;
        if (closing) {
            close();
        } else if (body != null) {
            // Wait for the end of the read, which reveals a client that has already left. Such a client gets no lock.
            channel.eventLoop().execute(() -> VertxInternals.dispatch(dispatcher.context, body, BodyReader::end));
        }
    }

    /** Stops reading if a request has to wait. Vert.x alone would first read megabytes that no budget counts. */
    void limitReading() {
        if (pipelined > 0 || isUploadPaused) {
            channel.config().setAutoRead(false);
        }
    }

    private void resumeUpload() {
        isUploadPaused = false;
        resumeReading();
    }

    private void resumeReading() {
        if (pipelined == 0 && !isUploadPaused && !channel.config().isAutoRead()) {
            timeouts.readingResumed();
            channel.config().setAutoRead(true);
        }
    }

    void inputEnded() {
        hasInputEnded = true;
        closeIfDeserted();
    }

    /**
     * Closes a connection whose client has stopped sending, unless a complete request awaits its response. A wait for
     * an event ends at once, because the client has probably left, and must not be granted a lock.
     */
    void closeIfDeserted() {
        if (!hasInputEnded) {
            return;
        }
        if (current != null && current.waitsForEvents()) {
            ChannelHandlerContext own = channel.pipeline().context(filter);
            if (own != null) {
                var _ = own.flush().close(); // Vert.x may not have flushed the previous response yet.
            }
        } else if (closing || (pipelined == 0 && (current == null || filter.isInBody()))) {
            close();
        }
    }

    /**
     * Counts a large response body against the memory budget. Returns the buffer that the caller must send in its
     * place, or null if it does not fit.
     */
    @Nullable
    ByteBuf hold(ByteBuf content, boolean mayRetry) {
        if (content.readableBytes() < ResponseMemory.LARGE_BYTES || isClosed()) {
            return content;
        }
        pace();
        return dispatcher.bodies.hold(content, mayRetry);
    }

    private void pace() {
        if (paced == null) {
            paced = new PacedWrites(dispatcher.server.memory());
            String encoder =
                    channel.pipeline().context(HttpResponseEncoder.class).name();
            channel.pipeline().addBefore(encoder, null, paced);
        }
    }

    void beginStream() {
        if (channel.pipeline().get(DeferredFlush.class) == null) {
            VertxInternals.addBeforeVertx(channel, new DeferredFlush());
        }
    }

    /** Passes a part of a response to {@code writer}, and releases it once it is sent. */
    void write(ByteBuf content, Function<Buffer, Future<Void>> writer) {
        if (!channel.isWritable() && !isClosed()) {
            pace();
        }
        Future<Void> written = writer.apply(VertxInternals.buffer(content));
        if (SharedBodies.isShared(content)) {
            written.onComplete(sentOrFailed -> content.release());
        }
    }

    /** Writes the last part of a response. Vert.x may begin the next request before this returns. */
    void end(Exchange exchange, ByteBuf content) {
        boolean isLast = exchange.response().closesConnection;
        current = null;
        closing = isLast;
        write(content, exchange.request().response()::end);
        if (isLast && exchange.request().isEnded()) {
            close();
        } else if (isLast) {
            // Closing a socket with unread input resets it, and the client could lose the response.
            var _ = channel.eventLoop().schedule(this::close, StallTimeouts.LINGER_MILLIS, TimeUnit.MILLISECONDS);
        }
        closeIfDeserted();
    }

    /** Returns whether the client has stopped reading responses that count against the memory budget. */
    boolean pinsMemory() {
        return paced != null
                && (paced.holdsSharedBody(channel) || paced.hasBacklog())
                && paced.stalledMillis() > StallTimeouts.SCARCE_MILLIS;
    }

    /** Returns whether the responses that the client has not read exceed the limit per connection. */
    boolean isFlooded() {
        long pacedBytes = paced == null ? 0 : paced.queuedBytes();
        return !channel.isWritable() && channel.bytesBeforeWritable() > Limits.UNREAD_RESPONSE_BYTES_MAX - pacedBytes;
    }

    /** Rejects the request that is arriving if its client has stopped sending the body, and so frees its memory. */
    void rejectStalledUpload() {
        BodyReader body = current == null || current.request().isEnded() ? null : current.body;
        if (body != null && timeouts.isUploadStalled()) {
            body.refuse(Problem.of(Problem.BUSY, "the body stopped arriving while request memory is scarce")
                    .asRetryable());
        }
    }

    /** Returns whether a stream is being sent that protected mode would reject, as after {@code balsa access off}. */
    boolean hasRejectedStream() {
        return !shuttingDown && current != null && current.response().stream() != null && current.rejection() != null;
    }

    /** Closes the connection once the current request has its response, and asks a stream or a long wait to end. */
    void shutDown() {
        shuttingDown = true;
        Exchange exchange = current;
        if (exchange == null) {
            close();
            return;
        }
        exchange.response().closesConnection = true;
        ResponseStream stream = exchange.response().stream();
        if (stream != null) {
            stream.stopping();
        }
        exchange.endWait();
    }

    /** Releases the budget and the current request. Called when the channel has closed, for any reason. */
    void closed() {
        dispatcher.arrivals.cancel(firstRead);
        budget.close();
        Exchange exchange = current;
        if (exchange == null) {
            return;
        }
        ResponseStream stream = exchange.response().stream();
        if (stream != null) {
            stream.abandon();
        } else if (!exchange.request().isEnded()) {
            exchange.response().abandon();
        }
        exchange.endWait();
    }

    /** Logs a client's mistake. {@code message} follows its host name. */
    void warn(String message) {
        dispatcher.server.log.warn(peerHost(), peerHost() + message);
    }

    /** Returns the client's host, for the log. */
    String peerHost() {
        return channel.remoteAddress() instanceof InetSocketAddress address ? address.getHostString() : "a client";
    }

    /** Returns the client's certificate, or null if it has presented none. */
    @Nullable
    PeerCertificate peerCertificate() {
        return PeerCertificate.of(channel);
    }

    boolean hasInputEnded() {
        return hasInputEnded;
    }

    boolean isShuttingDown() {
        return shuttingDown;
    }

    /** Returns whether the connection is open and its write buffer is not full. */
    boolean isWritable() {
        return channel.isWritable();
    }

    boolean isClosed() {
        return !channel.isActive();
    }

    /** Closes the connection when all that has been written is sent. */
    void close() {
        var _ = channel.close();
    }

    /** Closes the connection immediately, bypassing Vert.x's handler, which would wait for unsent data. */
    void abort() {
        ChannelHandlerContext own = channel.pipeline().context(filter);
        if (own != null) { // Null once the channel has closed.
            var _ = own.close();
        }
    }
}
