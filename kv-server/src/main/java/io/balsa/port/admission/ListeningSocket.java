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
 * admitted. Otherwise a burst would exhaust the open files before the event loops have applied the limits. Thread-safe.
 */
public final class ListeningSocket {
    /** The accepted connections that may wait for their event loop, or for being closed. */
    private static final int UNDECIDED_MAX = 32;

    private final int unadmittedMax;
    private final Set<Channel> unadmitted = new HashSet<>();
    private @Nullable Channel socket;

    /** @param reserveSize the connections that may stay open without being admitted */
    public ListeningSocket(int reserveSize) {
        this.unadmittedMax = reserveSize + UNDECIDED_MAX;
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
        var _ = connection.closeFuture().addListener(closed -> forget(connection));
        if (unadmitted.size() >= unadmittedMax) {
            connection.parent().config().setAutoRead(false);
        }
    }

    /** Records that a connection counts toward the connection limit from now on. */
    public void admitted(Channel connection) {
        forget(connection);
    }

    private synchronized void forget(Channel connection) {
        if (unadmitted.remove(connection) && unadmitted.size() == unadmittedMax - 1) {
            Channel listening = connection.parent();
            listening.eventLoop().execute(() -> resume(listening));
        }
    }

    /** Runs on the accepting thread, because Netty can lose a change from another one. */
    private synchronized void resume(Channel listening) {
        listening.config().setAutoRead(unadmitted.size() < unadmittedMax);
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
