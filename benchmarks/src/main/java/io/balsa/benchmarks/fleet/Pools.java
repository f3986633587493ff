package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.fleet.HttpConnection.Reply;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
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
    private final Security security;
    /** Oldest first. */
    private final List<Idle> idle = new ArrayList<>();

    private String cluster = "";
    private long newestRevision;

    Pools(int instance, EventLoop loop, List<InetSocketAddress> servers, Security security) {
        this.security = security;
        this.loop = loop;
        this.servers = servers;
        this.local = new InetSocketAddress(
                NetUtil.createInetAddressFromIpAddressString("127.1." + instance / 250 + "." + (instance % 250 + 1)),
                0);
    }

    /** Returns a request with the headers by which a full server recognizes the Java client, and sends it elsewhere. */
    String request(String line, String body, String... headers) {
        return line
                + " HTTP/1.1\r\nhost: localhost\r\nconnection: keep-alive, balsa-java\r\nKeep-Alive: client=balsa-java\r\nRaft-Forward: true\r\n"
                + String.join("", headers)
                + (cluster.isEmpty() ? "" : "Raft-Cluster: " + cluster + "\r\n")
                + (security.token().isEmpty() ? "" : "Authorization: Bearer " + security.token() + "\r\n")
                + (line.startsWith("GET") ? "" : "Content-Length: " + body.length() + "\r\n") + "\r\n" + body;
    }

    HttpConnection connect(int server) {
        return new HttpConnection(loop, local, servers.get(server), security.tls());
    }

    long newestRevision() {
        return newestRevision;
    }

    /** Returns an exchange on an idle or new connection, which returns to its pool after the response. */
    Exchange take(Lane lane, int server) {
        HttpConnection connection = idleOrNew(lane, server);
        return new Exchange() {
            @Override
            public void send(String request, Consumer<Reply> then) {
                connection.send(request, false, reply -> {
                    cluster = reply.status() / 100 == 2 ? reply.cluster() : cluster;
                    newestRevision = Math.max(newestRevision, reply.revision());
                    if (lane != Lane.LOCK_WAIT && connection.isOpen()) {
                        idle.add(new Idle(connection, lane, server, System.nanoTime()));
                    } else {
                        connection.close();
                    }
                    then.accept(reply);
                });
            }

            @Override
            public boolean isOpen() {
                return connection.isOpen();
            }

            @Override
            public void close() {
                connection.close();
            }
        };
    }

    private HttpConnection idleOrNew(Lane lane, int server) {
        while (!idle.isEmpty() && System.nanoTime() - idle.getFirst().sinceNanos() > IDLE_NANOS_MAX) {
            idle.removeFirst().connection().close();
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
