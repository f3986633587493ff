package io.balsa.port.http.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.channels.NotYetConnectedException;
import java.nio.channels.SocketChannel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The connections that have moved to Raft's event loop or are about to. Thread-safe. */
public final class RaftSlots {
    private final Set<Channel> channels = new HashSet<>();
    private volatile boolean isFull;
    private volatile boolean isOpen = true;

    /** Sets whether further connections may move, which is pointless while the loop is blocked. */
    public void setOpen(boolean open) {
        isOpen = open;
    }

    boolean tryReserve(Channel channel) {
        if (isFull || !isOpen) {
            return false;
        }
        synchronized (this) {
            boolean isReserved = !isFull && channels.add(channel);
            isFull = channels.size() >= Limits.CONNECTIONS_AT_RAFT_MAX;
            return isReserved;
        }
    }

    synchronized void release(Channel channel) {
        channels.remove(channel);
        isFull = channels.size() >= Limits.CONNECTIONS_AT_RAFT_MAX;
    }

    /**
     * Ends the connections without the help of their event loop, which is stalled. Their clients see the end of the
     * stream at once, and the channels are closed when the loop runs again.
     */
    public synchronized void disconnectAll() {
        for (Channel channel : List.copyOf(channels)) {
            release(channel);
            shutDownOutput(channel);
            ChannelHandlerContext first = channel.pipeline().firstContext();
            if (first != null) {
                var unused = first.close();
            }
        }
    }

    private static void shutDownOutput(Channel channel) {
        try {
            if (channel instanceof UnixChannel unix && unix.fd() instanceof Socket socket) {
                socket.shutdown(false, true);
            } else if (channel instanceof AbstractNioChannel nio && nio.unsafe().ch() instanceof SocketChannel socket) {
                socket.shutdownOutput();
            }
        } catch (IOException | NotYetConnectedException closed) {
            // The client has already disconnected. Netty reports a reset connection as not yet connected.
        }
    }
}
