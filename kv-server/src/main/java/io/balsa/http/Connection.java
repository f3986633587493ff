package io.balsa.http;

import io.balsa.admission.ClientBudget;
import io.balsa.admission.ResponseMemory;
import io.balsa.admission.StallTimeouts;
import io.balsa.admission.UploadPacer;
import io.balsa.tls.PeerCertificate;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.Handler;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of HTTP/1.1. A client need not wait for an answer before it sends the next request (RFC 9112, 9.3.2): reads go
 * on beside reads, and writes of keys beside writes of keys, which the log keeps in the order in which they came. Whatever else
 * comes waits until all before it is answered, so the effect is that of one request after the other; only reads, which may be
 * done in any order, may see the state at moments in another order than theirs. Answers go out in the order of the requests.
 *
 * <p>Owned by one event loop. With its first write it moves to that of Raft's turns, where there is one and a place is free: there a
 * request reaches Raft, and the answer the socket, without another thread in between. It waits for the disk there, as its writes do.
 */
final class Connection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /** Parsing a larger body would take the Raft thread far longer than the handover that a move saves. */
    private static final int MOVING_BODY_BYTES_MAX = 256 << 10;

    final ConnectionTimeouts times;
    final ClientBudget budget;
    private final Channel channel;
    /** Vert.x' own, at the end of the pipeline. */
    private final ChannelHandlerContext socket;

    /** Of the event loop that owns this. */
    private Dispatcher dispatcher;

    /** Where it has a place; the same, or about to be. */
    private @Nullable Dispatcher place;
    /** The way to the network: past Vert.x' own part, once that knows nothing of it any more. */
    private ChannelOutboundInvoker out;

    private final Handler<HttpObject> taking = this::takeOrKeep;
    private final Runnable flushing = this::flush;

    /** In the order in which they came. */
    private final ArrayDeque<Exchange> underWay = new ArrayDeque<>();
    /** Came behind a request that has to wait, beginning with that one. */
    private final ArrayDeque<HttpObject> waiting = new ArrayDeque<>();

    private Route.Kind kindUnderWay = Route.Kind.OTHER;
    /** The request whose body comes next. */
    private @Nullable Exchange arriving;
    /** Further requests are dropped: the connection ends behind an answer. */
    private boolean ending;

    private @Nullable PacedWrites paced;
    private boolean shuttingDown;
    private boolean resuming;
    private boolean flushIsDue;
    private boolean closed;

    /** @param socket of the handler that Vert.x has put at the pipeline's end */
    Connection(Dispatcher dispatcher, ChannelHandlerContext socket, ConnectionTimeouts times, ClientBudget budget) {
        this.dispatcher = dispatcher;
        this.socket = socket;
        this.channel = socket.channel();
        this.out = channel;
        this.times = times;
        this.budget = budget;
    }

    @Override
    public void channelRead(ChannelHandlerContext unused, Object message) {
        HttpObject object = (HttpObject) message;
        if (waiting.isEmpty()) {
            VertxInternals.dispatch(dispatcher.context, object, taking);
        } else {
            waiting.add(object);
        }
    }

    private void takeOrKeep(HttpObject object) {
        Dispatcher other = object instanceof HttpRequest request ? betterFor(request) : null;
        if (other != null || (object instanceof HttpRequest request && pauses(request)) || !take(object)) {
            waiting.add(object);
            channel.config().setAutoRead(false);
        } else if (arriving != null && channel.config().isAutoRead() && pauses(arriving.request())) {
            channel.config().setAutoRead(false);
        }
        if (other != null) {
            moveTo(other);
        }
    }

    /** Whether the request's body has to wait for the {@link UploadPacer}. */
    private boolean pauses(HttpRequest request) {
        return place == null
                && !isRead(request)
                && request.decoderResult().isSuccess()
                && HttpUtil.getContentLength(request, 0L) > UploadPacer.SMALL_BODY_BYTES
                && dispatcher.uploads.pauses(this::resumeUpload);
    }

    private void resumeUpload() {
        if (place == null) { // Otherwise another event loop owns it by now.
            resume();
        }
    }

    /** Where the connection moves to before it takes the request; null: it stays. */
    private @Nullable Dispatcher betterFor(HttpRequest request) {
        boolean idle = place == null && underWay.isEmpty() && !flushIsDue && !ending && hasSentAll();
        return idle && moves(request) ? dispatcher.placeAtRaft() : null;
    }

    private boolean hasSentAll() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        return unsent != null && unsent.isEmpty() && (paced == null || paced.isEmpty());
    }

    private boolean moves(HttpRequest request) {
        if (isRead(request)
                || request.decoderResult().isFailure()
                || HttpUtil.getContentLength(request, 0L) > MOVING_BODY_BYTES_MAX) {
            return false;
        }
        Resource resource = dispatcher.routes.find(request.uri());
        Route route = resource == null ? null : resource.likelyRoute(request.method());
        return route != null && route.movesConnection();
    }

    private static boolean isRead(HttpRequest request) {
        return request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
    }

    /** Vert.x' own part cannot come along: to that the connection ends here. */
    private void moveTo(Dispatcher other) {
        dispatcher.leaves(this);
        place = other;
        out = channel.pipeline().context(this);
        try {
            ((ChannelInboundHandler) socket.handler()).channelInactive(socket);
        } catch (Exception failure) {
            throw new IllegalStateException("Vert.x failed to handle a closed connection", failure);
        }
        var unused = channel.deregister()
                .addListener(left -> VertxInternals.register(other.context, channel)
                        .addListener(arrived -> {
                            dispatcher = other;
                            if (arrived.isSuccess()) {
                                other.joins(this);
                                VertxInternals.dispatch(other.context, this, Connection::resume);
                            } else { // Closed between the two, which Netty tells nobody.
                                channel.pipeline().fireChannelInactive();
                            }
                        }));
    }

    /** Returns false when it has to wait. */
    private boolean take(HttpObject object) {
        if (object instanceof HttpRequest request) {
            Resource resource = dispatcher.routes.find(request.uri());
            Route.Kind kind = kindOf(request, resource);
            if (!underWay.isEmpty() && !goesWithThoseUnderWay(kind)) {
                return false;
            }
            if (!ending) {
                kindUnderWay = kind;
                begin(request, resource);
            }
        } else if (object instanceof HttpContent content) {
            takeBody(content);
        }
        return true;
    }

    /** Not where the server would refuse it for the number of requests in flight: fewer will be. */
    private boolean goesWithThoseUnderWay(Route.Kind kind) {
        return kind != Route.Kind.OTHER
                && kind == kindUnderWay
                && underWay.size() < Limits.PIPELINED_REQUESTS_MAX
                && dispatcher.server.budgets().admitsRequests();
    }

    private static Route.Kind kindOf(HttpRequest request, @Nullable Resource resource) {
        if (request.decoderResult().isFailure() || request.headers().contains(HttpHeaderNames.EXPECT)) {
            return Route.Kind.OTHER;
        }
        if (isRead(request)) {
            return Route.Kind.READ;
        }
        Route route = resource == null ? null : resource.likelyRoute(request.method());
        return route == null ? Route.Kind.OTHER : route.kind();
    }

    private void begin(HttpRequest request, @Nullable Resource resource) {
        Exchange exchange = new Exchange(dispatcher, this, request, resource, System.nanoTime());
        underWay.add(exchange);
        if (request.decoderResult().isFailure()) {
            exchange.arrived();
            dispatcher.handleInvalid(exchange);
            return;
        }
        arriving = exchange;
        if (!HttpUtil.isKeepAlive(request)) {
            exchange.response().closesConnection = true;
            ending = true;
        }
        dispatcher.handle(exchange);
    }

    private void takeBody(HttpContent content) {
        Exchange exchange = arriving;
        if (exchange == null || content.decoderResult().isFailure()) {
            content.release();
            if (exchange != null) {
                close();
            }
            return;
        }
        if (content.content().isReadable()) {
            exchange.take(content.content());
        }
        content.release();
        if (content instanceof LastHttpContent) {
            arriving = null;
            exchange.arrived();
            if (exchange.response().closesConnection && exchange.response().isSent()) {
                closeWhenSent();
            }
        } else if (exchange.response().closesConnection
                && exchange.response().isSent()
                && channel.config().isAutoRead()) {
            // A rejected upload gets one read per pass of the event loop, so that it delays others little.
            channel.config().setAutoRead(false);
            channel.eventLoop().execute(this::resume);
        }
    }

    /** The answer that is being sent in pieces; null: none is. */
    private @Nullable ResponseStream streamed() {
        Exchange first = underWay.peek();
        return first == null ? null : first.response().stream();
    }

    /** Until all that is under way is answered, nothing else begins. */
    void holdBackOthers() {
        kindUnderWay = Route.Kind.OTHER;
    }

    /** Tells the client to go on; its request is the only one under way. */
    void sendContinue() {
        write(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
    }

    /** An exchange has its answer: sends what can be sent, in order, and goes on with what had to wait. */
    void answered(Exchange exchange) {
        ending |= exchange.response().closesConnection;
        Exchange first = underWay.peek();
        while (first != null && first.response().isReady()) {
            write(first.response().take());
            ResponseStream stream = first.response().stream();
            if (stream != null) {
                dispatcher.context.runOnContext(nothing -> stream.begin());
                return;
            }
            underWay.remove();
            endBehind(first);
            first = underWay.peek();
        }
        if (shuttingDown && first == null) {
            closeWhenSent();
        }
        resume();
    }

    /** The last piece of the first answer was written. */
    void ended(Exchange exchange) {
        underWay.remove();
        endBehind(exchange);
        answered(exchange);
    }

    /** Ends the connection when {@code exchange} is the last one on it. */
    private void endBehind(Exchange exchange) {
        if (!exchange.response().closesConnection) {
            return;
        }
        if (exchange.hasArrived()) {
            closeWhenSent();
        } else {
            var unused = channel.eventLoop().schedule(this::close, StallTimeouts.LINGER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Returns what to send for {@code content}, which must then be sent; null if it is large and does not fit into the budget. */
    @Nullable
    ByteBuf hold(ByteBuf content, boolean mayRetry) {
        if (content.readableBytes() < ResponseMemory.LARGE_BYTES || closed) {
            return content;
        }
        pace();
        return dispatcher.bodies.hold(content, mayRetry);
    }

    private void pace() {
        if (paced == null) {
            paced = new PacedWrites(dispatcher.server.memory());
            channel.pipeline().addBefore(Dispatcher.ENCODER, null, paced);
        }
    }

    /** Whether its client has stopped reading responses that count against the budget. */
    boolean pinsMemory() {
        return paced != null
                && (paced.holdsSharedBody(channel) || paced.hasBacklog())
                && paced.stalledMillis() > StallTimeouts.SCARCE_MILLIS;
    }

    /** Rejects the request that is arriving if its client has stopped sending the body, and so frees its memory. */
    void rejectStalledUpload(long nowMillis) {
        BodyReader body = arriving == null || arriving.response().isCommitted() ? null : arriving.body;
        if (body != null && times.isUploadStalled(nowMillis)) {
            body.refuse(Problem.of(Problem.BUSY, "the body stopped arriving while request memory is scarce")
                    .thatMayPass());
        }
    }

    /** Sends a part of an answer, together with what else is written now. */
    void write(HttpObject part) {
        if (closed) {
            ReferenceCountUtil.release(part);
            return;
        }
        if (!channel.isWritable() && channel.isActive()) {
            pace();
        }
        var unused = out.write(part, channel.voidPromise());
        if (!flushIsDue) {
            flushIsDue = true;
            channel.eventLoop().execute(flushing); // Behind what else this loop is about to answer.
        }
    }

    private void flush() {
        flushIsDue = false;
        out.flush();
        if (paced != null
                && paced.hasBacklog()
                && !channel.isWritable()
                && dispatcher.server.memory().isExhausted()) {
            abort();
        }
    }

    private void resume() {
        if (resuming) {
            return;
        }
        resuming = true;
        HttpObject next = waiting.poll();
        while (next != null) {
            if (!take(next)) {
                waiting.addFirst(next);
                break;
            }
            next = waiting.poll();
        }
        resuming = false;
        if (waiting.isEmpty() && !channel.config().isAutoRead()) {
            times.readingResumed(dispatcher.nowMillis());
            channel.config().setAutoRead(true);
        }
    }

    /** Answers what is under way, and closes. Any thread. */
    void shutDown() {
        channel.eventLoop().execute(this::shutDownNow);
    }

    private void shutDownNow() {
        shuttingDown = true;
        ending = true;
        if (underWay.isEmpty()) {
            closeWhenSent(); // The last answer may not have been flushed yet.
            return;
        }
        ResponseStream stream = streamed();
        if (stream != null) {
            stream.stopping();
        }
        endWaits();
    }

    /** An answer to one of them may change {@link #underWay}. */
    private void endWaits() {
        List.copyOf(underWay).forEach(Exchange::endWait);
    }

    /** The client's, for the log. */
    String peerHost() {
        return channel.remoteAddress() instanceof InetSocketAddress address ? address.getHostString() : "a client";
    }

    /** Whom the certificate of the client is for; null: it has shown none. */
    @Nullable
    PeerCertificate peerCertificate() {
        return PeerCertificate.of(channel);
    }

    boolean isShuttingDown() {
        return shuttingDown;
    }

    /** The client has asked for far more than it reads. */
    boolean isFlooded() {
        long pacedBytes = paced == null ? 0 : paced.queuedBytes();
        return !channel.isWritable() && channel.bytesBeforeWritable() > Limits.UNREAD_ANSWER_BYTES_MAX - pacedBytes;
    }

    /** The client reads about as fast as answers are written. */
    boolean isWritable() {
        return !closed && channel.isWritable();
    }

    boolean isClosed() {
        return closed;
    }

    /** Drops the connection. */
    void close() {
        var unused = out.close();
    }

    /** Closes it even if the client has not read everything, which Vert.x' handler would wait for. */
    void abort() {
        ChannelHandlerContext own = channel.pipeline().context(this);
        var unused = own == null ? channel.close() : own.close();
    }

    private void closeWhenSent() {
        var unused = out.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> close());
    }

    @Override
    public void channelInactive(ChannelHandlerContext handler) {
        if (closed) {
            return;
        }
        closed = true;
        waiting.forEach(ReferenceCountUtil::release);
        waiting.clear();
        Exchange half = arriving;
        if (half != null) {
            half.response().abandon();
        }
        for (Exchange exchange : underWay) {
            if (exchange.response().isReady()) {
                ReferenceCountUtil.release(exchange.response().take());
            }
            ResponseStream stream = exchange.response().stream();
            if (stream != null) {
                stream.abandon();
            }
        }
        endWaits();
        if (place == null) {
            handler.fireChannelInactive();
        }
    }

    /** Its socket is closed, whatever else happened. */
    void ended() {
        dispatcher.disconnected(this);
        if (place != null) {
            place.placeIsFree();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext handler) {
        if (place == null) {
            handler.fireChannelReadComplete();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext handler) {
        ResponseStream stream = streamed();
        if (stream != null && channel.isWritable()) {
            times.taken();
            VertxInternals.dispatch(dispatcher.context, stream, ResponseStream::proceed);
        }
        if (place == null) {
            handler.fireChannelWritabilityChanged();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext handler, Object event) {
        if (place == null) {
            handler.fireUserEventTriggered(event);
        }
    }

    /** The client is gone, or sends what no decoder takes. */
    @Override
    public void exceptionCaught(ChannelHandlerContext handler, Throwable cause) {
        LOG.debug("connection failed", cause); // An OutOfMemoryError must be logged, so that the server exits.
        close();
    }
}
