package io.balsa.peer.transport;

import io.balsa.node.SpaceAlarm;
import io.balsa.raft.Envelope;
import io.balsa.raft.NodeId;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An inbound connection from another server. Responds to the peer's hello, pings and requests, and delivers the Raft
 * messages of each socket read as one batch. Owned by the event loop.
 */
final class AcceptedConnection {
    /** The longest gap in a live peer's traffic: within this time it either sends a ping or closes the connection. */
    private static final long IDLE_NANOS_MAX =
            TimeUnit.MILLISECONDS.toNanos(PeerConnection.TICK_MILLIS + PeerConnection.PONG_TIMEOUT_MILLIS);

    private final Vertx vertx;
    private final NetSocket socket;
    private final Acceptor acceptor;
    private final FrameReader reader = new FrameReader(Hello.LENGTH_MAX);
    private final String address;
    private @Nullable NodeId peer;
    private String directoryId = "";
    private @Nullable Hello hello;
    private @Nullable PeerSource source;
    private long lastReadNanos;
    private long pings;
    private boolean isClosed;
    private long helloTimer;
    private int requestsInFlight;

    private @Nullable Consumer<ByteBuffer> forwardedSink;

    /** Receives Raft messages and other peer requests. */
    interface Receiver {
        /** Receives one peer's messages in the order in which they were sent. Must return quickly. */
        void receive(List<Envelope> envelopes);

        /** Handles a peer request; see {@link LocalServer#handleRequest}. */
        byte[] handleRequest(byte[] request);

        /** Returns the function passed to {@link TcpTransport#serveForwarded}, or null if there is none. */
        @Nullable
        UnaryOperator<Consumer<ByteBuffer>> forwarding();
    }

    AcceptedConnection(Vertx vertx, NetSocket socket, Acceptor acceptor) {
        this.vertx = vertx;
        this.socket = socket;
        this.acceptor = acceptor;
        this.address = String.valueOf(socket.remoteAddress());
    }

    String address() {
        return address;
    }

    String host() {
        return socket.remoteAddress() == null ? address : socket.remoteAddress().host();
    }

    /** Returns the peer's hello, or null before it has been accepted. */
    @Nullable
    Hello hello() {
        return hello;
    }

    /** Returns the connection's origin, or null before it has been accepted and after {@link #forgetSource}. */
    @Nullable
    PeerSource source() {
        return source;
    }

    void forgetSource() {
        source = null;
    }

    boolean isResponsive() {
        return System.nanoTime() - lastReadNanos < IDLE_NANOS_MAX;
    }

    long pings() {
        return pings;
    }

    void start() {
        helloTimer = vertx.setTimer(
                PeerConnection.HELLO_TIMEOUT_MILLIS,
                late -> acceptor.reject(this, "no handshake within " + PeerConnection.HELLO_TIMEOUT_MILLIS + " ms"));
        socket.exceptionHandler(failure -> {
            // The close handler runs next and handles the failure.
        });
        socket.closeHandler(closed -> {
            vertx.cancelTimer(helloTimer);
            if (!isClosed) {
                isClosed = true;
                acceptor.onClosed(this, peer);
            }
        });
        Wire.onRead(socket, this::read);
    }

    private void read(Buffer chunk) {
        if (isClosed) {
            return;
        }
        lastReadNanos = System.nanoTime();
        List<Envelope> envelopes = new ArrayList<>();
        try {
            reader.add(chunk);
            for (ByteBuffer frame = reader.next(); frame != null && !isClosed; frame = reader.next()) {
                if (peer == null && StallNotices.isNotice(frame)) {
                    acceptor.onStallNotice(this, frame);
                } else if (peer == null) {
                    onHello(Hello.decode(frame));
                } else if (Frame.isEmpty(frame, Frame.PING)) {
                    pings++;
                    sendPong();
                } else if (isRequest(frame)) {
                    handleRequest(frame);
                } else if (forwardedSink != null && isForwarded(frame)) {
                    ForwardLink.deliver(frame.position(frame.position() + 2), forwardedSink);
                } else {
                    envelopes.add(new Envelope(peer, directoryId, acceptor.self(), MessageCodec.decode(frame)));
                }
            }
        } catch (MalformedFrameException malformed) {
            acceptor.closeMalformed(this, peer, String.valueOf(malformed.getMessage()));
        } catch (HandshakeRejectedException refused) {
            // The peer uses another protocol version, so its ID is unknown. It reads only the rejection reason.
            Hello answer = acceptor.helloTo(acceptor.self(), false).withoutClusterUuid();
            rejectAndClose(answer.rejecting(answer.to(), String.valueOf(refused.getMessage())));
        }
        if (!envelopes.isEmpty()) {
            acceptor.counters().messagesReceived.add(envelopes.size());
            acceptor.receiver().receive(envelopes);
        }
    }

    private void onHello(Hello hello) {
        if (hello.isIdentityQuery()) {
            isClosed = true;
            Hello identity = acceptor.helloTo(hello.from(), false).withoutClusterUuid();
            Wire.write(socket, Hello.LENGTH_MAX + Frame.PREFIX_BYTES, identity::encode)
                    .onComplete(written -> acceptor.dismiss(this));
            return;
        }
        String refusal = acceptor.admitDialler(this, hello);
        Hello own = acceptor.helloTo(hello.from(), !hello.processId().isEmpty());
        Hello answer = hello.clusterUuid() == null ? own.withoutClusterUuid() : own;
        if (refusal != null) {
            rejectAndClose(answer.rejecting(hello.from(), refusal));
            return;
        }
        vertx.cancelTimer(helloTimer);
        this.hello = hello;
        source = new PeerSource(host(), hello);
        peer = hello.from();
        directoryId = hello.dataDirectoryId();
        reader.lengthMax(Frame.LENGTH_MAX);
        Wire.write(socket, Hello.LENGTH_MAX + Frame.PREFIX_BYTES, answer::encode);
        acceptor.onHandshakeCompleted(hello);
    }

    /** Stops reading, writes the rejection, and only then closes the connection, so that the peer receives it. */
    private void rejectAndClose(Hello rejection) {
        isClosed = true;
        Wire.write(socket, Hello.LENGTH_MAX + Frame.PREFIX_BYTES, rejection::encode)
                .onComplete(written -> acceptor.reject(this, rejection.rejection()));
    }

    private static boolean isRequest(ByteBuffer frame) {
        int at = frame.position();
        return frame.remaining() >= 2 + Long.BYTES
                && frame.get(at) == Frame.VERSION
                && frame.get(at + 1) == Frame.REQUEST;
    }

    private static boolean isForwarded(ByteBuffer frame) {
        return frame.get(frame.position()) == Frame.VERSION && frame.get(frame.position() + 1) == Frame.FORWARD;
    }

    private void sendResults(ByteBuffer results) {
        if (!isClosed) {
            ForwardLink.write(socket, Frame.RESULTS, results, acceptor.counters());
        }
    }

    /** Handles a peer request on a worker thread. Drops it if {@link PendingRequests#IN_FLIGHT_MAX} are already in flight. */
    private void handleRequest(ByteBuffer frame) {
        if (requestsInFlight >= PendingRequests.IN_FLIGHT_MAX) {
            return;
        }
        long id = frame.getLong(frame.position() + 2);
        byte[] request = new byte[frame.remaining() - 2 - Long.BYTES];
        frame.get(frame.position() + 2 + Long.BYTES, request);
        UnaryOperator<Consumer<ByteBuffer>> forwarding = acceptor.receiver().forwarding();
        if (forwarding != null && Arrays.equals(request, ForwardLink.OFFER)) {
            forwardedSink = forwarding.apply(this::sendResults);
            Wire.write(
                    socket,
                    Frame.requestBytes(request),
                    out -> Frame.writeRequestOrResponse(out, Frame.RESPONSE, id, request));
            return;
        }
        requestsInFlight++;
        vertx.executeBlocking(() -> acceptor.receiver().handleRequest(request), false)
                .onComplete(result -> {
                    requestsInFlight--;
                    if (result.failed()) {
                        acceptor.logFailedRequest(peer, result.cause());
                    } else if (!isClosed && Frame.requestBytes(result.result()) <= Frame.LENGTH_MAX) {
                        Wire.write(
                                socket,
                                Frame.requestBytes(result.result()),
                                out -> Frame.writeRequestOrResponse(out, Frame.RESPONSE, id, result.result()));
                    }
                });
    }

    private void sendPong() {
        if (!socket.writeQueueFull()) {
            SpaceAlarm alarm = acceptor.spaceStatus().spaceAlarm();
            Wire.write(socket, Frame.HEADER_BYTES + Frame.PONG_BYTES, out -> {
                int start = Frame.begin(out, Frame.PONG);
                out.writeByte(alarm == null ? 0 : alarm.kind().number);
                out.writeLong(alarm == null ? 0 : alarm.limit());
                out.writeLong(alarm == null ? 0 : alarm.actual());
                Frame.end(out, start);
            });
        }
    }

    /** Closes the connection without reporting it as lost. */
    void close() {
        isClosed = true;
        vertx.cancelTimer(helloTimer);
        Wire.abort(socket);
    }
}
