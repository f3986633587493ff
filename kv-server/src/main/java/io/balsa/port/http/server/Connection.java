package io.balsa.port.http.server;

import io.balsa.base.platform.VertxInternals;
import io.balsa.port.admission.ClientBudget;
import io.balsa.port.admission.LoopPacer;
import io.balsa.port.admission.ResponseMemory;
import io.balsa.port.admission.StallTimeouts;
import io.balsa.tls.PeerCertificate;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.channel.socket.ChannelInputShutdownEvent;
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
 * One HTTP/1.1 connection, with pipelining (RFC 9112, 9.3.2). Consecutive reads run concurrently, and so do consecutive
 * key writes, which enter the Raft log in request order. Any other request waits until all earlier ones have their
 * responses. The effect is that of sequential execution, except that concurrent reads may observe the state out of
 * order. Responses are sent in request order.
 *
 * <p>Owned by one event loop. On its first write, the connection moves to Raft's event loop if a slot is free there.
 * That saves the thread handoffs for requests and responses, but the connection then pauses while Raft flushes its log.
 */
final class Connection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.http.Connection");

    /**
     * A connection can be moved to the event loop that runs Raft, which saves a thread handoff per request. A request
     * whose body exceeds this size does not trigger the move, because parsing it on that loop would cost more than the
     * handoff.
     */
    private static final int MOVING_BODY_BYTES_MAX = 256 << 10;

    final ConnectionTimeouts timeouts;
    final ClientBudget budget;
    /** Whether protected mode serves this client's address. */
    final boolean isAdmitted;

    private final Channel channel;
    /** The context of Vert.x's handler, at the end of the pipeline. */
    private final ChannelHandlerContext socket;

    /** The dispatcher of the event loop that owns this connection. */
    private Dispatcher dispatcher;

    /**
     * The dispatcher of the event loop that runs Raft, once this connection has reserved one of that loop's limited
     * connection slots; null before that.
     */
    private @Nullable Dispatcher slot;
    /**
     * Where responses are written. This is the channel, unless the connection has moved to the event loop that runs
     * Raft. In that case it is a pipeline context that bypasses Vert.x's handler.
     */
    private ChannelOutboundInvoker out;

    private final Handler<HttpObject> inputHandler = this::processOrQueue;
    private final Runnable flushTask = this::flush;

    /** The requests in flight, in arrival order. */
    private final ArrayDeque<Exchange> inFlight = new ArrayDeque<>();
    /** The decoded input that is not processed yet, starting with the request that has to wait. */
    private final ArrayDeque<HttpObject> waiting = new ArrayDeque<>();

    private Route.Kind kindInFlight = Route.Kind.OTHER;
    /** The request whose body is being received, or null. */
    private @Nullable Exchange arriving;
    /** Whether the connection closes after a pending response. Further requests are dropped. */
    private boolean closing;

    private @Nullable PacedWrites paced;
    /** Whether the client has closed its sending side, or the whole connection, which looks the same. */
    private boolean hasInputEnded;

    private boolean hasReceivedRequest;
    private boolean shuttingDown;
    private boolean resuming;
    private boolean flushScheduled;
    private boolean closed;

    /** Creates a connection. {@code socket} is the context of Vert.x's handler at the end of the pipeline. */
    Connection(Dispatcher dispatcher, ChannelHandlerContext socket, ConnectionTimeouts timeouts, ClientBudget budget) {
        this.dispatcher = dispatcher;
        this.socket = socket;
        this.channel = socket.channel();
        this.out = channel;
        this.timeouts = timeouts;
        this.budget = budget;
        this.isAdmitted = dispatcher.server.protectedMode().admits(channel.remoteAddress(), channel.localAddress());
    }

    @Override
    public void channelRead(ChannelHandlerContext unused, Object message) {
        HttpObject object = (HttpObject) message;
        if (waiting.isEmpty()) {
            VertxInternals.dispatch(dispatcher.context, object, inputHandler);
        } else {
            waiting.add(object);
        }
    }

    private void processOrQueue(HttpObject object) {
        boolean isFirst = !hasReceivedRequest;
        hasReceivedRequest = true;
        Dispatcher other = object instanceof HttpRequest request ? reserveSlotFor(request) : null;
        if (other != null
                || (object instanceof HttpRequest request && (pauses(request) || (isFirst && defers(request))))
                || !process(object)) {
            waiting.add(object);
            channel.config().setAutoRead(false);
        } else if (arriving != null && channel.config().isAutoRead() && pauses(arriving.request())) {
            channel.config().setAutoRead(false);
        }
        if (other != null) {
            moveTo(other);
        }
    }

    /**
     * Returns whether a write resumes after the current read, as it would after a move to Raft's event loop. If its client
     * gave up during a pause of the server, the end of the input is known by then, and the client gets no lock.
     */
    private boolean defers(HttpRequest request) {
        boolean isWrite = movesConnection(request);
        if (isWrite) {
            channel.eventLoop().execute(() -> VertxInternals.dispatch(dispatcher.context, this, Connection::resume));
        }
        return isWrite;
    }

    /** Returns whether the request's body has to wait for the {@link LoopPacer}. */
    private boolean pauses(HttpRequest request) {
        return slot == null
                && !isRead(request)
                && request.decoderResult().isSuccess()
                && HttpUtil.getContentLength(request, 0L) > LoopPacer.SMALL_BODY_BYTES
                && dispatcher.uploads.pauses(this::resumeUpload);
    }

    private void resumeUpload() {
        if (slot == null) { // Otherwise, the connection has moved to Raft's event loop.
            resume();
        }
    }

    /**
     * If this request should move the connection to Raft's event loop, reserves a slot there and returns that loop's
     * dispatcher. Returns null if the connection stays.
     */
    private @Nullable Dispatcher reserveSlotFor(HttpRequest request) {
        boolean idle = slot == null && inFlight.isEmpty() && !flushScheduled && !closing && hasSentAll();
        return idle && !isInReserve() && movesConnection(request) ? dispatcher.reserveRaftSlot(channel) : null;
    }

    /** Returns whether the connection is above a limit, and so carries a single request. */
    private boolean isInReserve() {
        return budget.exceededLimit() != null;
    }

    private boolean hasSentAll() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        return unsent != null && unsent.isEmpty() && (paced == null || paced.isEmpty());
    }

    private boolean movesConnection(HttpRequest request) {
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

    /** Moves the channel to another event loop. Vert.x's handler cannot move, so it is notified of a close instead. */
    private void moveTo(Dispatcher other) {
        dispatcher.detach(this);
        slot = other;
        out = channel.pipeline().context(this);
        try {
            ((ChannelInboundHandler) socket.handler()).channelInactive(socket);
        } catch (Exception failure) {
            throw new IllegalStateException("Vert.x failed to handle a closed connection", failure);
        }
        var unused = channel.deregister()
                .addListener(left -> VertxInternals.eventLoop(other.context)
                        .register(channel)
                        .addListener(arrived -> {
                            dispatcher = other;
                            if (arrived.isSuccess()) {
                                other.attach(this);
                                VertxInternals.dispatch(other.context, this, Connection::resume);
                            } else { // The channel closed between the two loops, so Netty fires no event.
                                channel.pipeline().fireChannelInactive();
                            }
                        }));
    }

    /** Processes a request head or a body chunk. Returns false if the request must wait for earlier ones. */
    private boolean process(HttpObject object) {
        if (object instanceof HttpRequest request) {
            Resource resource = dispatcher.routes.find(request.uri());
            Route.Kind kind = kindOf(request, resource);
            if (!inFlight.isEmpty() && !canRunConcurrently(kind)) {
                return false;
            }
            if (!closing) {
                kindInFlight = kind;
                begin(request, resource);
            }
        } else if (object instanceof HttpContent content) {
            processBody(content);
        }
        return true;
    }

    /**
     * Returns whether a pipelined request of this kind may start before the connection's earlier requests have
     * finished. Returns false while the server is at its request limit, so that the request waits instead of being
     * rejected.
     */
    private boolean canRunConcurrently(Route.Kind kind) {
        return kind != Route.Kind.OTHER
                && kind == kindInFlight
                && inFlight.size() < Limits.PIPELINED_REQUESTS_MAX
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
        inFlight.add(exchange);
        if (request.decoderResult().isFailure()) {
            exchange.arrived();
            dispatcher.handleInvalid(exchange);
            return;
        }
        arriving = exchange;
        if (!HttpUtil.isKeepAlive(request) || isInReserve()) {
            exchange.response().closesConnection = true;
            closing = true;
        }
        dispatcher.handle(exchange);
    }

    private void processBody(HttpContent content) {
        Exchange exchange = arriving;
        if (exchange == null || content.decoderResult().isFailure()) {
            content.release();
            if (exchange != null) {
                close();
            }
            return;
        }
        if (content.content().isReadable()) {
            exchange.acceptBodyChunk(content.content());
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

    /** Returns the streaming response that is being sent, or null if there is none. */
    private @Nullable ResponseStream activeStream() {
        Exchange first = inFlight.peek();
        return first == null ? null : first.response().stream();
    }

    /** Returns whether a stream is being sent that protected mode would reject, as after {@code balsa access off}. */
    boolean hasRejectedStream() {
        return !shuttingDown && activeStream() != null && inFlight.element().rejection() != null;
    }

    /** Delays further requests until all requests in flight have their responses. */
    void holdBackOthers() {
        kindInFlight = Route.Kind.OTHER;
    }

    /** Sends 100 Continue. The request that expects it is the only one in flight. */
    void sendContinue() {
        write(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
    }

    /** Called when a response is ready. Sends the ready responses in request order, and resumes waiting requests. */
    void onResponseReady(Exchange exchange) {
        closing |= exchange.response().closesConnection;
        Exchange first = inFlight.peek();
        while (first != null && first.response().isReady()) {
            write(first.response().take());
            ResponseStream stream = first.response().stream();
            if (stream != null) {
                dispatcher.context.runOnContext(nothing -> stream.begin());
                return;
            }
            inFlight.remove();
            closeIfLast(first);
            first = inFlight.peek();
        }
        if (shuttingDown && first == null) {
            closeWhenSent();
        }
        resume();
    }

    /** Called when the last chunk of the streaming response has been written. */
    void ended(Exchange exchange) {
        inFlight.remove();
        closeIfLast(exchange);
        onResponseReady(exchange);
    }

    /**
     * Closes the connection if this response requires it. If the request is still arriving, waits briefly first, so
     * that the client can read the response.
     */
    private void closeIfLast(Exchange exchange) {
        if (!exchange.response().closesConnection) {
            return;
        }
        if (exchange.hasArrived()) {
            closeWhenSent();
        } else {
            var unused = channel.eventLoop().schedule(this::close, StallTimeouts.LINGER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Counts a large response body against the memory budget. Returns the buffer that the caller must send in its
     * place, or null if it does not fit.
     */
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

    /** Returns whether the client has stopped reading responses that count against the memory budget. */
    boolean pinsMemory() {
        return paced != null
                && (paced.holdsSharedBody(channel) || paced.hasBacklog())
                && paced.stalledMillis() > StallTimeouts.SCARCE_MILLIS;
    }

    /** Rejects the request that is arriving if its client has stopped sending the body, and so frees its memory. */
    void rejectStalledUpload(long nowMillis) {
        BodyReader body = arriving == null || arriving.response().isCommitted() ? null : arriving.body;
        if (body != null && timeouts.isUploadStalled(nowMillis)) {
            body.refuse(Problem.of(Problem.BUSY, "the body stopped arriving while request memory is scarce")
                    .asRetryable());
        }
    }

    /** Writes a part of a response. All writes in one pass of the event loop share a flush. */
    void write(HttpObject part) {
        if (closed) {
            ReferenceCountUtil.release(part);
            return;
        }
        if (!channel.isWritable() && channel.isActive()) {
            pace();
        }
        var unused = out.write(part, channel.voidPromise());
        if (!flushScheduled) {
            flushScheduled = true;
            channel.eventLoop().execute(flushTask); // Runs after the tasks that are already queued.
        }
    }

    private void flush() {
        flushScheduled = false;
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
            if (!process(next)) {
                waiting.addFirst(next);
                break;
            }
            next = waiting.poll();
        }
        resuming = false;
        if (waiting.isEmpty() && !channel.config().isAutoRead()) {
            timeouts.readingResumed(dispatcher.nowMillis());
            channel.config().setAutoRead(true);
        }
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
        Exchange first = inFlight.peek();
        if (first != null && first.waitsForEvents()) {
            out.flush();
            abort();
        } else if (waiting.isEmpty() && (first == null || !first.hasArrived())) {
            closeWhenSent();
        }
    }

    /** Closes the connection once the requests in flight have their responses. Thread-safe. */
    void shutDown() {
        channel.eventLoop().execute(this::shutDownNow);
    }

    private void shutDownNow() {
        shuttingDown = true;
        closing = true;
        if (inFlight.isEmpty()) {
            closeWhenSent(); // The last answer may not have been flushed yet.
            return;
        }
        ResponseStream stream = activeStream();
        if (stream != null) {
            stream.stopping();
        }
        endWaits();
    }

    /**
     * Cancels the long waits of the requests in flight. Iterates over a copy, because a response modifies
     * {@link #inFlight}.
     */
    private void endWaits() {
        List.copyOf(inFlight).forEach(Exchange::endWait);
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

    /** Returns whether the responses that the client has not read exceed the limit per connection. */
    boolean isFlooded() {
        long pacedBytes = paced == null ? 0 : paced.queuedBytes();
        return !channel.isWritable() && channel.bytesBeforeWritable() > Limits.UNREAD_RESPONSE_BYTES_MAX - pacedBytes;
    }

    /** Returns whether the connection is open and its write buffer is not full. */
    boolean isWritable() {
        return !closed && channel.isWritable();
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        var unused = out.close();
    }

    /** Closes the connection immediately, bypassing Vert.x's handler, which would wait for unsent data. */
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
        Exchange incomplete = arriving;
        if (incomplete != null) {
            incomplete.response().abandon();
        }
        for (Exchange exchange : inFlight) {
            if (exchange.response().isReady()) {
                ReferenceCountUtil.release(exchange.response().take());
            }
            ResponseStream stream = exchange.response().stream();
            if (stream != null) {
                stream.abandon();
            }
        }
        endWaits();
        if (slot == null) {
            handler.fireChannelInactive();
        }
    }

    /** Releases the connection's budget and slot. Called when the channel has closed, for any reason. */
    void ended() {
        dispatcher.disconnected(this);
        if (slot != null) {
            slot.server.raftSlots().release(channel);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext handler) {
        if (slot == null) {
            handler.fireChannelReadComplete();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext handler) {
        ResponseStream stream = activeStream();
        if (stream != null && channel.isWritable()) {
            timeouts.resetStallTimer();
            VertxInternals.dispatch(dispatcher.context, stream, ResponseStream::proceed);
        }
        if (slot == null) {
            handler.fireChannelWritabilityChanged();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext handler, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            hasInputEnded = true;
            closeIfDeserted();
        } else if (slot == null) {
            handler.fireUserEventTriggered(event);
        }
    }

    /** Closes the connection after an I/O or decoding error. */
    @Override
    public void exceptionCaught(ChannelHandlerContext handler, Throwable cause) {
        // Logging an OutOfMemoryError, at any level, makes the server exit.
        LOG.debug("connection failed", cause);
        close();
    }
}
