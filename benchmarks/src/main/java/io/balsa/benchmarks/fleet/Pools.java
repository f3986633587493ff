package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.fleet.HttpConnection.Reply;
import io.balsa.client.internal.net.Endpoint;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The connections of one instance, which it uses like the Java client. Confined to its event loop. */
final class Pools {
    /** The Java client closes a connection after 20 to 40 idle seconds. */
    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private static final long DRAIN_SECONDS_MAX = 10;
    private static final long CONNECT_DELAY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long CONNECT_DELAY_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final long TOPOLOGY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Idle(HttpConnection connection, Endpoint server, long sinceNanos) {}

    private final EventLoop loop;
    private final InetSocketAddress local;

    private final Security security;
    /** Oldest first. */
    private final List<Idle> idle = new ArrayList<>();

    private final List<Pooled> busy = new ArrayList<>();
    private final List<Pooled> waiting = new ArrayList<>();
    private long connectDelayNanos = CONNECT_DELAY_NANOS_MAX;
    private String cluster = "";
    private long newestRevision;
    private long topologyDueNanos = System.nanoTime();

    Pools(int instance, EventLoop loop, Security security) {
        this.security = security;
        this.loop = loop;

        this.local = new InetSocketAddress(
                NetUtil.createInetAddressFromIpAddressString("127.1." + instance / 250 + "." + (instance % 250 + 1)),
                0);
    }

    /** Returns a request with the headers by which a full server recognizes the Java client, and sends it elsewhere. */
    String request(String line, String body, String... headers) {
        boolean isStream = line.startsWith("GET /v1/watch");
        boolean wantsTopology = isStream || System.nanoTime() - topologyDueNanos >= 0;
        topologyDueNanos = wantsTopology && !isStream ? System.nanoTime() + TOPOLOGY_NANOS : topologyDueNanos;
        return line
                + " HTTP/1.1\r\nhost: localhost\r\nconnection: keep-alive, balsa-java\r\nKeep-Alive: client=balsa-java\r\nRaft-Forward: true\r\n"
                + String.join("", headers) + (wantsTopology ? "Raft-Topology: true\r\n" : "")
                + (cluster.isEmpty() ? "" : "Raft-Cluster: " + cluster + "\r\n")
                + (security.token().isEmpty() ? "" : "Authorization: Bearer " + security.token() + "\r\n")
                + (line.startsWith("GET") ? "" : "Content-Length: " + body.length() + "\r\n") + "\r\n" + body;
    }

    HttpConnection connect(Endpoint server) {
        return new HttpConnection(
                loop, local, new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()), security.tls());
    }

    long newestRevision() {
        return newestRevision;
    }

    /** Returns an exchange on an idle or new connection, which returns to its pool after the response. */
    Exchange take(Endpoint server) {
        return new Pooled(server);
    }

    /** Waits about one response time for a busy connection, before it opens another. */
    private final class Pooled implements Exchange {
        private final Endpoint server;
        private Runnable start = () -> {};
        private @Nullable HttpConnection connection;
        private boolean hasResponse;

        Pooled(Endpoint server) {
            this.server = server;
        }

        @Override
        public void send(String request, Consumer<Reply> then) {
            start = () -> {
                if (waiting.remove(this)) {
                    write(request, then);
                }
            };
            waiting.add(this);
            if (busy.stream().anyMatch(other -> other.server.equals(server))) {
                var _ = loop.schedule(start, connectDelayNanos, TimeUnit.NANOSECONDS);
            } else {
                start.run();
            }
        }

        private void write(String request, Consumer<Reply> then) {
            HttpConnection taken = idleOrNew(server);
            long sentAt = System.nanoTime();
            connection = taken;
            busy.add(this);
            taken.send(request, false, reply -> {
                hasResponse = true;
                connectDelayNanos =
                        Math.clamp(System.nanoTime() - sentAt, CONNECT_DELAY_NANOS_MIN, CONNECT_DELAY_NANOS_MAX);
                cluster = reply.status() / 100 == 2 ? reply.cluster() : cluster;
                newestRevision = Math.max(newestRevision, reply.revision());
                if (taken.isOpen()) {
                    idle.add(new Idle(taken, server, System.nanoTime()));
                } else {
                    taken.close();
                }
                release();
                then.accept(reply);
            });
        }

        private void release() {
            if (busy.remove(this)) {
                waiting.stream()
                        .filter(next -> next.server.equals(server))
                        .findFirst()
                        .ifPresent(next -> next.start.run());
            }
        }

        @Override
        public void abandon() {
            HttpConnection taken = connection;
            waiting.remove(this);
            release();
            if (taken != null) {
                var _ = loop.schedule(
                        () -> {
                            if (!hasResponse) {
                                taken.close();
                            }
                        },
                        taken.isOpen() ? DRAIN_SECONDS_MAX : 0,
                        TimeUnit.SECONDS);
            }
        }
    }

    private HttpConnection idleOrNew(Endpoint server) {
        while (!idle.isEmpty() && System.nanoTime() - idle.getFirst().sinceNanos() > IDLE_NANOS_MAX) {
            idle.removeFirst().connection().close();
        }
        for (int i = idle.size() - 1; i >= 0; i--) {
            Idle candidate = idle.get(i);
            if (candidate.server().equals(server)) {
                idle.remove(i);
                if (candidate.connection().isOpen()) {
                    return candidate.connection();
                }
            }
        }
        return connect(server);
    }
}
