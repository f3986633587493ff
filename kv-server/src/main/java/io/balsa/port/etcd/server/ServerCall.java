package io.balsa.port.etcd.server;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.balsa.kv.Credential;
import io.balsa.node.Timeouts;
import io.balsa.port.admission.Budgets;
import io.balsa.port.admission.LoopPacer;
import io.balsa.port.admission.OverloadException;
import io.balsa.port.admission.ProxyCredentials;
import io.balsa.port.admission.ResponseMemory;
import io.balsa.port.admission.StallTimeouts;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.CallCounts;
import io.balsa.port.etcd.rpc.EncodedList;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.PartialReply;
import io.balsa.port.etcd.rpc.RequestStream;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.StatusCode;
import io.vertx.core.AsyncResult;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.UUID;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life cycle of one call. It is <em>open</em> until it succeeds, fails or is cancelled, and then stays registered with its
 * connection until its responses are sent and its request has ended. Owned by the connection's event loop.
 */
final class ServerCall<Q extends Message, R extends Message> implements Call<R> {
    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.etcd.server.ServerCall");

    /** etcd's request timeout with its default election timeout. */
    private static final long REQUEST_MILLIS_MAX = 7_000;
    /**
     * Added to the client's deadline, because the node measures timeouts in ticks and must not give up before the
     * client does.
     */
    private static final long DEADLINE_SLACK_MILLIS = 2L * Timeouts.TICK_MILLIS;

    private static final long NO_DEADLINE = Long.MAX_VALUE;
    private static final long HTTP2_NO_ERROR = 0;
    private static final long HTTP2_INTERNAL_ERROR = 2;
    private static final CharSequence TOKEN = HttpHeaders.createOptimized("token");
    private static final CharSequence HAS_LEADER = HttpHeaders.createOptimized("hasleader");
    private static final CharSequence GATEWAY_HAS_LEADER = HttpHeaders.createOptimized("grpc-metadata-hasleader");
    private static final RpcError CANCELLED = StatusCode.CANCELLED.error("context canceled");
    private static final RpcError DEADLINE_EXCEEDED = StatusCode.DEADLINE_EXCEEDED.error("context deadline exceeded");
    private static final RpcError INCOMPLETE =
            StatusCode.DEADLINE_EXCEEDED.error("timed out waiting for the rest of the request");

    private final ClientConnection connection;
    private final HttpServerRequest request;
    private final Route<Q, R> route;
    private final Method<Q, R> method;
    private final RequestReader<Q> reader;
    private final ResponseWriter writer;
    private final long startNanos = System.nanoTime();

    private long timeoutMillis = NO_DEADLINE;
    private @Nullable ScheduledFuture<?> deadline;
    private @Nullable Runnable onWritable;
    private @Nullable Runnable onClose;
    private @Nullable Supplier<String> auditTarget;
    private @Nullable Credential credential;
    /** The caller's name, kept for the audit log because the credential may be revoked during the call. */
    private @Nullable String user;

    private boolean open = true;
    /** The number of slots that this call takes in the {@link CallLimit}. */
    private int slots;

    private boolean rejected;
    private boolean measured;
    private boolean paused;
    private boolean blocked;
    private boolean disconnected;
    private int pendingCallbacks;
    private long lingerSinceMillis = Long.MIN_VALUE;
    private long lingerMillisMax = StallTimeouts.LINGER_MILLIS;

    ServerCall(ClientConnection connection, HttpServerRequest request, Wire wire, boolean isGrpc, Route<Q, R> route) {
        this.connection = connection;
        this.request = request;
        this.route = route;
        this.method = route.handler().method();
        this.reader = new RequestReader<>(this, connection, request, isGrpc, method);
        this.writer = new ResponseWriter(connection, request.response(), wire, method, this::sent);
    }

    /** Opens the handler, or fails the call if there is a {@code refusal}. */
    void start(@Nullable RpcError refusal) {
        connection.add(this);
        request.handler(chunk -> guarded(() -> reader.received(chunk)))
                .endHandler(_ -> {
                    guarded(reader::ended);
                    unregisterIfDone();
                })
                .exceptionHandler(failure -> disconnected());
        request.response().closeHandler(_ -> disconnected());
        CallLimit calls = connection.dispatcher.calls;
        slots = CallLimit.slots(VertxHttp.headerBytes(request));
        rejected = refusal != null || !calls.tryEnter(slots, method);
        if (!rejected) {
            guarded(this::openHandler);
        } else if (calls.enterRejected(slots)) {
            fail(refusal != null ? refusal : Errors.TOO_MANY_REQUESTS);
        } else {
            connection.abort();
        }
    }

    /**
     * Throws {@link RpcException} if protected mode rejects this call. gRPC calls have no {@code Host}, because
     * {@link IgnoredAuthority} removes it from HTTP/2, which a browser uses only with a valid certificate.
     */
    void checkProtectedMode() {
        if (!Methods.isProbe(method)) {
            connection.checkProtectedMode(request.headers());
        }
    }

    private void openHandler() {
        checkProtectedMode();
        // Do not fail streams and Authenticate calls with "no leader". Clients reopen them during an election, and
        // would stop retrying if they got that error.
        if (!method.kind().isLongLived()
                && !connection.dispatcher.environment.server().hasLeader()
                && requiresLeader()
                && !method.equals(Methods.AUTHENTICATE)) {
            throw new RpcException(Errors.NO_LEADER);
        }
        String timeout = request.getHeader(GrpcTimeout.HEADER);
        if (timeout != null) {
            timeoutMillis = GrpcTimeout.millis(timeout);
            // Short calls need no timer, because they pass their deadline to the node, which enforces it.
            if (method.kind().isLongLived()) {
                deadline = connection.dispatcher.loop.schedule(
                        () -> fail(DEADLINE_EXCEEDED), timeoutMillis, TimeUnit.MILLISECONDS);
            }
        }
        RequestStream<Q> handler = route.handler().open().apply(this);
        if (open) {
            reader.deliverTo(handler);
        }
    }

    private boolean requiresLeader() {
        return "true".equals(request.getHeader(HAS_LEADER)) || "true".equals(request.getHeader(GATEWAY_HAS_LEADER));
    }

    /** Runs code of the reader or a service, and fails the call if it throws. */
    void guarded(Runnable task) {
        try {
            task.run();
        } catch (RpcException failure) {
            fail(failure.error());
        } catch (OverloadException overLimit) {
            reader.close();
            after(overLimit.delayMillis(), () -> fail(Errors.TOO_MANY_REQUESTS));
        } catch (RuntimeException bug) {
            String id = UUID.randomUUID().toString();
            LOG.error("{}: {} failed", id, route.name(), bug);
            fail(StatusCode.INTERNAL.error("internal error; see " + id + " in the server's log"));
        }
    }

    @Override
    public void after(long millis, Runnable task) {
        var _ = connection.dispatcher.loop.schedule(() -> guarded(task), millis, TimeUnit.MILLISECONDS);
    }

    /**
     * Runs {@code task}, which processes a result of about {@code bytes} bytes. A large task is postponed if large
     * tasks have already used up their time slice in this pass of the event loop.
     */
    private void paced(long bytes, Runnable task) {
        // The tasks of a stream must keep their order.
        if (bytes <= LoopPacer.SMALL_BODY_BYTES
                || method.kind().streamsResponses()
                || !connection.dispatcher.encoding.pauses(task)) {
            task.run();
        }
    }

    @Override
    public <T> Consumer<T> then(ToLongFunction<T> heapBytes, Consumer<T> next) {
        pendingCallbacks++;
        ResponseMemory memory = connection.dispatcher.environment.budgets().memory();
        return result -> {
            long bytes = heapBytes.applyAsLong(result);
            Runnable task = memory.queued(
                    () -> {
                        pendingCallbacks--;
                        guarded(() -> next.accept(result));
                        releaseIfDone();
                    },
                    bytes);
            connection.dispatcher.loop.execute(() -> paced(bytes, task));
        };
    }

    @Override
    public <T> void runBlocking(Supplier<T> work, Consumer<T> next) {
        Consumer<AsyncResult<T>> done = then(result -> {
            if (result.failed()) {
                throw new IllegalStateException(result.cause());
            }
            next.accept(result.result());
        });
        connection.dispatcher.context.executeBlocking(work::get, false).onComplete(done::accept);
    }

    @Override
    public Credential credential() {
        // Resolved only once, so that a stream outlives the session token with which it was opened.
        if (credential == null) {
            credential = presentToken();
        }
        if (method.effect() == Method.Effect.ADMINISTER || method.kind().isLongLived()) {
            identify(credential);
        }
        return credential;
    }

    private void identify(Credential caller) {
        if (user == null) {
            user = connection.dispatcher.environment.server().userOf(caller);
        }
    }

    /**
     * Resolves the caller's token, which extends its session. An expired session can still renew leases: etcd's clients
     * reopen that stream without authenticating again, and after a failover no other server has seen their token.
     */
    private Credential presentToken() {
        String token = request.getHeader(TOKEN);
        return connection.credential(
                token != null ? token : ProxyCredentials.discard(request.getHeader(HttpHeaders.AUTHORIZATION)),
                renewsLeases());
    }

    @Override
    public void extendSession() {
        var _ = presentToken();
    }

    private boolean renewsLeases() {
        return method.name().equals(Methods.LEASE_KEEP_ALIVE.name());
    }

    @Override
    public String address() {
        return connection.budget.address();
    }

    @Override
    public String uri() {
        return request.uri();
    }

    @Override
    public long timeoutMillis() {
        return Math.clamp(remainingMillis(), 0, REQUEST_MILLIS_MAX) + DEADLINE_SLACK_MILLIS;
    }

    @Override
    public void reserve(long heapBytes) {
        reader.reserve(heapBytes);
    }

    private long remainingMillis() {
        return timeoutMillis == NO_DEADLINE
                ? NO_DEADLINE
                : timeoutMillis - (System.nanoTime() - startNanos) / 1_000_000;
    }

    @Override
    public void reply(R response) {
        if (!tryReply(response)) {
            // An applied write must not look rejected.
            fail(method.effect() == Method.Effect.READ ? Errors.TOO_MANY_REQUESTS : Errors.TIMEOUT);
        }
    }

    @Override
    public boolean tryReply(R response) {
        if (isConnected()) {
            if (!writer.reply(response, method.effect() == Method.Effect.READ)) {
                return false;
            }
            close(null);
        }
        return true;
    }

    @Override
    public void send(R response) {
        if (!isConnected()) {
            return;
        }
        if (writer.send(response)) {
            responded();
        } else {
            fail(Errors.TOO_MANY_REQUESTS);
        }
    }

    @Override
    public EncodedList<R> newList(FieldDescriptor field) {
        return new ListBuffer<>(this, writer, field);
    }

    @Override
    public PartialReply replyInParts(R head, FieldDescriptor field, int fieldBytes, R tail) {
        ChunkedReply reply = new ChunkedReply(this, writer, field, tail);
        reply.begin(head, fieldBytes);
        return reply;
    }

    /** A response, or a part of one, has been written, and more may follow. */
    void responded() {
        measure(null);
        blocked |= writer.isFull();
    }

    @Override
    public void finish() {
        if (open) {
            writer.finish();
            close(null);
        }
    }

    @Override
    public void fail(RpcError error) {
        end(ResumableErrors.of(method, error));
    }

    private void end(RpcError error) {
        if (open) {
            RpcError reported =
                    error.code() == StatusCode.UNAVAILABLE && remainingMillis() <= 0 ? DEADLINE_EXCEEDED : error;
            writer.fail(reported);
            close(reported);
        }
    }

    /** The stream or its connection has been closed. */
    void disconnected() {
        disconnected = true;
        writer.discard();
        // Close in a separate task, because a failed write can call this method from inside reply() or fail().
        if (open) {
            connection.dispatcher.loop.execute(() -> close(CANCELLED));
        }
        unregisterIfDone();
    }

    /** Ends a long-lived call because the server is shutting down. Other calls are left to complete. */
    void stop() {
        if (method.kind().isLongLived()) {
            fail(Errors.STOPPED);
        }
    }

    private void close(@Nullable RpcError error) {
        if (!open) {
            return;
        }
        open = false;
        if (deadline != null) {
            deadline.cancel(false);
        }
        measure(error);
        CallCounts.Counter counter = route.counter();
        if (counter != null) {
            counter.ended(error);
        }
        if (CallAudit.isWanted(method, CallAudit.status(error))) {
            audit(error);
        }
        reader.close();
        if (onClose != null) {
            guarded(onClose);
        }
        // This object stays in memory until the client has read the response, which may take long. Drop the callbacks,
        // so that they do not keep the request in memory too.
        onClose = null;
        onWritable = null;
        auditTarget = null;
        releaseIfDone();
        unregisterIfDone();
    }

    /** Records the time to the first response. */
    private void measure(@Nullable RpcError error) {
        if (!measured) {
            measured = true;
            route.timer().record(CallAudit.status(error), System.nanoTime() - startNanos);
        }
    }

    private void audit(@Nullable RpcError error) {
        identify(credential());
        CallAudit.record(connection, user, route.name(), auditTarget == null ? null : auditTarget.get(), error);
    }

    /**
     * Releases the request's memory reservation once the call has closed or has begun a long wait. A handler must
     * therefore keep nothing large during a long wait. The reservation stays while the node still works on the request,
     * because clients could otherwise bypass the memory limit by cancelling their calls.
     */
    void releaseIfDone() {
        boolean waits =
                method.kind().isLongLived() && method.kind() != Method.Kind.BIDIRECTIONAL && reader.hasDelivered();
        if (pendingCallbacks == 0 && (!open || waits)) {
            reader.release();
        }
    }

    private void unregisterIfDone() {
        if (open || !writer.isIdle()) {
            return;
        }
        if (!disconnected && !reader.hasEnded()) {
            if (request.version() != HttpVersion.HTTP_2) {
                return; // The rest of the body is discarded, so that the client can read the status.
            }
            disconnected = true;
            request.response().reset(HTTP2_NO_ERROR);
        }
        connection.remove(this);
        connection.dispatcher.calls.leave(slots, rejected);
        slots = 0;
    }

    private void sent() {
        if (blocked && isWritable()) {
            blocked = false;
            // Defer this, because Netty's write loop would otherwise be entered recursively.
            connection.dispatcher.loop.execute(() -> guarded(this::unblock));
        }
        unregisterIfDone();
    }

    private void unblock() {
        if (onWritable != null && isWritable()) {
            onWritable.run();
        }
        reader.deliver();
    }

    /** Enforces timeouts. */
    void sweep(long nowMillis, boolean leaderless) {
        Budgets budgets = connection.dispatcher.environment.budgets();
        boolean callsAreScarce = connection.dispatcher.calls.isScarce();
        boolean scarce = callsAreScarce || budgets.memory().isScarce();
        long stallMillisMax =
                open && method.kind().streamsResponses() ? StallTimeouts.STREAM_MILLIS : StallTimeouts.RESPONSE_MILLIS;
        if (writer.stalledMillis(nowMillis) > (scarce ? StallTimeouts.SCARCE_MILLIS : stallMillisMax)) {
            dropStalledClient();
        } else if (!open) {
            endLingering(nowMillis);
        } else if (reader.isOverdue(nowMillis)) {
            fail(INCOMPLETE);
        } else if (budgets.isRequestMemoryScarce() && reader.stalledMillis(nowMillis) > StallTimeouts.SCARCE_MILLIS) {
            fail(Errors.TOO_MANY_REQUESTS);
        } else if (callsAreScarce && isUnused(nowMillis)) {
            fail(Errors.TOO_MANY_REQUESTS);
        } else if (leaderless && method.kind().streamsResponses() && requiresLeader()) {
            end(Errors.NO_LEADER);
        } else if (method.kind().streamsResponses()) {
            guarded(this::checkProtectedMode);
        }
    }

    /** Returns whether the call has been open for a while without a complete request, or without valid credentials. */
    private boolean isUnused(long nowMillis) {
        return nowMillis - startNanos / 1_000_000 > StallTimeouts.SCARCE_MILLIS
                && (reader.hasDelivered()
                        ? !connection.dispatcher.environment.server().accepts(this)
                        : !reader.hasEnded());
    }

    private void endLingering(long nowMillis) {
        if (connection.isReadPaused()) { // The rest of the request may be waiting in the socket.
            lingerMillisMax =
                    connection.dispatcher.environment.budgets().limits().bodyMillisMax();
        }
        if (lingerSinceMillis == Long.MIN_VALUE || !writer.isIdle()) {
            lingerSinceMillis = nowMillis;
        } else if (nowMillis - lingerSinceMillis > lingerMillisMax) {
            connection.abort();
        }
    }

    private void dropStalledClient() {
        if (disconnected || connection.isCongested() || request.version() != HttpVersion.HTTP_2) {
            connection.abort();
        } else {
            // Reset with INTERNAL_ERROR, because clients resume a watch after that code but not after CANCEL. If the
            // stream has already ended, Vert.x cannot reset it, so close the connection instead.
            request.response().reset(HTTP2_INTERNAL_ERROR).onFailure(alreadyEnded -> connection.abort());
        }
        disconnected();
    }

    boolean hasRequestEnded() {
        return reader.hasEnded();
    }

    /** Returns whether responses can still be written. */
    boolean isConnected() {
        return open && !disconnected;
    }

    boolean acceptsRequests() {
        return isWritable() && !paused;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isWritable() {
        return isConnected() && !writer.isFull();
    }

    @Override
    public void onWritable(Runnable task) {
        onWritable = task;
    }

    @Override
    public void onClose(Runnable task) {
        if (open) {
            onClose = task;
        } else {
            task.run();
        }
    }

    @Override
    public void pause() {
        paused = true;
    }

    @Override
    public void resume() {
        paused = false;
        guarded(reader::deliver);
    }

    @Override
    public void auditTarget(Supplier<String> target) {
        auditTarget = target;
    }

    @Override
    public void auditDenial(RpcError denial) {
        audit(denial);
    }
}
