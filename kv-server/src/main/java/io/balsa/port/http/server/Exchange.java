package io.balsa.port.http.server;

import io.balsa.port.admission.AdmittedRequest;
import io.balsa.port.admission.AuditRules;
import io.balsa.port.admission.CrossSiteGuard;
import io.balsa.port.admission.OverloadException;
import io.balsa.port.admission.ProtectedMode;
import io.balsa.port.admission.ResponseMemory;
import io.balsa.tls.PeerCertificate;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request in progress. The handler of its {@link Route} reads it and completes its {@link #response}, immediately or after
 * {@link #resume}. If the handler throws {@link Refused}, that problem is sent; any other exception becomes an internal error.
 *
 * <p>Owned by the event loop of its connection; only {@link #resume} and {@link #then} may be called by others.
 */
public final class Exchange {
    /** The start of an absolute URL, as clients send it to a proxy, which may have terminated TLS (RFC 9112, 3.2). */
    private static final Pattern SITE = Pattern.compile("(?i)^https?://[^/?]+/?");

    final Connection connection;
    final Dispatcher dispatcher;
    private final AdmittedRequest admitted;
    private final HttpServerRequest request;
    private final Response response;
    private final long startNanos = System.nanoTime();

    private final String target;
    private final int pathEnd;

    private @Nullable Resource resource;
    private @Nullable Route route;

    @Nullable
    RequestHead head;

    private @Nullable Parameters parameters;

    /** Collects the request body; null if the handler expects none. */
    @Nullable
    BodyReader body;

    boolean bodyComplete;

    /** The task passed to {@link #resume}, until the event loop runs it. */
    private @Nullable Runnable continuation;
    /** Cancels a long wait; see {@link #beginLongWait}. */
    private @Nullable Runnable cancelWait;
    /** The link to the next exchange in the {@link ReplyQueue}. */
    @Nullable
    Exchange nextReply;

    private @Nullable Object subject;
    private @Nullable String user;
    boolean delegated;
    /** Applies to this request alone, because a proxy may send those of other clients on the same connection. */
    private boolean hasProcessToken;

    Exchange(Dispatcher dispatcher, Connection connection, HttpServerRequest request) {
        this.dispatcher = dispatcher;
        this.connection = connection;
        this.admitted = connection.budget.newRequest();
        this.request = request;
        this.response = new Response(this, request);
        String uri = request.uri();
        this.target = uri.startsWith("/") ? uri : SITE.matcher(uri).replaceFirst("/");
        int queryStart = target.indexOf('?');
        this.pathEnd = queryStart < 0 ? target.length() : queryStart;
    }

    /** Validates the headers and the query and finds the route. Throws {@link Refused} if the request is invalid. */
    Route route(Routes routes) {
        RequestHead read = new RequestHead(request.headers(), request.version() == HttpVersion.HTTP_1_0);
        head = read;
        hasProcessToken = dispatcher.server.takeProcessToken(request.headers());
        if (!target.startsWith("/")) {
            throw new Refused(Problem.badRequest("the request target must be a path that begins with a slash"));
        }
        resource = routes.find(target.substring(0, pathEnd));
        if (resource == null) {
            String advice = target.startsWith("/health")
                    ? "for a health check, use /readyz or /livez"
                    : "see /openapi.yaml for the API, or open /ui/ in a browser";
            throw new Refused(Problem.of(Problem.NOT_FOUND, "unknown path; " + advice));
        }
        Parameters given = Parameters.of(pathEnd == target.length() ? null : target.substring(pathEnd + 1));
        parameters = given;
        HttpMethod method = MethodOverride.methodOf(request, given);
        Resource selected = resource.select(given);
        resource = selected;
        Route found = selected.route(method);
        if (found == null) {
            selected.requireVariable();
            String allowed = selected.allowed();
            response.header(Headers.ALLOW, allowed);
            throw new Refused(Problem.of(
                    Problem.METHOD_NOT_ALLOWED, selected.template + " supports " + allowed + ", not " + method));
        }
        route = found;
        found.check(given, read);
        boolean isPost = request.method().equals(HttpMethod.POST) || given.has(MethodOverride.PARAMETER);
        if (isPost && CrossSiteGuard.rejectsPost(read.origin(), read.contentType(), read.fetchSite(), read.host())) {
            String origin = read.origin();
            throw new Refused(Problem.crossSite(origin == null ? "a web page" : origin));
        }
        return found;
    }

    /** Throws {@link Refused} if protected mode rejects this request, which has been routed. */
    void checkProtectedMode() {
        if (!Objects.requireNonNull(route).isProbe()) {
            requireAdmittedClient();
        }
    }

    /** Throws {@link Refused} if protected mode rejects this client's requests, other than probes. */
    public void requireAdmittedClient() {
        String host = head().host();
        ProtectedMode.Rejection rejection = rejection();
        if (rejection != null) {
            rejection.logTo(dispatcher.server.budgets().refusals());
            setAuditTarget("Host: " + host);
            throw new Refused(Problem.protectedMode(rejection, host));
        }
    }

    /** Returns why protected mode rejects this client's requests, or null if it serves them. */
    ProtectedMode.@Nullable Rejection rejection() {
        RequestHead read = head();
        return dispatcher
                .server
                .protectedMode()
                .check(connection.isAdmitted || hasProcessToken, read.host(), read::has);
    }

    /** Returns whether the client has closed its sending side, which usually means that it has left. */
    public boolean mayBeDeserted() {
        return connection.hasInputEnded();
    }

    /** Returns the client's verified certificate, or null if it presented none. */
    public @Nullable PeerCertificate clientCertificate() {
        return connection.peerCertificate();
    }

    boolean hasRoute() {
        return route != null;
    }

    HttpServerRequest request() {
        return request;
    }

    /** Returns the raw path and query. */
    public String target() {
        return target;
    }

    public Response response() {
        return response;
    }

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

    /**
     * Returns the decoded path variable, such as the key, or the query parameter that replaces it. Throws
     * {@link Refused} if it is malformed.
     */
    public byte[] variable() {
        Resource selected = Objects.requireNonNull(resource);
        Parameter inQuery = selected.parameter();
        byte[] named = inQuery == null ? null : parameters().bytes(inQuery);
        return named == null ? PercentDecoder.decode(rawVariable(), selected.variable) : named;
    }

    /** Returns the path variable without decoding it. */
    public String rawVariable() {
        Resource selected = Objects.requireNonNull(resource);
        int from = selected.prefix.length();
        return target().substring(from, Math.max(from, pathEnd - selected.suffix.length()));
    }

    /**
     * Passes the complete body, which may be empty, to {@code sink}. Counts the request as in flight.
     *
     * @param what describes the body in error messages, such as "a value"
     * @throws Refused if {@code Content-Length} exceeds {@code bytesMax}, or the server is overloaded
     */
    public void readBody(int bytesMax, String what, Consumer<ByteBuffer> sink) {
        BodyReader.read(this, bytesMax, what, sink);
    }

    /** Counts the request as in flight until it completes. Throws {@link Refused} if there are too many. */
    public void admit() {
        admit(0);
    }

    void admit(int bodyBytes) {
        charge(AdmittedRequest::enter, bodyBytes);
        int targetBytes = target.length();
        if (targetBytes > Limits.UNCOUNTED_TARGET_BYTES) {
            charge(AdmittedRequest::addHeapBytes, 2 * targetBytes); // The target, and the keys decoded from it.
        }
    }

    /** Adds {@code amount} to this request's share of a budget. Throws {@link Refused} if the budget is used up. */
    void charge(ObjIntConsumer<AdmittedRequest> account, int amount) {
        try {
            account.accept(admitted, amount);
        } catch (OverloadException overload) {
            throw new Refused(overload);
        }
    }

    /**
     * Counts {@code more} operations of a batch as requests in flight. Throws {@link Refused} if the limit is exceeded.
     */
    public void admitMoreRequests(int more) {
        charge(AdmittedRequest::addRequests, more);
    }

    /** Sets whether the following admissions apply the higher limit of lease renewals. */
    public void setMayRenew(boolean may) {
        admitted.setMayRenew(may);
    }

    /** Sets the authenticated user for the audit log. */
    public void setUser(@Nullable String user) {
        this.user = user;
    }

    /** Sets the target of the operation for the audit log, such as the member {@code n4}. */
    public void setAuditTarget(Object subject) {
        this.subject = subject;
    }

    /**
     * Marks the request as handed off for asynchronous execution. The connection is not idle while it waits, and an
     * internal error from now on is reported with an unknown outcome.
     */
    public void delegate() {
        if (!delegated) {
            delegated = true;
            connection.timeouts.onWaitStarted();
        }
    }

    /**
     * Marks the request as a long wait, which no longer counts as in flight. Runs {@code cancelWait} when the client
     * disconnects or the server stops, or immediately if that has already happened.
     */
    public void beginLongWait(Runnable cancelWait) {
        delegate();
        admitted.leave();
        this.cancelWait = cancelWait;
        connection.closeIfDeserted();
        if (connection.isClosed() || connection.isShuttingDown()) {
            endWait();
        }
    }

    /** Returns whether the response depends on events that may take long, or never happen. */
    boolean waitsForEvents() {
        ResponseStream stream = response.stream();
        return cancelWait != null || (stream != null && !stream.isDownload());
    }

    /** Cancels the wait registered with {@link #beginLongWait}, if any. */
    void endWait() {
        Runnable cancel = cancelWait;
        cancelWait = null;
        if (cancel == null) {
            return;
        }
        if (connection.isClosed()) {
            response.abandon(); // The metrics then count the request as abandoned rather than as completed.
        }
        run(cancel);
    }

    /** Runs {@code next} on the connection's event loop. Callable from any thread, one task at a time. */
    public void resume(Runnable next) {
        continuation = next;
        dispatcher.replies.offer(this);
    }

    /** Like {@link #resume(Runnable)}, for a result that keeps {@code resultBytes} on the heap until {@code next} has run. */
    public void resume(Runnable next, long resultBytes) {
        resume(memory().queued(next, resultBytes));
    }

    /** Returns the server's response memory budget. Callable from any thread. */
    public ResponseMemory memory() {
        return dispatcher.server.memory();
    }

    /**
     * Returns a one-shot callback that any thread may call, and that passes its argument to {@code next} on the event
     * loop.
     */
    public <R> Consumer<R> then(Consumer<R> next) {
        return reply -> resume(() -> next.accept(reply));
    }

    /** Runs the blocking {@code work} on a worker thread, then passes its result to {@code next} on the event loop. */
    public <R> void runBlocking(Callable<R> work, Consumer<R> next) {
        dispatcher.vertx.executeBlocking(work, false).onComplete(then(next)::accept, this::fail);
    }

    /** Runs the task passed to {@link #resume}. */
    void proceed() {
        Runnable next = Objects.requireNonNull(continuation);
        continuation = null;
        run(next);
    }

    /** Runs {@code step} and turns any exception into an error response. */
    void run(Runnable step) {
        try {
            step.run();
        } catch (Refused refused) {
            dispatcher.refuse(this, refused);
            // The tasks of other requests in the reply queue must still run.
        } catch (RuntimeException | OutOfMemoryError unexpected) {
            fail(unexpected);
        }
    }

    /** Logs an unexpected failure and responds with an internal error. */
    void fail(Throwable cause) {
        response.send(Problem.internal(dispatcher.logFailure(cause, request), delegated));
    }

    /** Completes the request: releases its budget, records its latency and writes its audit entry. */
    void complete(int status) {
        if (delegated) {
            connection.timeouts.onWaitEnded();
        }
        admitted.leave();
        (route == null ? dispatcher.otherTimer : route.timer).record(status, System.nanoTime() - startNanos);
        if (AuditContext.isWanted(route, status)) {
            audit(subject, status, response.failure);
        }
    }

    /**
     * Writes an audit entry for the request or a part of it. A denial without a {@code target} takes its target from
     * the URL.
     */
    public void audit(@Nullable Object target, int status, @Nullable String problem) {
        // Use the URL only for denials: a malformed request may have a secret token in place of a token ID.
        boolean fromUrl = target == null && AuditRules.isDenial(status);
        AuditContext.writeEntry(this, user, fromUrl ? AuditContext.targetOf(this, resource) : target, status, problem);
    }

    /** Returns a name such as {@code GET /v1/kv/{key}}. */
    String routeName() {
        return route == null ? "unknown route" : route.toString();
    }

    /** Returns the {@link System#nanoTime} at which the request began. */
    public long startNanos() {
        return startNanos;
    }
}
