package io.balsa.client.internal.net;

import io.balsa.client.internal.support.DaemonThreads;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link HttpTransport} on one Netty event loop, and hands responses to the callback executor. It neither
 * retries nor logs: each error is reported to the affected exchange.
 */
public final class NettyTransport implements HttpTransport {
    /** The size of each thread pool. Several threads keep one slow application callback from delaying the others. */
    private static final int THREADS = 4;

    private static final int THREAD_IDLE_SECONDS = 30;
    private static final int CLOSE_SECONDS_MAX = 5;

    private final Tls tls;
    private final Duration connectTimeout;
    private final int connectionsPerEndpointMax;
    private final HostResolver names;
    private final ConnectionListener observers;
    private final @Nullable ExecutorService ownThreads;
    private final Executor callbacks;
    private final Map<Endpoint, ConnectionPool> byEndpoint = new ConcurrentHashMap<>();
    private final Set<NettyExchange> running = ConcurrentHashMap.newKeySet();
    private final EventLoop loop;
    private volatile boolean closed;
    private volatile HttpTransport.ResponseListener listener = (endpoint, term, isSlow) -> {};

    /**
     * Creates a transport and its event loop.
     *
     * @param name the prefix of the thread names
     * @param callbacks completes the response futures, or null to use a dedicated pool
     */
    public NettyTransport(
            String name,
            Tls tls,
            Duration connectTimeout,
            int connectionsPerEndpointMax,
            HostResolver.Resolver resolver,
            @Nullable Executor callbacks,
            ConnectionListener observers) {
        this.tls = tls;
        this.observers = observers;
        this.connectTimeout = connectTimeout;
        this.connectionsPerEndpointMax = connectionsPerEndpointMax;
        this.names = new HostResolver(resolver, newThreads(name + "-names"));
        ExecutorService own = callbacks == null ? newThreads(name) : null;
        this.ownThreads = own;
        this.callbacks = own == null ? Objects.requireNonNull(callbacks) : own;
        Connection.loadClasses();
        // No event loop group: Netty reports a group's termination on a non-daemon thread, which delays JVM exit.
        this.loop = new ClosingEventLoop(new DaemonThreads(name + "-io"));
    }

    private static ExecutorService newThreads(String name) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                THREAD_IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DaemonThreads(name));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    @Override
    public boolean isIoThread(Thread thread) {
        return loop.inEventLoop(thread);
    }

    @Override
    public Exchange open(Endpoint endpoint, Request request) {
        return new NettyExchange(this, connections(endpoint), request, this::callBack, false);
    }

    @Override
    public Exchange openInternal(Endpoint endpoint, Request request) {
        return new NettyExchange(this, connections(endpoint), request, Runnable::run, false);
    }

    @Override
    public Exchange openUrgent(Endpoint endpoint, Request request) {
        return new NettyExchange(this, connections(endpoint), request, Runnable::run, true);
    }

    @Override
    public void onResponse(HttpTransport.ResponseListener newListener) {
        listener = newListener;
    }

    @Override
    public Stream stream(Endpoint endpoint, Request request) {
        NettyStream stream = new NettyStream(
                request.with(Map.of(Connection.FORWARD, "true")), loop, connections(endpoint)::received);
        stream.start(connections(endpoint));
        return stream;
    }

    private ConnectionPool connections(Endpoint endpoint) {
        return byEndpoint.computeIfAbsent(
                endpoint,
                e -> new ConnectionPool(
                        new Connector(e, loop, names, tls, connectTimeout, observers),
                        loop,
                        connectionsPerEndpointMax,
                        headers -> listener.responded(
                                e, Connection.number(headers.get("Raft-Term")), headers.contains("Raft-Slow"))));
    }

    /** Tracks an exchange so that closing the transport fails it. Returns false if the transport is already closed. */
    boolean register(NettyExchange exchange) {
        running.add(exchange);
        return !closed;
    }

    void unregister(NettyExchange exchange) {
        running.remove(exchange);
    }

    /** Runs a completion on the callback executor, so that blocking application code cannot stall the event loop. */
    private void callBack(Runnable completion) {
        try {
            callbacks.execute(completion);
        } catch (RuntimeException refused) {
            // The executor is closed, full or broken, but the caller must still get its result.
            completion.run();
        }
    }

    @Override
    public void close() {
        closed = true;
        running.forEach(NettyExchange::abort);
        var unused = loop.shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        try {
            // Waiting on the event loop for its own termination would deadlock.
            if (!loop.inEventLoop()) {
                loop.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            names.close();
            if (ownThreads != null) {
                ownThreads.shutdown();
            }
        }
    }
}
