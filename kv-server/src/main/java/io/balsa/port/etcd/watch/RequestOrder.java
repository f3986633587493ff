package io.balsa.port.etcd.watch;

import io.balsa.port.etcd.rpc.Call;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Completes the requests of a watch stream in order, while their quorum reads overlap. A watch that waited for earlier
 * ones before it read its start revision would miss the writes that its client sent next. Owned by the call's event loop.
 */
final class RequestOrder {
    private static final int PENDING_MAX = 128;

    /** Once all streams of an event loop have this many pending requests, each may have only one. */
    private static final int SHARED_PENDING_MAX = 512;

    /** Counts the pending requests of all streams of one event loop. */
    static final class Shared {
        private int pending;
    }

    /** A request's position in the order. */
    final class Slot {
        private @Nullable Runnable completion;

        /** Runs {@code task} once all earlier requests are complete. */
        void complete(Runnable task) {
            completion = task;
            advance();
        }
    }

    private final Call<?> call;
    private final Shared shared;
    private final ArrayDeque<Slot> pending = new ArrayDeque<>(0);
    private boolean paused;
    private boolean closed;

    RequestOrder(Call<?> call, Shared shared) {
        this.call = call;
        this.shared = shared;
    }

    /** Runs a request that needs no quorum, once all earlier ones are complete. */
    void run(Runnable task) {
        if (pending.isEmpty()) {
            task.run();
        } else {
            add().complete(task);
        }
    }

    Slot add() {
        Slot slot = new Slot();
        pending.add(slot);
        shared.pending++;
        if (isFull()) {
            paused = true;
            call.pause();
        }
        return slot;
    }

    private boolean isFull() {
        return pending.size() >= PENDING_MAX || (!pending.isEmpty() && shared.pending >= SHARED_PENDING_MAX);
    }

    private void advance() {
        for (Slot first = pending.peek(); first != null && first.completion != null; first = pending.peek()) {
            pending.remove();
            shared.pending--;
            first.completion.run();
        }
        if (paused && !closed && !isFull()) {
            paused = false;
            call.resume();
        }
    }

    /** Drops the pending requests, and accepts no further ones. */
    void close() {
        closed = true;
        call.pause();
        shared.pending -= pending.size();
        pending.clear();
    }
}
