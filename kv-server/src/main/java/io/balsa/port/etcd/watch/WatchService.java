package io.balsa.port.etcd.watch;

import io.balsa.port.admission.Budgets;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.port.watch.WatchLoop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Serves watch streams, and drives their timers. Owned by one event loop. */
public final class WatchService implements Service {
    private static final int TICKS_PER_NOTIFICATION = 5_000 / WatchLoop.TICK_MILLIS;

    private final EtcdNode node;
    private final WatchLoop loop;
    private final Budgets budgets;
    private final Set<WatchStream> streams = new LinkedHashSet<>();
    private final RequestOrder.Shared pendingRequests = new RequestOrder.Shared();
    private long ticks;

    /** Creates the service. It drives the timers of {@code loop}, which holds the watches of this event loop. */
    public WatchService(EtcdNode node, WatchLoop loop, Budgets budgets) {
        this.node = node;
        this.loop = loop;
        this.budgets = budgets;
    }

    @Override
    public void register(Handlers handlers) {
        LargeRevisionQueue queue = new LargeRevisionQueue(budgets.memory(), handlers.loop());
        var _ = handlers.loop()
                .scheduleWithFixedDelay(
                        () -> tick(queue), WatchLoop.TICK_MILLIS, WatchLoop.TICK_MILLIS, TimeUnit.MILLISECONDS);
        handlers.stream(Methods.WATCH, call -> {
            WatchStream stream =
                    new WatchStream(node, loop, budgets, queue, new RequestOrder(call, pendingRequests), call);
            streams.add(stream);
            call.onWritable(stream::proceed);
            call.onClose(() -> {
                streams.remove(stream);
                stream.close();
            });
            return stream;
        });
    }

    private void tick(LargeRevisionQueue queue) {
        loop.tick();
        queue.advance();
        boolean notifies = ++ticks % TICKS_PER_NOTIFICATION == 0;
        for (WatchStream stream : List.copyOf(streams)) {
            stream.respondToProgressRequest();
            if (notifies) {
                stream.notifyIdleWatches();
            }
        }
    }
}
