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
import java.util.concurrent.Future;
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

    /** How long a connection waits for the response to an aborted request. */
    private static final long DRAIN_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final long CONNECT_DELAY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long CONNECT_DELAY_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final long TOPOLOGY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final EventLoop loop;
    private final Connector connector;
    private final int connectionsMax;
    private final Consumer<HttpTransport.Notice> onResponse;
    private final boolean savesConnections;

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
    private long topologyDueNanos = checkedAtNanos;
    private long connectDelayNanos = CONNECT_DELAY_NANOS_MAX;
    private boolean isIdleCheckScheduled;
    private Runnable cancelServe = () -> {};

    /** Creates a pool. If it {@code savesConnections}, an exchange first waits about one response time for a busy one. */
    ConnectionPool(
            Connector connector,
            EventLoop loop,
            int connectionsMax,
            boolean savesConnections,
            Consumer<HttpTransport.Notice> onResponse) {
        this.savesConnections = savesConnections;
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
                exchange.queuedAtNanos = System.nanoTime();
                waiting.add(exchange);
                serve();
            }
        });
    }

    /** Discards the response to an aborted exchange, or closes its connection if that is not worth waiting for. */
    void abandon(NettyExchange exchange) {
        avoidAddressOf(exchange, carrier -> {
            HttpTransport.Transfer transfer = exchange.transfer();
            if (!exchange.isLongPoll
                    && transfer == HttpTransport.Transfer.SMALL
                    && !carrier.isReceiving()
                    && freeSlot(exchange)) {
                carrier.drain(loop.schedule(carrier::close, DRAIN_NANOS_MAX, TimeUnit.NANOSECONDS));
                return;
            }
            if (transfer == HttpTransport.Transfer.LARGE && carrier.channel().isActive()) {
                carrier.channel().config().setOption(ChannelOption.SO_LINGER, 0); // Drops the rest of the upload.
            }
            carrier.close();
        });
    }

    /** Frees the exchange's slot, so that requests to a hung server cannot block their own retries. */
    void markOverdue(NettyExchange exchange) {
        avoidAddressOf(exchange, _ -> {
            if (!freeSlot(exchange) && dropAborted()) {
                var _ = freeSlot(exchange);
            }
        });
    }

    /** Closes the connection of an overdue exchange whose response nobody needs, and returns whether there was one. */
    private boolean dropAborted() {
        for (NettyExchange aborted : overdue) {
            Connection carrier = aborted.carrier;
            if (carrier != null && aborted.isAborted()) {
                overdue.remove(aborted);
                carrier.close();
                return true;
            }
        }
        return false;
    }

    /** Returns false if too many exchanges are overdue. */
    private boolean freeSlot(NettyExchange exchange) {
        if (overdue.size() < connectionsMax && busy.remove(exchange)) {
            overdue.add(exchange);
            serve();
        }
        return overdue.contains(exchange);
    }

    /** Returns whether the next request should ask for the leader and the members. */
    boolean wantsTopology() {
        return System.nanoTime() - topologyDueNanos >= 0;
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
    TransportException received(Channel channel, HttpTransport.Request request, HttpResponse head, long abortedNanos) {
        ExpectedCluster confirmed = null;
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
                confirmed = request.cluster();
            }
            // A 503 has no data, and may prove that a write was not applied.
            if (isRejected || (mismatch != null && head.status().code() != 503)) {
                return new TransportException(
                        mismatch == null ? "the server does not serve this client's cluster yet" : mismatch,
                        !isRejected,
                        null);
            }
        }
        HttpHeaders headers = head.headers();
        if (headers.contains("Raft-Node")) {
            String topology = headers.get(Connection.TOPOLOGY, "");
            topologyDueNanos = topology.isEmpty() ? topologyDueNanos : System.nanoTime() + TOPOLOGY_INTERVAL_NANOS;
            onResponse.accept(new HttpTransport.Notice(
                    Connection.number(headers.get("Raft-Term")),
                    headers.contains("Raft-Slow"),
                    actual == null ? request.cluster() : confirmed,
                    topology,
                    abortedNanos));
        }
        return null;
    }

    private void serve() {
        if (busy.size() >= connectionsMax) {
            reclaim();
        }
        NettyExchange next;
        while (busy.size() < connectionsMax && (next = waiting.peek()) != null) {
            if (!next.isFinished() && delaysConnection(next)) {
                return;
            }
            waiting.remove();
            if (next.isFinished()) {
                connectDelayNanos = CONNECT_DELAY_NANOS_MIN; // Its retry would otherwise give up in the queue too.
            } else {
                busy.add(next);
                send(next);
            }
        }
    }

    private boolean delaysConnection(NettyExchange next) {
        if (!savesConnections) {
            return false;
        }
        long leftNanos = next.queuedAtNanos + connectDelayNanos - System.nanoTime();
        boolean delays = leftNanos > 0 && idle.isEmpty() && !busy.isEmpty();
        cancelServe.run();
        if (delays) {
            Future<?> scheduled = loop.schedule(this::serve, leftNanos, TimeUnit.NANOSECONDS);
            cancelServe = () -> scheduled.cancel(false);
        }
        return delays;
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
        public void connected(Channel channel, String hostHeader) {
            Connection connection = new Connection(channel, hostHeader, ConnectionPool.this);
            if (!connection.send(exchange)) {
                release(connection, exchange);
            }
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
        if (savesConnections && finished.maybeSent()) {
            connectDelayNanos = Math.clamp(finished.nanosSinceSent(), CONNECT_DELAY_NANOS_MIN, CONNECT_DELAY_NANOS_MAX);
        }
        if (finished.isAborted() && !idle.isEmpty()) {
            idle.addLast(connection); // Behind a load balancer, it may lead to a slower server than the others.
        } else {
            idle.addFirst(connection);
        }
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
