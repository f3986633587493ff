package io.balsa.watch;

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
 * The new watches that are waiting for the store's current revision. Each begins like a linearizable read, so that none
 * begins in front of what its client has seen elsewhere; all that come while one question is under way share the next
 * one. Owned by the thread of a {@link WatchLoop}.
 */
final class PendingWatches {
    /** Begins a watch in a store with this revision and history. */
    @FunctionalInterface
    interface Begin {
        void begin(Watch watch, QueryResult.History store);
    }

    private static final long TIMEOUT_MILLIS = 5_000;

    private final Node node;
    private final Executor thread;
    private final Begin begin;
    private List<Watch> waiting = new ArrayList<>();
    private boolean asked;

    PendingWatches(Node node, Executor thread, Begin begin) {
        this.node = node;
        this.thread = thread;
        this.begin = begin;
    }

    void add(Watch watch) {
        waiting.add(watch);
        ask();
    }

    /** Asks for all that wait. Called again now and then: the question may have been refused. */
    void ask() {
        waiting.removeIf(watch -> watch.phase == Watch.Phase.CLOSED);
        if (asked || waiting.isEmpty()) {
            return;
        }
        asked = true;
        List<Watch> those = waiting;
        waiting = new ArrayList<>();
        node.read(
                new Query.History(),
                Consistency.LINEARIZABLE,
                TIMEOUT_MILLIS,
                result -> thread.execute(() -> answered(those, result)));
    }

    private void answered(List<Watch> those, ReadResult result) {
        asked = false;
        if (result instanceof ReadResult.Served served) {
            QueryResult.History store = (QueryResult.History) served.result();
            those.forEach(watch -> begin.begin(watch, store));
            ask();
            return;
        }
        waiting.addAll(those); // There may be a leader the next time.
        if (result instanceof ReadResult.Refused refused && refused.reason() == Refusal.TIMEOUT) {
            // It knows a leader, and cannot ask it, or is far behind: to its clients that is the same.
            those.stream()
                    .filter(watch -> watch.phase == Watch.Phase.STARTING && watch.watcher.isReady())
                    .forEach(Watch::leaderless);
        }
    }
}
