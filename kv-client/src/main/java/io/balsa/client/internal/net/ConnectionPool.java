package io.balsa.client.internal.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The pool of connections to one endpoint. A bounded number of exchanges run at a time, each with exclusive use of a
 * connection until its response is complete. The others wait in a queue, which the caller must bound, and are skipped
 * if they are aborted. Long polls are not counted, and never wait. Except for {@link #enter}, {@link #abandon}, {@link #markOverdue} and {@link #connect}, all
 * methods are confined to the event loop.
 */
final class ConnectionPool {
    /** The idle timeout. It is well below the servers' own, so that no request races with a server's idle close. */
    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

    private static final long RECLAIM_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final EventLoop loop;
    private final Connector connector;
    private final int connectionsMax;
    private final Consumer<HttpHeaders> onResponse;

    private final ArrayDeque<NettyExchange> waiting = new ArrayDeque<>();
    /** The idle connections, most recently used first, so that surplus ones time out. */
    private final ArrayDeque<Connection> idle = new ArrayDeque<>();

    /** The exchanges that use a connection or wait for a new one. */
    private final Set<NettyExchange> busy = new HashSet<>();
    /**
     * The exchanges that had finished but were still in {@link #busy} at the last leak check. Those that are still
     * there at the next check have leaked and are removed.
     */
    private List<NettyExchange> suspects = List.of();

    /** The exchanges that have given up their slots but not their connections. They have the same limit. */
    private final Set<NettyExchange> overdue = new HashSet<>();

    private long checkedAtNanos = System.nanoTime();
    private boolean isIdleCheckScheduled;

    ConnectionPool(Connector connector, EventLoop loop, int connectionsMax, Consumer<HttpHeaders> onResponse) {
        this.onResponse = onResponse;
        this.loop = loop;
        this.connector = connector;
        this.connectionsMax = connectionsMax;
    }

    /** Queues an exchange. Throws {@link RejectedExecutionException} if the event loop has shut down. */
    void enter(NettyExchange exchange) {
        loop.execute(() -> {
            if (exchange.isLongPoll) {
                send(exchange);
            } else {
                waiting.add(exchange);
                serve();
            }
        });
    }

    /** Closes the exchange's connection, unless the exchange has already released it. */
    void abandon(NettyExchange exchange) {
        avoidAddressOf(exchange, carrier -> {
            if (exchange.transfer() == HttpTransport.Transfer.LARGE
                    && carrier.channel().isActive()) {
                carrier.channel().config().setOption(ChannelOption.SO_LINGER, 0); // Drops the rest of the upload.
            }
            carrier.close();
        });
    }

    /** Frees the exchange's slot, so that requests to a hung server cannot block their own retries. */
    void markOverdue(NettyExchange exchange) {
        avoidAddressOf(exchange, carrier -> {
            if (overdue.size() < connectionsMax && busy.remove(exchange)) {
                overdue.add(exchange);
                serve();
            }
        });
    }

    private void avoidAddressOf(NettyExchange exchange, Consumer<Connection> then) {
        try {
            loop.execute(() -> {
                Connection carrier = exchange.carrier;
                if (carrier != null) {
                    if (!exchange.isLongPoll) {
                        unresponsive(carrier.channel());
                    }
                    then.accept(carrier);
                }
            });
        } catch (RejectedExecutionException ended) {
            // The event loop has shut down and closed all connections.
        }
    }

    /**
     * Passes the headers of a Balsa server's response to the {@link HttpTransport#onResponse} listener.
     *
     * @return the request's failure if the server does not serve the expected cluster, otherwise null
     */
    @Nullable
    TransportException received(Channel channel, HttpTransport.Request request, HttpResponse head) {
        String actual = head.headers().get(ExpectedCluster.HEADER);
        if (actual != null && request.cluster() != null) {
            String mismatch = request.cluster()
                    .check(connector.endpoint(), actual, head.headers().contains("Raft-Leader"));
            boolean isRejected = head.status().code() == 421;
            if ((isRejected || mismatch != null) && channel.remoteAddress() instanceof InetSocketAddress server) {
                connector.addresses().wrongCluster(server.getAddress());
            }
            if (!isRejected && mismatch == null && !actual.equals(ExpectedCluster.NONE)) {
                connector.addresses().servedBy(actual);
            }
            // A 503 has no data, and may prove that a write was not applied.
            if (isRejected || (mismatch != null && head.status().code() != 503)) {
                return new TransportException(
                        mismatch == null ? "the server does not serve this client's cluster yet" : mismatch,
                        !isRejected,
                        null);
            }
        }
        if (head.headers().contains("Raft-Node")) {
            onResponse.accept(head.headers());
        }
        return null;
    }

    private void serve() {
        if (busy.size() >= connectionsMax) {
            reclaim();
        }
        NettyExchange next;
        while (busy.size() < connectionsMax && (next = waiting.poll()) != null) {
            if (next.isFinished()) {
                continue;
            }
            busy.add(next);
            send(next);
        }
    }

    private void send(NettyExchange exchange) {
        Connection ready = newestIdle();
        if (ready == null) {
            exchange.connecting();
            connector.connect(new Waiting(exchange));
        } else if (!ready.send(exchange)) {
            idle.addFirst(ready);
            busy.remove(exchange);
        }
    }

    /** Removes exchanges that finished long ago but still count as busy, which an internal error can cause. */
    private void reclaim() {
        long now = System.nanoTime();
        if (now - checkedAtNanos > RECLAIM_NANOS + connector.timeoutNanos()) {
            suspects.forEach(busy::remove);
            suspects = busy.stream().filter(NettyExchange::isFinished).toList();
            checkedAtNanos = now;
        }
    }

    private @Nullable Connection newestIdle() {
        closeIdleBefore(System.nanoTime() - IDLE_NANOS_MAX);
        Connection newest;
        while ((newest = idle.pollFirst()) != null && isAvoided(newest.channel())) {
            newest.close();
        }
        return newest;
    }

    private boolean isAvoided(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress server
                && connector.addresses().isAvoided(server.getAddress());
    }

    /** Records that a request on the channel was abandoned without a response. */
    void unresponsive(Channel channel) {
        if (channel.remoteAddress() instanceof InetSocketAddress server) {
            connector.addresses().unresponsive(server.getAddress());
        }
    }

    /** An exchange for which a connection is being opened. */
    private final class Waiting implements Connector.Caller {
        private final NettyExchange exchange;

        Waiting(NettyExchange exchange) {
            this.exchange = exchange;
        }

        @Override
        public boolean isCancelled() {
            return exchange.isFinished();
        }

        @Override
        public Runnable prepare(Channel channel, String hostHeader) {
            Connection connection = new Connection(channel, hostHeader, ConnectionPool.this);
            return () -> {
                if (!connection.send(exchange)) {
                    release(connection, exchange);
                }
            };
        }

        @Override
        public void notConnected(String why, @Nullable Throwable cause) {
            exchange.fail(why, cause);
            releaseSlot(exchange);
        }
    }

    /**
     * Opens a connection outside the pool. Throws {@link RejectedExecutionException} if the event loop has shut down.
     */
    void connect(Connector.Caller caller) {
        loop.execute(() -> connector.connect(caller));
    }

    void release(Connection connection, NettyExchange finished) {
        idle.addFirst(connection);
        if (!isIdleCheckScheduled) {
            isIdleCheckScheduled = true;
            var _ = loop.schedule(this::checkIdle, IDLE_NANOS_MAX, TimeUnit.NANOSECONDS);
        }
        releaseSlot(finished);
    }

    /**
     * Removes a connection that has closed or is closing.
     *
     * @param last the exchange whose slot to free, or null if the connection was idle
     */
    void discard(Connection connection, @Nullable NettyExchange last) {
        if (last != null) {
            releaseSlot(last);
        } else {
            idle.remove(connection);
        }
    }

    private void releaseSlot(NettyExchange ended) {
        if (!busy.remove(ended)) {
            overdue.remove(ended);
        }
        serve();
    }

    private void checkIdle() {
        closeIdleBefore(System.nanoTime() - IDLE_NANOS_MAX);
        isIdleCheckScheduled = !idle.isEmpty();
        if (isIdleCheckScheduled) {
            var _ = loop.schedule(this::checkIdle, IDLE_NANOS_MAX, TimeUnit.NANOSECONDS);
        }
    }

    private void closeIdleBefore(long nanoTime) {
        Connection oldest;
        while ((oldest = idle.peekLast()) != null && oldest.idleSinceNanos() - nanoTime < 0) {
            idle.removeLast();
            oldest.close();
        }
    }
}
