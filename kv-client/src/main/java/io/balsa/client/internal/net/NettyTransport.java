package io.balsa.client.internal.net;

import io.balsa.client.internal.support.DaemonThreads;
import io.balsa.client.internal.support.FutureWaits;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Implements {@link HttpTransport} on two Netty event loops, one of them for urgent exchanges. It neither retries nor
 * logs: each error is reported to the affected exchange.
 */
public final class NettyTransport implements HttpTransport {

    private static final int CLOSE_SECONDS_MAX = 5;

    private static final Map<String, String> FORWARDED = Map.of(Connection.FORWARD, "true");

    private final Tls tls;
    private final Duration connectTimeout;
    private final int connectionsPerEndpointMax;
    private final HostResolver names;
    private final ConnectionListener observers;
    private final Set<NettyExchange> running = ConcurrentHashMap.newKeySet();
    private final Map<Endpoint, HostAddresses> addresses = new ConcurrentHashMap<>();
    private final Lane main;
    private final Lane urgent;
    private volatile boolean closed;
    private volatile BiConsumer<Endpoint, Notice> listener = (_, _) -> {};

    /**
     * Creates a transport and its event loops, whose threads start on first use.
     *
     * @param name the prefix of the thread names
     */
    public NettyTransport(
            String name,
            Tls tls,
            Duration connectTimeout,
            int connectionsPerEndpointMax,
            HostResolver.Resolver resolver,
            ConnectionListener observers) {
        this.tls = tls;
        this.observers = observers;
        this.connectTimeout = connectTimeout;
        this.connectionsPerEndpointMax = connectionsPerEndpointMax;
        this.names = new HostResolver(resolver, new DaemonThreads(name + "-names").newPool());
        List<EventLoop> loops = newLoops(new DaemonThreads(name + "-io"));
        this.main = new Lane(loops.getFirst(), false);
        this.urgent = new Lane(loops.get(1), true);
    }

    /**
     * Initializes Netty on a temporary thread. On the caller's, it would leave a thread-local value and keep stack
     * traces in static fields, both of which retain the application's class loader.
     */
    private static List<EventLoop> newLoops(DaemonThreads threads) {
        CompletableFuture<List<EventLoop>> created = CompletableFuture.supplyAsync(
                () -> {
                    Connection.loadClasses();
                    // No event loop group: it reports its termination on a non-daemon thread, which delays JVM exit.
                    return List.of(new ClosingEventLoop(threads), new ClosingEventLoop(threads.named("urgent")));
                },
                task -> threads.named("start").newThread(task).start());
        return FutureWaits.join(created);
    }

    @Override
    public boolean isIoThread(Thread thread) {
        return main.loop.inEventLoop(thread) || urgent.loop.inEventLoop(thread);
    }

    @Override
    public Exchange open(Endpoint endpoint, Request request) {
        return new NettyExchange(this, main.connections(endpoint), request, false);
    }

    @Override
    public Exchange openUrgent(Endpoint endpoint, Request request) {
        return new NettyExchange(this, urgent.connections(endpoint), request, false);
    }

    @Override
    public Exchange openLongPoll(Endpoint endpoint, Request request) {
        return new NettyExchange(this, main.connections(endpoint), request.with(FORWARDED), true);
    }

    @Override
    public void onResponse(BiConsumer<Endpoint, Notice> newListener) {
        listener = newListener;
    }

    @Override
    public Stream stream(Endpoint endpoint, Request request) {
        NettyStream stream = new NettyStream(request.with(FORWARDED), main.loop, main.connections(endpoint));
        stream.start();
        return stream;
    }

    /** An event loop with its connection pools. */
    private final class Lane {
        private final EventLoop loop;
        private final boolean savesConnections;
        private final Map<Endpoint, ConnectionPool> byEndpoint = new ConcurrentHashMap<>();

        Lane(EventLoop loop, boolean savesConnections) {
            this.loop = loop;
            this.savesConnections = savesConnections;
        }

        ConnectionPool connections(Endpoint endpoint) {
            return byEndpoint.computeIfAbsent(
                    endpoint,
                    e -> new ConnectionPool(
                            new Connector(
                                    e,
                                    loop,
                                    names,
                                    addresses.computeIfAbsent(e, first -> new HostAddresses()),
                                    tls,
                                    connectTimeout,
                                    observers),
                            loop,
                            connectionsPerEndpointMax,
                            savesConnections,
                            notice -> listener.accept(e, notice)));
        }
    }

    /** Tracks an exchange so that closing the transport fails it. Returns false if the transport is already closed. */
    boolean register(NettyExchange exchange) {
        running.add(exchange);
        return !closed;
    }

    void unregister(NettyExchange exchange) {
        running.remove(exchange);
    }

    @Override
    public int inFlight() {
        return running.size();
    }

    @Override
    public void close() {
        closed = true;
        running.forEach(NettyExchange::abort);
        var _ = main.loop.shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        var unusedToo = urgent.loop.shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        try {
            // Waiting on the event loop for its own termination would deadlock.
            if (!isIoThread(Thread.currentThread())) {
                main.loop.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
                urgent.loop.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            names.close();
        }
    }
}
