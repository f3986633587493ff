package io.balsa.port.admission;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The listening socket of a client port. It stops accepting while too many of its connections are open without being
 * admitted. Otherwise a burst would exhaust the open files before the event loops have applied the limits.
 *
 * <p>It also stops while many wait for their event loop. An overloaded loop thus serves the connections that it has, and their
 * renewals, between any two groups of new ones. The others wait in the kernel's backlog. Thread-safe.
 */
public final class ListeningSocket {
    /** The connections without admission that may be open beyond the reserve. */
    private static final int EXCESS_MAX = 32;

    /** The connections that may wait for their event loop. Each group costs two thread wake-ups, which are slow under load. */
    private static final int UNDECIDED_MAX = 128;

    private final int unadmittedMax;
    private final Set<Channel> unadmitted = new HashSet<>();
    /** Those of them that wait for their event loop. */
    private final Set<Channel> undecided = new HashSet<>();

    private boolean isPaused;
    private @Nullable Channel socket;

    /** @param reserveSize the connections that may stay open without being admitted */
    public ListeningSocket(int reserveSize) {
        this.unadmittedMax = reserveSize + EXCESS_MAX;
    }

    /** Call this for each new connection, because Vert.x reveals the listening socket only as a connection's parent. */
    public synchronized void discoverFrom(Channel connection) {
        if (socket != null) {
            return;
        }
        socket = connection.parent();
        socket.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                accepted((Channel) message);
                context.fireChannelRead(message);
            }
        });
    }

    private synchronized void accepted(Channel connection) {
        unadmitted.add(connection);
        undecided.add(connection);
        var _ = connection.closeFuture().addListener(closed -> admitted(connection));
        if (isFull()) {
            isPaused = true;
            connection.parent().config().setAutoRead(false);
        }
    }

    private boolean isFull() {
        return unadmitted.size() >= unadmittedMax || undecided.size() >= UNDECIDED_MAX;
    }

    /** Records that a connection counts toward the connection limit from now on, or has closed. */
    public synchronized void admitted(Channel connection) {
        unadmitted.remove(connection);
        reserved(connection);
    }

    /** Records that a connection stays open in the reserve. */
    public synchronized void reserved(Channel connection) {
        undecided.remove(connection);
        if (isPaused && !isFull()) {
            isPaused = false;
            Channel listening = connection.parent();
            listening.eventLoop().execute(() -> resume(listening));
        }
    }

    /** Runs on the accepting thread, because Netty can lose a change from another one. */
    private synchronized void resume(Channel listening) {
        isPaused = isFull();
        listening.config().setAutoRead(!isPaused);
    }

    /**
     * Closes the socket. Vert.x would close it only after removing its event loops, and log a stack trace for each
     * client that connects in between.
     */
    public synchronized Future<Void> close() {
        if (socket == null || !socket.isOpen()) {
            return Future.succeededFuture();
        }
        Promise<Void> closed = Promise.promise();
        var _ = socket.close().addListener(done -> closed.complete());
        return closed.future();
    }
}
