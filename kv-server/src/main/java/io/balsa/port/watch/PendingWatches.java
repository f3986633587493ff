package io.balsa.port.watch;

import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Holds new watches until the store's current revision is known. That takes a linearizable read, so that no watch
 * starts before a revision that its client has seen elsewhere. All watches that arrive while a read is in flight share
 * the next one. Owned by the thread of a {@link WatchLoop}.
 */
final class PendingWatches {
    /** Starts a watch, given the store's current revision and history status. */
    @FunctionalInterface
    interface Begin {
        void begin(Watch watch, QueryResult.History store);
    }

    static final long TIMEOUT_MILLIS = 5_000;

    private final Node node;
    private final Executor thread;
    private final Begin begin;
    private List<Watch> waiting = new ArrayList<>();
    private boolean readInFlight;

    PendingWatches(Node node, Executor thread, Begin begin) {
        this.node = node;
        this.thread = thread;
        this.begin = begin;
    }

    void add(Watch watch) {
        waiting.add(watch);
        startRead();
    }

    /** Starts one read for all waiting watches. Also called at every tick, because a read may have been rejected. */
    void startRead() {
        waiting.removeIf(watch -> watch.phase == Watch.Phase.CLOSED);
        if (readInFlight || waiting.isEmpty()) {
            return;
        }
        readInFlight = true;
        List<Watch> batch = waiting;
        waiting = new ArrayList<>();
        node.read(
                new Query.History(),
                Consistency.LINEARIZABLE,
                TIMEOUT_MILLIS,
                result -> thread.execute(() -> onRevision(batch, result)));
    }

    private void onRevision(List<Watch> batch, ReadResult result) {
        readInFlight = false;
        if (result instanceof ReadResult.Served served) {
            QueryResult.History store = (QueryResult.History) served.result();
            batch.forEach(watch -> begin.begin(watch, store));
            startRead();
            return;
        }
        waiting.addAll(batch); // Retried at the next tick.
        if (result instanceof ReadResult.Refused refused && refused.reason() == Refusal.TIMEOUT) {
            // The leader is unreachable or this server lags far behind. To a client, that equals having no leader.
            batch.stream()
                    .filter(watch -> watch.phase == Watch.Phase.STARTING && watch.watcher.isReady())
                    .forEach(Watch::leaderless);
        }
    }
}
