package io.balsa.client.internal.watch;

import io.balsa.client.NotAppliedException;
import io.balsa.client.UnauthenticatedException;
import io.balsa.client.Watch;
import io.balsa.client.WatchListener;
import io.balsa.client.internal.call.CallFailure;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TransportException;
import io.balsa.client.internal.protocol.LineSplitter;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Outcome;
import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.protocol.WatchEvent;
import io.balsa.client.internal.routing.Attempts;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.LoggerNames;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Supervisor;
import io.balsa.client.internal.support.TimeLimit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Runs one watch, and reconnects it to another server after a failure. One step, which connects or processes a read,
 * runs at a time and starts the next. Only the methods that close its connection are called concurrently.
 * After an internal error, {@link #recover} reconnects.
 */
public final class WatchSession extends Supervisor.Task implements Watch {

    /**
     * The minimum lifetime of a connection that resets the backoff. Without it, servers that close every watch
     * immediately would cause a tight reconnect loop.
     */
    private static final long STABLE_CONNECTION_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Limits how often a watch leaves a slow server, which may turn out to be the only reachable one. */
    private static final long MOVE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

    /** The supervisor's ticks after which a read that is complete or overdue counts as dropped. */
    private static final int LATE_TICKS_MAX = 20;

    private static final int ERROR_BYTES_MAX = 64 << 10;

    /** A listener that can report a TLS failure to its caller. */
    public interface TlsListener extends WatchListener {
        /** Called when TLS has failed with every server. Returns false if no caller is waiting. */
        boolean tlsFailed(String reason);
    }

    /** A listener that remembers revisions or fencing tokens, which may repeat in another cluster. */
    public interface ClusterListener extends WatchListener {
        /** Called at least once before the first event from another cluster, on any thread. Must not block. */
        void clusterReplaced();
    }

    private final WatchRequest what;
    private final @Nullable ClusterListener clusterListener;
    private final @Nullable TlsListener tlsListener;
    private final RetryingListener listener;
    /** Stands between the cursor and a listener that does not handle gaps; otherwise null. */
    private final @Nullable NetChanges netChanges;

    private final Watches watches;
    private final Runnable ended;
    private final RetryPacer.Job job;
    /**
     * Unblocks the caller of {@code watch()}: with true if a server has started the watch, and otherwise as
     * {@link #stopWaiting} decides. It completes before any listener call, because the listener may wait for that caller.
     */
    private final CompletableFuture<Boolean> started;

    /** The cluster to which the cursor's revisions refer. */
    private volatile Cluster cluster;

    /** What the servers are asked for, which {@link #netChanges} can choose. */
    private WatchRequest request;

    private WatchCursor cursor;
    private boolean hasStartingPoint;

    private final Set<Endpoint> tried = new HashSet<>();
    /** The servers with which TLS has failed since the last event. */
    private final Set<Endpoint> tlsFailed = new HashSet<>();

    private volatile String lastFailure = "";
    private long nextMoveNanos;
    /** Whether any server has sent an event in the current round of connection attempts. */
    private boolean hasReceivedEventThisRound;
    /** Whether the listener has been notified of the current outage. */
    private boolean isDisconnected;
    /** Whether the watch has already checked for a new token after a denial, since its last event. */
    private boolean hasTriedNewToken;

    // State of the current connection.
    private volatile @Nullable Endpoint currentEndpoint;
    private long connectedAtNanos;
    /** In real time, as the token's source measures it. */
    private long tokenReadAtNanos;

    private boolean hasReceivedEvent;
    private boolean hasHeartbeats;
    private long lastEventAtNanos;
    private LineSplitter lines = new LineSplitter();
    private final ByteArrayOutputStream errorBody = new ByteArrayOutputStream();
    private volatile @Nullable StreamReader stream;

    /** The read whose result no step has taken yet, or null. */
    private final AtomicReference<@Nullable CompletableFuture<?>> unhandledRead = new AtomicReference<>();

    /** Whether an internal error has ended a step before it could start the next. */
    private volatile boolean isDropped;

    // Confined to the supervisor's thread.
    private @Nullable CompletableFuture<?> lateRead;
    private int lateTicks;

    /** @param deadline the time in which the watch must start, or null if the listener handles gaps itself */
    WatchSession(
            WatchRequest what,
            WatchListener listener,
            @Nullable Duration deadline,
            Watches watches,
            Runnable ended,
            CompletableFuture<Boolean> started) {
        this.what = what;
        this.clusterListener = listener instanceof ClusterListener remembering ? remembering : null;
        this.cluster = watches.endpoints.cluster();
        this.tlsListener = listener instanceof TlsListener reporting ? reporting : null;
        this.listener = new RetryingListener(what, listener, watches::isClosing);
        this.netChanges =
                deadline == null ? null : new NetChanges(what, this.listener, watches.timer::nanoTime, deadline);
        this.request = netChanges == null ? what : netChanges.firstRequest();
        this.cursor = new WatchCursor(request, netChanges == null ? this.listener : netChanges);
        this.watches = watches;
        this.nextMoveNanos = watches.timer.nanoTime();
        this.ended = ended;
        this.started = started;
        this.job = watches.pacer.new Job();
    }

    void start() {
        watches.supervisor.add(this);
        connectInBackground();
        if (listener.isClosed()) {
            watches.supervisor.remove(this);
        }
    }

    /** Returns whether the listener could not be told of the writes that a late start would miss. */
    private boolean mustStartInTime() {
        return netChanges != null && !what.isInitial();
    }

    /**
     * Ends the caller's wait for the start, unless that is over. The watch then starts in the background, or fails with
     * this error. Thread-safe.
     */
    void stopWaiting(String code, String why) {
        if (!mustStartInTime()) {
            started.complete(false);
        } else if (started.completeExceptionally(
                new NotAppliedException(
                        code,
                        "watch: failed: " + why + (lastFailure.isEmpty() ? "" : " (" + lastFailure + ")")
                                + "; to start it in the background, use Watched.initial() or override the listener's reset method"))) {
            close();
        }
    }

    private void connectInBackground() {
        run(this::connect);
    }

    /** Runs a step on a thread that may block. */
    private void run(Runnable step) {
        try {
            watches.threads.execute(() -> {
                try {
                    step.run();
                } catch (RuntimeException | Error internal) {
                    drop(internal);
                }
            });
        } catch (RejectedExecutionException closed) {
            // The client was closed, and its watches with it.
        } catch (RuntimeException | Error internal) {
            drop(internal);
        }
    }

    private void drop(Throwable internal) {
        unhandledRead.set(null);
        isDropped = true;
        watches.supervisor.report(internal);
    }

    /** Reconnects after an internal error has dropped a step, the result of a read, or its timeout. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    protected void repair(long nowNanos) {
        CompletableFuture<?> read = unhandledRead.get();
        StreamReader open = stream;
        boolean isDue =
                read != null && open != null && (read.isDone() || open.silence().compareTo(Watches.IDLE_TIMEOUT) > 0);
        lateTicks = isDue && read == lateRead ? lateTicks + 1 : 0;
        lateRead = read;
        if (lateTicks > LATE_TICKS_MAX && unhandledRead.compareAndSet(read, null)) {
            isDropped = true;
        }
        if (isDropped) {
            Runnable recover = this::recover;
            isDropped = false;
            run(recover);
        }
    }

    private void recover() {
        if (listener.isClosed()) {
            close();
            return;
        }
        closeConnection();
        reconnect("the client failed internally");
    }

    private void closeConnection() {
        StreamReader open = stream;
        if (open != null) {
            open.close();
        }
    }

    /** Disconnects from a replaced cluster, whose server may never close the connection. Thread-safe. */
    synchronized void leaveReplacedCluster() {
        if (cluster.isReplaced()) {
            closeConnection();
            if (clusterListener != null) {
                clusterListener.clusterReplaced();
            }
        }
    }

    /** Reconnects if the watch uses this server. Thread-safe. */
    void leave(Endpoint server) {
        StreamReader open = stream;
        if (open != null && server.equals(open.server)) {
            open.close();
        }
    }

    private synchronized void followReplacement() {
        leaveReplacedCluster();
        cluster = watches.endpoints.cluster();
        cursor.restart();
        if (netChanges != null) {
            netChanges.clusterReplaced();
        }
        tried.clear();
    }

    /** Connects to the next server, or starts a new round after a backoff if all have been tried. */
    private void connect() {
        if (listener.isClosed()) {
            return;
        }
        var _ = changeRequest(); // The last read may have failed after it had completed a listing.
        if (cluster.isReplaced()) {
            followReplacement();
        }
        Endpoint chosen = watches.endpoints.chooseHome(tried);
        if (chosen == null) {
            tried.clear();
            if (!mustStartInTime()) {
                started.complete(false);
            }
            if (!hasReceivedEventThisRound) {
                reportDisconnected(lastFailure);
            }
            hasReceivedEventThisRound = false;
            job.retry(TimeLimit.FOREVER, this::connectInBackground);
            return;
        }
        tried.add(chosen);
        currentEndpoint = chosen;
        connectedAtNanos = watches.timer.nanoTime();
        tokenReadAtNanos = System.nanoTime();
        hasReceivedEvent = false;
        hasHeartbeats = false;
        lastEventAtNanos = connectedAtNanos;
        lines = new LineSplitter();
        errorBody.reset();
        if (hasStartingPoint && cursor.hasNoPosition()) {
            cursor.startedLate(); // The last connection ended before it delivered a revision to resume from.
        }
        StreamReader opened =
                new StreamReader(chosen, request.request(cursor.begin()).expecting(cluster), watches);
        stream = opened;
        readNext(opened);
    }

    private void reportDisconnected(String why) {
        if (!isDisconnected && started.isDone()) {
            isDisconnected = true;
            listener.disconnected(why);
        }
    }

    private void readNext(StreamReader from) {
        if (listener.isClosed()) {
            from.close();
            return;
        }
        CompletableFuture<HttpTransport.Part> read = from.read(hasHeartbeats || !hasReceivedEvent);
        unhandledRead.set(read);
        var _ = read.whenComplete((part, failure) -> run(() -> {
            if (unhandledRead.compareAndSet(read, null)) {
                onRead(from, part, failure);
            }
        }));
    }

    private void onRead(StreamReader from, HttpTransport.@Nullable Part part, @Nullable Throwable failure) {
        try {
            if (part == null) {
                reportIfTlsFailed(TransportException.of(failure));
                if (from.silence().compareTo(StreamReader.SILENCE_MAX) >= 0 && (hasHeartbeats || !hasReceivedEvent)) {
                    reportDisconnected(from.server + ": no server responds");
                }
                throw new IOException(failure == null ? "cancelled" : failure.getMessage());
            }
            if (part.status() == 200) {
                cluster.responded();
                watches.endpoints.recordResponse(from.server);
                lines.add(part.bytes(), line -> event(from.server, line));
                if (netChanges != null) {
                    netChanges.setWithinEvent(lines.isWithinLine());
                }
                long before = watches.timer.nanoTime();
                cursor.deliverListing();
                lastEventAtNanos += watches.timer.nanoTime() - before; // A slow listener is not the server's fault.
            } else {
                refused(part);
            }
            if (part.isLast()) {
                throw new IOException("the server closed the watch");
            }
        } catch (NotAppliedException denied) {
            from.close();
            denied(denied);
            return;
        } catch (IOException | RuntimeException | Error error) {
            from.close(); // After any error, the next connection resumes after the last delivered revision.
            reconnect(OneLine.of(String.valueOf(error.getMessage())));
            return;
        }
        if (changeRequest()) {
            from.close();
            tried.clear();
            connect();
        } else {
            readNext(from);
        }
    }

    /** Returns whether {@link #netChanges} has chosen another request, which needs a new connection. */
    private boolean changeRequest() {
        WatchRequest next = netChanges == null ? null : netChanges.nextRequest();
        if (netChanges == null || next == null) {
            return false;
        }
        request = next;
        cursor = new WatchCursor(next, netChanges);
        return true;
    }

    /** Reports, once per outage, that TLS has failed with every server. The watch keeps reconnecting. */
    private void reportIfTlsFailed(TransportException failure) {
        if (failure.isPermanent()
                && currentEndpoint != null
                && tlsFailed.add(currentEndpoint)
                && watches.endpoints.choose(false, tlsFailed) == null) {
            String why = currentEndpoint + ": " + OneLine.of(String.valueOf(failure.getMessage()));
            if (mustStartInTime() && !started.isDone()) {
                stopWaiting("tls_failed", why);
            } else if (tlsListener == null || !tlsListener.tlsFailed(why)) {
                Logger.getLogger(LoggerNames.CLIENT)
                        .warning("the " + this + " cannot connect (tls_failed); retrying: " + why);
            }
        }
    }

    private void event(Endpoint server, byte[] line) throws IOException {
        WatchEvent event = WatchEvent.read(line);
        if (event.type() == WatchEvent.Type.HEARTBEAT) {
            heartbeat();
            return;
        }
        if (event.type() == WatchEvent.Type.TOPOLOGY) {
            watches.discovery.announced(cluster, server, new String(line, StandardCharsets.UTF_8));
            return;
        }
        boolean isDelivered = (event.type() == WatchEvent.Type.CHANGE || event.type() == WatchEvent.Type.PAGE)
                && (netChanges == null || !netChanges.isLoading());
        if (!hasStartingPoint && (event.type() == WatchEvent.Type.PROGRESS || isDelivered)) {
            hasStartingPoint = true;

            started.complete(true);
            if (!started.getNow(true) && !what.isInitial()) {
                cursor.startedLate();
            }
        }
        if (!hasReceivedEvent && event.type() != WatchEvent.Type.NO_LEADER) {
            cluster.markServed();
            watches.pacer.succeeded();
            if (tried.size() > 1) {
                watches.endpoints.settleAt(server);
            }
        }
        cursor.accept(event);
        lastEventAtNanos = watches.timer.nanoTime();
        hasReceivedEvent = true;
        hasReceivedEventThisRound = true;
        isDisconnected = false;
        tlsFailed.clear();
        hasTriedNewToken = false;
        if (event.isServerSlow() && watches.timer.nanoTime() - nextMoveNanos >= 0 && watches.endpoints.avoid(server)) {
            nextMoveNanos = watches.timer.nanoTime() + MOVE_NANOS_MIN;
            throw new IOException("the server is slow");
        }
    }

    /** Notes that the server is running, which does not show that the watch advances. */
    private void heartbeat() throws IOException {
        hasHeartbeats = true;
        Duration timeout = Watches.IDLE_TIMEOUT;
        if (watches.timer.nanoTime() - lastEventAtNanos > timeout.toNanos()) {
            throw new IOException("no event received for " + timeout.toSeconds() + " s");
        }
    }

    /** Handles an error response. Throws {@link NotAppliedException} if every server would reject the watch. */
    private void refused(HttpTransport.Part part) throws IOException {
        errorBody.writeBytes(part.bytes());
        if (!part.isLast() && errorBody.size() < ERROR_BYTES_MAX) {
            return;
        }
        HttpTransport.Reply reply =
                new HttpTransport.Reply(part.status(), part.location(), "", errorBody.toByteArray());
        Outcome outcome = Outcome.of(reply);
        if (outcome instanceof Outcome.Redirect elsewhere) {
            // Record the leader, which may be a new endpoint, so that a later attempt tries it.
            watches.endpoints.setLeader(elsewhere.leader());
            throw new IOException("redirected to " + elsewhere.leader());
        }
        String code =
                outcome instanceof Outcome.Refused own && !own.problem().code().isEmpty()
                        ? own.problem().code()
                        : "http_" + part.status();
        if (outcome instanceof Outcome.Refused refused
                && (Problem.isDenial(code) || Problem.isInvalid(code) || code.equals(Problem.HISTORY_OFF))) {
            Attempts attempts = new Attempts();
            if (currentEndpoint != null) {
                attempts.add(currentEndpoint, refused.text());
            }
            Operation<?> watch = Operation.read(toString(), RequestTarget.path(""), _ -> "");
            throw new CallFailure(watches.exceptions, watch, attempts.list(), false)
                    .refusal(code, refused, watches.credentials);
        }
        throw new IOException(Outcome.text(reply));
    }

    /**
     * Stops the watch because the server rejected it, or changes were missed. If authentication failed and the client's token has changed since
     * the request was sent, reconnects once with the new token instead.
     */
    private void denied(NotAppliedException why) {
        boolean mayBeOld = why instanceof UnauthenticatedException && !hasTriedNewToken;
        hasTriedNewToken = true;
        CompletableFuture<Boolean> hasNewToken =
                mayBeOld ? watches.credentials.isNewerThan(tokenReadAtNanos) : CompletableFuture.completedFuture(false);
        var _ = hasNewToken.whenComplete((again, failure) -> run(() -> {
            if (failure != null || again) {
                tried.clear();
                connect();
            } else if (mustStartInTime() && Problem.isInvalid(why.code()) && started.completeExceptionally(why)) {
                close();
            } else {
                started.complete(false);
                listener.refused(why);
                close();
            }
        }));
    }

    /** Reconnects to another server after a connection has ended. */
    private void reconnect(String why) {
        lastFailure = currentEndpoint + ": " + why;
        if (hasReceivedEvent && watches.timer.nanoTime() - connectedAtNanos > STABLE_CONNECTION_NANOS) {
            tried.clear();
            if (currentEndpoint != null) {
                tried.add(currentEndpoint);
            }
            job.reset();
        }
        connect();
    }

    @Override
    public CompletableFuture<NotAppliedException> failed() {
        return listener.failed();
    }

    @Override
    public void close() {
        listener.close();
        closeConnection();
        job.reset();
        watches.unregister(this);
        ended.run();
        started.complete(false);
        watches.supervisor.remove(this);
    }

    @Override
    public String toString() {
        return "watch of " + what;
    }
}
