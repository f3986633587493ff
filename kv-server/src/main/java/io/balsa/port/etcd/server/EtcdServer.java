package io.balsa.port.etcd.server;

import io.balsa.base.logging.SocketFailure;
import io.balsa.port.admission.ListeningSocket;
import io.balsa.port.etcd.rpc.Service;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Listens for gRPC and JSON calls on one port, with several event loops. Thread-safe. */
public final class EtcdServer {
    private static final long STOP_SECONDS = 10;

    private final ServerEnvironment environment;
    private final Service service;
    private final CallLimit calls;
    private final ListeningSocket socket = new ListeningSocket(0);
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    /**
     * Creates a server that does not listen yet. {@code service} is called once on each event loop, to register that
     * loop's handlers.
     */
    public EtcdServer(ServerEnvironment environment, Service service) {
        this.environment = environment;
        this.service = service;
        this.calls = new CallLimit(environment.budgets());
        environment.metrics().etcdCalls(calls::open);
    }

    /**
     * Starts listening on a port other than 0. The result completes when all event loops listen, or fails with an
     * {@link IOException}.
     */
    public Future<String> start(Vertx vertx, HostAndPort address, int eventLoops) {
        return listen(vertx, address, eventLoops)
                .recover(failure -> Future.failedFuture(new IOException(
                        "cannot listen for etcd clients on " + address + ": " + SocketFailure.reason(failure)
                                + "; check that the port is free and that the address belongs to this host",
                        failure)));
    }

    /** Blocks while it resolves the host, which Vert.x would pass to its own DNS client. */
    private Future<String> listen(Vertx vertx, HostAndPort address, int eventLoops) {
        try {
            String ip = InetAddress.getByName(address.host()).getHostAddress();
            return vertx.deployVerticle(
                    () -> new ListenerVerticle(HostAndPort.create(ip, address.port())),
                    new DeploymentOptions().setInstances(eventLoops));
        } catch (UnknownHostException unknown) {
            return Future.failedFuture(unknown);
        }
    }

    /**
     * Ends all streams, rejects new calls and closes the port. The result completes when the remaining calls have
     * ended, or after 10 s.
     */
    public Future<Void> stop() {
        return onEachLoop(listener -> listener.dispatcher().stop())
                .compose(closed -> onEachLoop(listener -> listener.server().shutdown(STOP_SECONDS, TimeUnit.SECONDS)));
    }

    /** Closes the port and all connections without waiting for calls, as a crash would. */
    public void abort() {
        var _ = onEachLoop(listener -> {
            listener.dispatcher().abort();
            return listener.server().close();
        });
    }

    private Future<Void> onEachLoop(Function<Listener, Future<Void>> task) {
        List<Future<Void>> results = new ArrayList<>();
        for (Listener listener : listeners) {
            Promise<Void> done = Promise.promise();
            listener.context().runOnContext(_ -> task.apply(listener).onComplete(done));
            results.add(done.future());
        }
        return Future.join(results).mapEmpty();
    }

    /** One event loop's share of the port. */
    private record Listener(Context context, NetServer server, CallDispatcher dispatcher) {}

    /** Opens a {@link Listener} on the event loop that Vert.x assigns. */
    private final class ListenerVerticle extends VerticleBase {
        private final HostAndPort address;

        ListenerVerticle(HostAndPort address) {
            this.address = address;
        }

        @Override
        public Future<?> start() {
            CallDispatcher dispatcher = new CallDispatcher(environment, calls, socket, context, service);
            NetServerOptions options = new NetServerOptions()
                    .setTcpNoDelay(true)
                    .setTcpKeepAlive(true)
                    .setAcceptBacklog(1024)
                    .setReuseAddress(true);
            NetServer server = vertx.createNetServer(options).connectHandler(dispatcher::connected);
            vertx.setPeriodic(CallDispatcher.SWEEP_MILLIS, timer -> dispatcher.sweep());
            return server.listen(address.port(), address.host())
                    .map(listening -> listeners.add(new Listener(context, server, dispatcher)));
        }
    }
}
