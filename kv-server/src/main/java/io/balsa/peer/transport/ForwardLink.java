package io.balsa.peer.transport;

import io.balsa.base.platform.VertxInternals;
import io.balsa.node.PeerLink;
import io.netty.channel.EventLoop;
import io.vertx.core.net.NetSocket;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The {@link PeerLink} of one established connection. Owned by the event loop. */
final class ForwardLink implements PeerLink {
    /** The request that opens a connection for {@link Frame#FORWARD}. The peer agrees by echoing it. */
    static final byte[] OFFER = {-1, 1};

    private static final int OFFER_MILLIS_MAX = 2_000;

    private final NetSocket socket;
    private final PendingRequests pendingRequests;
    private final Counters counters;
    private State state = State.NEGOTIATING;
    private Consumer<ByteBuffer> receiver = results -> {};

    ForwardLink(NetSocket socket, PendingRequests pendingRequests, Counters counters) {
        this.socket = socket;
        this.pendingRequests = pendingRequests;
        this.counters = counters;
        negotiate();
    }

    private void negotiate() {
        if (state != State.NEGOTIATING) {
            return;
        }
        EventLoop loop = VertxInternals.channel(socket).eventLoop();
        pendingRequests
                .send(socket, OFFER, OFFER_MILLIS_MAX)
                .onComplete(response -> loop.execute(() -> {
                    if (!Arrays.equals(response.result(), OFFER)) {
                        var _ = loop.schedule(this::negotiate, 100, TimeUnit.MILLISECONDS);
                    } else if (state == State.NEGOTIATING) {
                        state = State.OPEN;
                    }
                }));
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public boolean isWritable() {
        return !socket.writeQueueFull();
    }

    @Override
    public void send(ByteBuffer requests) {
        write(socket, Frame.FORWARD, requests, counters);
    }

    static void write(NetSocket socket, byte kind, ByteBuffer body, Counters counters) {
        int bytes = Frame.HEADER_BYTES + body.remaining();
        counters.bytesSent.add(bytes);
        Wire.write(socket, bytes, out -> {
            int start = Frame.begin(out, kind);
            out.writeBytes(body);
            Frame.end(out, start);
        });
    }

    static void deliver(ByteBuffer body, Consumer<ByteBuffer> receiver) throws MalformedFrameException {
        try {
            receiver.accept(body);
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            throw new MalformedFrameException("invalid forwarding frame: " + malformed);
        }
    }

    @Override
    public void onResults(Consumer<ByteBuffer> newReceiver) {
        receiver = newReceiver;
    }

    void received(ByteBuffer results) throws MalformedFrameException {
        deliver(results, receiver);
    }

    void close() {
        state = State.CLOSED;
    }
}
