package io.balsa.http;

import io.balsa.admission.AdmittedRequest;
import io.balsa.admission.AuditRules;
import io.balsa.admission.CrossSiteGuard;
import io.balsa.admission.OverloadException;
import io.balsa.admission.ResponseMemory;
import io.balsa.tls.PeerCertificate;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request in progress. The handler of its {@link Route} reads it and completes its {@link #response}, immediately or after
 * {@link #resume}. If the handler throws {@link Refused}, that problem is sent; any other exception becomes an internal error.
 *
 * <p>Owned by the event loop of its connection; only {@link #resume} and {@link #then} may be called by others.
 */
public final class Exchange {
    final Connection connection;
    final Dispatcher dispatcher;
    private final AdmittedRequest admitted;
    private final HttpRequest request;
    private final Response response = new Response(this);
    private final long startNanos;

    /** Where the path ends in the request's target. */
    private final int pathEnd;

    private @Nullable Resource resource;
    private @Nullable Route route;

    @Nullable
    RequestHead head;

    private @Nullable Parameters parameters;

    /** Collects the body, when one is expected. */
    @Nullable
    BodyReader body;

    /** The body, when one is expected and has arrived. */
    boolean bodyComplete;

    /** What goes on with the request once it is back on its event loop. */
    private @Nullable Runnable continuation;
    /** Ends a long wait early. */
    private @Nullable Runnable ending;
    /** The chain of the {@link ReplyQueue}. */
    @Nullable
    Exchange nextReply;

    private @Nullable Object subject;
    private @Nullable String user;
    boolean delegated;
    private boolean arrived;

    Exchange(
            Dispatcher dispatcher,
            Connection connection,
            HttpRequest request,
            @Nullable Resource resource,
            long startNanos) {
        this.dispatcher = dispatcher;
        this.connection = connection;
        this.admitted = connection.budget.newRequest();
        this.request = request;
        this.resource = resource;
        this.startNanos = startNanos;
        int question = request.uri().indexOf('?');
        this.pathEnd = question < 0 ? request.uri().length() : question;
    }

    /** Finds out what is asked for. Throws {@link Refused} for what is not served. */
    Route route(Routes routes) {
        String target = request.uri();
        RequestHead read = RequestHead.of(request);
        head = read;
        if (target.isEmpty() || target.charAt(0) != '/') {
            throw new Refused(Problem.badRequest("the request target must be a path that begins with a slash"));
        }
        if (resource == null) {
            throw new Refused(Problem.of(
                    Problem.NOT_FOUND, "unknown path; see /openapi.yaml for the API, or open /ui/ in a browser"));
        }
        Parameters given = Parameters.of(target, pathEnd == target.length() ? -1 : pathEnd, routes);
        parameters = given;
        Resource asked = resource.with(given);
        resource = asked;
        Route found = asked.route(request.method());
        if (found == null) {
            String allowed = asked.allowed();
            response.header(Headers.ALLOW, allowed);
            throw new Refused(Problem.of(
                    Problem.METHOD_NOT_ALLOWED, asked.template + " supports " + allowed + ", not " + request.method()));
        }
        route = found;
        found.check(given, read);
        String origin = read.origin();
        if (origin != null
                && request.method().equals(HttpMethod.POST)
                && CrossSiteGuard.rejectsPost(origin, read.contentType(), read.fetchSite(), read.host())) {
            throw new Refused(Problem.crossSite(origin));
        }
        return found;
    }

    /** Whom the client's certificate is for, which was checked; null: it has shown none. */
    public @Nullable PeerCertificate clientCertificate() {
        return connection.peerCertificate();
    }

    /** A piece of the body, which the caller releases. */
    void take(ByteBuf piece) {
        if (body != null) {
            body.take(piece);
        }
    }

    /** The last byte of the request is here. */
    void arrived() {
        arrived = true;
        if (body != null) {
            body.end();
        }
    }

    boolean hasArrived() {
        return arrived;
    }

    HttpRequest request() {
        return request;
    }

    /** The path and the query, as they came. */
    public String target() {
        return request.uri();
    }

    public Response response() {
        return response;
    }

    /** Returns the permission that the route requires. */
    public Route.Permission permission() {
        return Objects.requireNonNull(Objects.requireNonNull(route).permission);
    }

    /** Returns whether the client wants a follower to forward the request instead of redirecting it. */
    public boolean wantsForwarding() {
        return parameters().has(Route.FORWARD) ? parameters().flag(Route.FORWARD) : head().forward();
    }

    public RequestHead head() {
        return Objects.requireNonNull(head);
    }

    public Parameters parameters() {
        return Objects.requireNonNull(parameters);
    }

    /** The variable part of the path, decoded. Throws {@link Refused} when it is not well-formed. */
    public byte[] variable() {
        Resource asked = Objects.requireNonNull(resource);
        Parameter inQuery = asked.parameter();
        byte[] named = inQuery == null ? null : parameters().bytes(inQuery);
        return named == null
                ? PercentDecoder.decode(
                        target(), asked.prefix.length(), pathEnd - asked.suffix.length(), asked.variable)
                : named;
    }

    /** The variable part of the path as it came. */
    public String rawVariable() {
        Resource asked = Objects.requireNonNull(resource);
        int from = asked.prefix.length();
        return target().substring(from, Math.max(from, pathEnd - asked.suffix.length()));
    }

    /**
     * Gives {@code sink} the whole body, once all of it is here, or an empty one when none comes. Counts the request as in flight.
     *
     * @param what is named in a refusal: "a value"
     * @throws Refused when it is announced to be too large, or too much is in flight
     */
    public void readBody(int bytesMax, String what, Consumer<ByteBuffer> sink) {
        BodyReader.read(this, bytesMax, what, sink);
    }

    /** Counts the request as in flight until it is answered. Throws {@link Refused} when there are too many. */
    public void admit() {
        charge(AdmittedRequest::enter, 0);
    }

    /** Adds {@code amount} to this request's share of a budget. Throws {@link Refused} if the budget is used up. */
    void charge(ObjIntConsumer<AdmittedRequest> account, int amount) {
        try {
            account.accept(admitted, amount);
        } catch (OverloadException overload) {
            throw new Refused(overload);
        }
    }

    /** Counts {@code more} requests that were found in this one. Throws {@link Refused}. */
    public void admitMoreRequests(int more) {
        charge(AdmittedRequest::addRequests, more);
    }

    /** The same for lease renewals. */
    public void admitMoreRenewals(int more) {
        charge(AdmittedRequest::addRenewals, more);
    }

    /** For who reads later what was done: the user whose token came with it. */
    public void isOf(@Nullable String user) {
        this.user = user;
    }

    /** For who reads later what was done: what it was done to, like {@code n4}. */
    public void concerns(Object subject) {
        this.subject = subject;
    }

    /** Others carry it out from here on, at their own pace, and a failure here does not mean that nothing was applied. */
    public void delegate() {
        if (!delegated) {
            delegated = true;
            connection.times.waits();
        }
    }

    /** Until this request is answered, no other one of its connection begins. */
    public void holdBackOthers() {
        connection.holdBackOthers();
    }

    /**
     * For a request that waits for something to happen: {@code ending} is run when it should not wait any more, as the client is gone
     * or the server stops; at once, if that is so already. From here on the request does not count as in flight.
     */
    public void mayWaitLong(Runnable ending) {
        delegate();
        admitted.leave();
        holdBackOthers(); // Their responses would occupy memory for as long as this waits.
        this.ending = ending;
        if (connection.isClosed() || connection.isShuttingDown()) {
            endWait();
        }
    }

    /** See {@link #mayWaitLong}. */
    void endWait() {
        Runnable once = ending;
        ending = null;
        if (once == null) {
            return;
        }
        if (connection.isClosed()) {
            response.abandon(); // So that it is not counted as answered.
        }
        run(once);
    }

    /** Any thread: runs {@code next} on the event loop of the connection. At most one may be on its way at a time. */
    public void resume(Runnable next) {
        continuation = next;
        dispatcher.replies.offer(this);
    }

    /** Like {@link #resume(Runnable)}, for a result that keeps {@code resultBytes} on the heap until {@code next} has run. */
    public void resume(Runnable next, long resultBytes) {
        resume(memory().queued(next, resultBytes));
    }

    /** The server's budget for responses. Any thread. */
    public ResponseMemory memory() {
        return dispatcher.server.memory();
    }

    /** A callback for whoever has the reply, which any thread may call once: {@code next} gets it on the event loop. */
    public <R> Consumer<R> then(Consumer<R> next) {
        return reply -> resume(() -> next.accept(reply));
    }

    /** Runs {@code work}, which may take milliseconds, on another thread, and {@code next} on the event loop. */
    public <R> void aside(Callable<R> work, Consumer<R> next) {
        dispatcher.vertx.executeBlocking(work, false).onComplete(then(next)::accept, this::fail);
    }

    /** Goes on after {@link #resume}. */
    void proceed() {
        Runnable next = Objects.requireNonNull(continuation);
        continuation = null;
        run(next);
    }

    /** Answers what {@code step} throws. */
    void run(Runnable step) {
        try {
            step.run();
        } catch (Refused refused) {
            dispatcher.refuse(this, refused);
        } catch (RuntimeException | OutOfMemoryError unexpected) { // The replies queued behind it must still run.
            fail(unexpected);
        }
    }

    /** Answers for a failure that nobody expected. */
    void fail(Throwable cause) {
        response.send(Problem.internal(dispatcher.logFailure(cause, request), delegated));
    }

    /** Nothing of it is under way any more. */
    void settle(int status) {
        if (delegated) {
            connection.times.answered(dispatcher.nowMillis());
        }
        admitted.leave();
        (route == null ? dispatcher.otherTimer : route.timer).record(status, System.nanoTime() - startNanos);
        if (AuditContext.isWanted(route, status)) {
            audit(subject, status, response.failure);
        }
    }

    /** Writes an audit entry, also for a part of the request. Without a {@code target}, a denial names that of the URL. */
    public void audit(@Nullable Object target, int status, @Nullable String problem) {
        // The URL of a malformed request may hold a token in place of its id.
        boolean fromUrl = target == null && AuditRules.isDenial(status);
        AuditContext.leave(this, user, fromUrl ? AuditContext.targetOf(this, resource) : target, status, problem);
    }

    /** Like {@code GET /v1/kv/{key}}. */
    String routeName() {
        return route == null ? "unknown route" : route.toString();
    }
}
