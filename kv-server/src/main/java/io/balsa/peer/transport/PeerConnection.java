package io.balsa.peer.transport;

import io.balsa.base.logging.QuietLog;
import io.balsa.base.logging.SocketFailure;
import io.balsa.node.PeerLink;
import io.balsa.node.SpaceAlarm;
import io.balsa.peer.transport.Substitutes.Substitute;
import io.balsa.raft.Envelope;
import io.balsa.raft.NodeId;
import io.balsa.tls.HandshakeFailure;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The outbound connection to one peer, which reconnects automatically.
 *
 * <pre>
 *             dial             connected            hello accepted
 *   WAITING ───────▶ DIALLING ───────────▶ GREETING ───────────▶ ESTABLISHED
 *      ▲                │ failed              │ rejected, timed out  │ closed, malformed, no pong
 *      └────────────────┴─────────────────────┴──────────────────────┘        close() ─▶ CLOSED from any state
 * </pre>
 *
 * <p>If an attempt by host name fails or is slow, the peer's {@link Substitutes} are searched meanwhile.
 *
 * <p>Owned by the event loop. {@link #isEstablished}, {@link #isResponsive}, {@link #dialled}, {@link #spaceAlarm} and
 * {@link #bytesQueued} are thread-safe.
 */
final class PeerConnection {
    static final int HELLO_TIMEOUT_MILLIS = 5000;

    /**
     * The connection is closed if a ping gets no response within this time. It is counted in ticks, so that a pause of
     * this process does not cause a timeout.
     */
    static final int PONG_TIMEOUT_MILLIS = 2000;

    static final int TICK_MILLIS = 500;
    /** The limit of the socket's write queue. Further messages wait in the outbox, where they can be dropped. */
    private static final int SOCKET_QUEUE_BYTES = 1 << 20;
    /** The maximum size of one socket write, unless a single frame is larger. */
    private static final int WRITE_BYTES = 256 << 10;
    /** The reconnect backoff is reset if a connection has lasted at least this long. */
    private static final int BACKOFF_RESET_MILLIS = 1000;
    /** The minimum age of a connection attempt before {@link #dialNow} may replace it. */
    private static final int DIAL_RESTART_MILLIS = 50;
    /** The interval between searches for a substitute during an attempt by host name. */
    private static final int NAME_WAIT_MILLIS = 500;

    private static final long RESPONSIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(2 * TICK_MILLIS + PONG_TIMEOUT_MILLIS);

    enum State {
        WAITING,
        DIALLING,
        GREETING,
        ESTABLISHED,
        CLOSED
    }

    private final Vertx vertx;
    private final Dialler dialler;
    private final Supplier<Hello> hello;
    private final Substitutes substitutes;
    private final NodeId peer;
    private final PeerValidator validator;
    private final Counters counters;
    private final QuietLog log;
    private final Backoff backoff;
    private final Outbox outbox = new Outbox();
    private final PendingRequests pendingRequests = new PendingRequests();

    private volatile boolean established;
    private volatile @Nullable SpaceAlarm spaceAlarm;
    private volatile long lastResponseNanos;
    private State state = State.WAITING;
    /** Numbers the connection attempts, so that callbacks of an abandoned attempt are ignored. */
    private int attempt;

    private List<HostAndPort> addresses;
    /** The element of {@link #addresses} that is connected, or is tried next. */
    private HostAndPort address;
    /** The substitute that the latest attempt has dialled instead of {@link #address}, if any. */
    private @Nullable Substitute substitute;

    private volatile HostAndPort dialled;

    private @Nullable NetSocket socket;
    private @Nullable ForwardLink link;
    private @Nullable Hello response;
    /** The reason to log when the socket closes. */
    private String closeReason = "";

    private long timer = -1;
    private long stateSinceNanos = System.nanoTime();
    /**
     * Whether the next attempt uses plain text, if TLS is optional. Alternates each time the peer closes the connection
     * during the handshake.
     */
    private boolean skipOptionalTls;

    private int ticksSinceProgress;
    private boolean awaitingPong;

    /** Decides which peers this server accepts. */
    interface PeerValidator {
        /** Returns the reason for rejecting the sender of {@code hello}, or null if it is acceptable. */
        @Nullable
        String checkHello(Hello hello);

        /** Accepts the responding process as the peer and returns null, or returns the reason for rejecting it. */
        @Nullable
        String admit(Hello response);

        void recordHello(Hello hello);
    }

    PeerConnection(
            Vertx vertx,
            Dialler dialler,
            NodeId peer,
            Supplier<Hello> hello,
            List<HostAndPort> addresses,
            Supplier<@Nullable PeerSource> currentSource,
            PeerValidator validator,
            Counters counters,
            QuietLog log,
            SplittableRandom random) {
        this.vertx = vertx;
        this.dialler = dialler;
        this.hello = hello;
        this.peer = peer;
        this.addresses = addresses;
        this.address = addresses.getFirst();
        this.dialled = address;
        this.substitutes = new Substitutes(currentSource, this::identify);
        this.validator = validator;
        this.counters = counters;
        this.log = log;
        this.backoff = new Backoff(random);
    }

    /** Queues a message for the next {@link #drain} without blocking. Returns false if it was dropped instead. */
    boolean offer(Envelope envelope) {
        if (established && outbox.offer(envelope)) {
            return true;
        }
        counters.messagesDropped.increment();
        return false;
    }

    /**
     * Tries to adopt a new list of addresses for the peer. An established connection is kept if its address is in the
     * list, so that recording a member's new address does not disconnect it.
     *
     * @return false if the caller must replace this connection
     */
    boolean tryUpdateAddresses(List<HostAndPort> newAddresses) {
        if (established && newAddresses.contains(address)) {
            addresses = newAddresses;
        }
        return addresses.equals(newAddresses);
    }

    /** Returns the address that is connected, or was tried last. */
    HostAndPort dialled() {
        return dialled;
    }

    /** Returns the hello of the process at the peer's address, or null without a connection to that address. */
    @Nullable
    Hello response() {
        return established && substitute == null ? response : null;
    }

    boolean isEstablished() {
        return established;
    }

    /** Returns whether the peer has responded in the last few seconds. Stays correct while the event loop is blocked. */
    boolean isResponsive() {
        return established && System.nanoTime() - lastResponseNanos < RESPONSIVE_NANOS;
    }

    /** Returns the low disk space alarm in the peer's last pong, or null if it had none or is not connected. */
    @Nullable
    SpaceAlarm spaceAlarm() {
        return established ? spaceAlarm : null;
    }

    long bytesQueued() {
        return outbox.bytes();
    }

    /**
     * Connects without waiting for the backoff. Called initially, and when the peer has just connected to this server.
     */
    void dialNow() {
        boolean abandonable = state == State.DIALLING && millisInState() >= DIAL_RESTART_MILLIS;
        if (state == State.WAITING || abandonable) {
            dial();
        }
    }

    /** Replaces a connection to a substitute with one by the peer's host name. */
    void abandonSubstitute() {
        substitutes.forgetLast();
        if (substitute != null && state != State.CLOSED) {
            dropSocket();
            dial();
        }
    }

    /** Sends a peer request; see {@link TcpTransport#sendRequest}. */
    Future<byte[]> sendRequest(byte[] request, long timeoutMillis) {
        NetSocket target = socket;
        return target == null || state != State.ESTABLISHED
                ? Future.failedFuture(new IOException("the server is not connected"))
                : pendingRequests.send(target, request, timeoutMillis);
    }

    /** Returns the link for forwarding requests, or null while disconnected; see {@link TcpTransport#linkTo}. */
    @Nullable
    PeerLink link() {
        if (link == null && socket != null && state == State.ESTABLISHED) {
            link = new ForwardLink(socket, pendingRequests, counters);
        }
        return link;
    }

    /** Writes queued messages until the outbox is empty or the socket's write queue is full. */
    void drain() {
        NetSocket target = socket;
        while (target != null && state == State.ESTABLISHED && !target.writeQueueFull() && writeSome(target)) {
            // The loop condition does the writing.
        }
    }

    private boolean writeSome(NetSocket target) {
        List<Outbox.QueuedMessage> batch = new ArrayList<>();
        int frameBytes = 0;
        long costBytes = 0;
        for (Outbox.QueuedMessage next = outbox.peek();
                next != null && (batch.isEmpty() || frameBytes + next.frameBytes() <= WRITE_BYTES);
                next = outbox.peek()) {
            outbox.poll();
            batch.add(next);
            frameBytes += next.frameBytes();
            costBytes += next.costBytes();
        }
        if (batch.isEmpty()) {
            return false;
        }
        long taken = costBytes;
        Wire.write(target, frameBytes, out -> {
                    for (Outbox.QueuedMessage waiting : batch) {
                        MessageCodec.encode(waiting.envelope(), out);
                    }
                    counters.bytesSent.add(out.readableBytes());
                })
                .onComplete(written -> outbox.release(taken));
        counters.messagesSent.add(batch.size());
        return true;
    }

    private void dial() {
        substitute = null;
        dialled = address;
        dial(address);
        if (state == State.DIALLING && !Dialler.isIpAddress(address.host())) {
            scheduleSearch();
        }
    }

    private void scheduleSearch() {
        timer = vertx.setTimer(NAME_WAIT_MILLIS, late -> {
            scheduleSearch();
            substitutes.search(address, this::dialSubstitute);
        });
    }

    private Future<Hello> identify(HostAndPort ip) {
        boolean skipsTls = skipOptionalTls;
        Probe probe = new Probe(vertx, dialler, Hello.identityQuery(hello.get().from()), ip);
        return probe.identify(skipsTls).onFailure(failure -> {
            if (probe.wasClosedByPeer()) {
                skipOptionalTls = !skipsTls;
            }
        });
    }

    private void dialSubstitute(Substitute found) {
        if (substitute == null
                && (state == State.WAITING || state == State.DIALLING)
                && addresses.contains(found.name())) {
            substitute = found;
            address = found.name();
            dialled = found.isSource() ? found.ip() : address;
            dial(found.ip());
        }
    }

    private void dial(HostAndPort target) {
        cancelTimer();
        enter(State.DIALLING);
        attempt++;
        int thisAttempt = attempt;
        dialler.dial(target, skipOptionalTls).onComplete(connected -> {
            if (thisAttempt != attempt || state != State.DIALLING) {
                if (connected.succeeded()) {
                    Wire.abort(connected.result());
                }
            } else if (connected.succeeded()) {
                startHandshake(connected.result());
            } else {
                counters.connectFailures.increment();
                scheduleDial("cannot connect: " + SocketFailure.reason(connected.cause()));
            }
        });
    }

    private void startHandshake(NetSocket connected) {
        cancelTimer();
        enter(State.GREETING);
        socket = connected;
        FrameReader reader = new FrameReader(Hello.LENGTH_MAX);
        connected.setWriteQueueMaxSize(SOCKET_QUEUE_BYTES);
        closeReason = "the connection was closed by the peer";
        connected.exceptionHandler(failure -> {
            // The close handler runs next and logs the reason.
            if (connected == socket && failure.getCause() instanceof SSLException refused) {
                closeReason = HandshakeFailure.reason(refused);
            }
        });
        connected.closeHandler(closed -> {
            if (connected == socket) {
                skipOptionalTls = state == State.GREETING && !skipOptionalTls;
                disconnectAndRetry(closeReason);
            }
        });
        connected.drainHandler(drained -> {
            ticksSinceProgress = 0;
            drain();
        });
        connected.handler(chunk -> receive(connected, reader, chunk));
        timer = vertx.setTimer(HELLO_TIMEOUT_MILLIS, late -> {
            timer = -1;
            counters.connectFailures.increment();
            disconnectAndRetry("no handshake response within " + HELLO_TIMEOUT_MILLIS + " ms");
        });
        Wire.write(connected, Hello.LENGTH_MAX + Frame.PREFIX_BYTES, hello.get()::encode);
    }

    private void receive(NetSocket from, FrameReader reader, Buffer chunk) {
        if (from != socket) {
            return;
        }
        lastResponseNanos = System.nanoTime();
        try {
            reader.add(chunk);
            for (ByteBuffer frame = reader.next(); frame != null && from == socket; frame = reader.next()) {
                if (state == State.GREETING) {
                    completeHandshake(from, Hello.decode(frame));
                    reader.lengthMax(Frame.LENGTH_MAX);
                } else {
                    onFrame(frame);
                }
            }
        } catch (MalformedFrameException malformed) {
            counters.malformedFrames.increment();
            disconnectAndRetry("malformed data: " + malformed.getMessage());
        } catch (HandshakeRejectedException refused) {
            counters.connectFailures.increment();
            disconnectAndRetry(String.valueOf(refused.getMessage()));
        }
    }

    private void completeHandshake(NetSocket from, Hello peerHello) throws HandshakeRejectedException {
        if (!peerHello.rejection().isEmpty()) {
            throw new HandshakeRejectedException("rejected by the peer: " + peerHello.rejection());
        }
        if (!peerHello.from().equals(peer)) {
            throw new HandshakeRejectedException("expected " + peer + ", but " + peerHello.from() + " responded");
        }
        if (substitute != null && !substitute.accepts(peerHello)) {
            throw new HandshakeRejectedException("the process that responded is not the one that connected as " + peer);
        }
        String rejection = validator.checkHello(peerHello);
        if (rejection == null) {
            rejection = validator.admit(peerHello);
        }
        if (rejection != null) {
            throw new HandshakeRejectedException(rejection);
        }
        response = peerHello;
        if (substitute == null && from.remoteAddress() != null) {
            substitutes.reached(address, from.remoteAddress().hostAddress(), peerHello);
        }
        cancelTimer();
        enter(State.ESTABLISHED);
        skipOptionalTls = false;
        established = true;
        ticksSinceProgress = 0;
        awaitingPong = false;
        counters.connects.increment();
        log.info("connected " + peer, "connected to " + peer + " at " + location());
        validator.recordHello(peerHello);
        scheduleTick();
    }

    private void onFrame(ByteBuffer frame) throws MalformedFrameException {
        byte version = frame.get();
        byte kind = frame.get();
        if (version == Frame.VERSION && kind == Frame.RESPONSE) {
            pendingRequests.onResponse(frame);
        } else if (version == Frame.VERSION && kind == Frame.RESULTS && link != null) {
            // Results count as a pong, because the peer skips pongs while its write queue is full.
            awaitingPong = false;
            link.received(frame);
        } else if (version == Frame.VERSION && kind == Frame.PONG && frame.remaining() == Frame.PONG_BYTES) {
            onPong(frame);
        } else {
            throw new MalformedFrameException("unexpected frame type " + kind + "; expected a response");
        }
    }

    private void onPong(ByteBuffer frame) throws MalformedFrameException {
        byte number = frame.get();
        SpaceAlarm.Kind alarmKind = SpaceAlarm.Kind.of(number);
        if (alarmKind == null && number != 0) {
            throw new MalformedFrameException("unknown disk space status " + number + " in a ping response");
        }
        long limit = frame.getLong();
        long actual = frame.getLong();
        spaceAlarm = alarmKind == null ? null : new SpaceAlarm(alarmKind, limit, actual);
        awaitingPong = false;
        ticksSinceProgress = 0;
    }

    /**
     * Schedules the next tick with a one-shot timer. Unlike a periodic timer, it does not fire a burst of ticks after
     * this process was paused.
     */
    private void scheduleTick() {
        timer = vertx.setTimer(TICK_MILLIS, fired -> {
            timer = -1;
            NetSocket target = socket;
            if (target != null && state == State.ESTABLISHED) {
                tick(target);
            }
        });
    }

    private void tick(NetSocket target) {
        ticksSinceProgress++;
        if (!awaitingPong) {
            awaitingPong = true;
            ticksSinceProgress = 0;
            Wire.write(target, Frame.HEADER_BYTES, out -> Frame.empty(out, Frame.PING));
        } else if (ticksSinceProgress * TICK_MILLIS >= PONG_TIMEOUT_MILLIS) {
            disconnectAndRetry("no ping response within " + PONG_TIMEOUT_MILLIS + " ms");
            return;
        }
        scheduleTick();
    }

    /** Closes the current socket and reconnects after the backoff. */
    private void disconnectAndRetry(String reason) {
        if (state == State.ESTABLISHED) {
            counters.losses.increment();
            if (millisInState() >= BACKOFF_RESET_MILLIS) {
                backoff.reset();
            }
        }
        dropSocket();
        scheduleDial(reason);
    }

    private void scheduleDial(String reason) {
        boolean wasEstablished = state == State.ESTABLISHED;
        cancelTimer();
        enter(State.WAITING);
        log.warn("down " + peer, "no connection to " + peer + " at " + location() + ": " + reason);
        if (!wasEstablished) {
            if (substitute == null) {
                substitutes.search(address, this::dialSubstitute);
            }
            address = addresses.get((addresses.indexOf(address) + 1) % addresses.size());
        }
        timer = vertx.setTimer(backoff.nextMillis(), now -> {
            timer = -1;
            dial();
        });
    }

    private String location() {
        return substitute == null ? address.toString() : substitute.describe();
    }

    private void dropSocket() {
        cancelTimer();
        established = false;
        NetSocket dropped = socket;
        socket = null;
        if (dropped != null) {
            Wire.abort(dropped);
        }
        counters.messagesDropped.add(outbox.clear());
        pendingRequests.failAll();
        if (link != null) {
            link.close();
            link = null;
        }
    }

    private void cancelTimer() {
        if (timer >= 0) {
            vertx.cancelTimer(timer);
            timer = -1;
        }
    }

    private void enter(State next) {
        state = next;
        stateSinceNanos = System.nanoTime();
    }

    private long millisInState() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - stateSinceNanos);
    }

    /** Closes the connection permanently. */
    void close() {
        enter(State.CLOSED);
        dropSocket();
    }
}
