package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.fleet.HttpConnection.Reply;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The connections of one instance, which it uses like the Java client. Confined to its event loop. */
final class Pools {
    /** The Java client closes a connection after 20 to 40 idle seconds. */
    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** Requests of different lanes share no connection. */
    enum Lane {
        MAIN,
        RENEWALS,
        /** A connection of its own for each request. */
        LOCK_WAIT
    }

    private record Idle(HttpConnection connection, Lane lane, int server, long sinceNanos) {}

    private final EventLoop loop;
    private final InetSocketAddress local;
    private final List<InetSocketAddress> servers;
    /** Oldest first. */
    private final List<Idle> idle = new ArrayList<>();

    Pools(int instance, EventLoop loop, List<InetSocketAddress> servers) {
        this.loop = loop;
        this.servers = servers;
        this.local = new InetSocketAddress(
                NetUtil.createInetAddressFromIpAddressString("127.1." + instance / 250 + "." + (instance % 250 + 1)),
                0);
    }

    HttpConnection connect(int server) {
        return new HttpConnection(loop, local, servers.get(server));
    }

    void send(Lane lane, int server, String request, long timeoutNanos, Consumer<Reply> then) {
        HttpConnection connection = take(lane, server);
        Future<?> timeout = loop.schedule(connection::close, timeoutNanos, TimeUnit.NANOSECONDS);
        connection.send(request, false, reply -> {
            timeout.cancel(false);
            if (lane != Lane.LOCK_WAIT && connection.isOpen()) {
                idle.add(new Idle(connection, lane, server, System.nanoTime()));
            } else {
                connection.close();
            }
            then.accept(reply);
        });
    }

    private HttpConnection take(Lane lane, int server) {
        while (!idle.isEmpty() && System.nanoTime() - idle.get(0).sinceNanos() > IDLE_NANOS_MAX) {
            idle.remove(0).connection().close();
        }
        for (int i = idle.size() - 1; i >= 0; i--) {
            Idle candidate = idle.get(i);
            if (candidate.lane() == lane && candidate.server() == server) {
                idle.remove(i);
                if (candidate.connection().isOpen()) {
                    return candidate.connection();
                }
            }
        }
        return connect(server);
    }
}
