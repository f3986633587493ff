package io.balsa.kv.machine;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The remaining work of a log entry whose outcome is already known. Removing keys is incremental, because each value
 * must be read to update the state hash, which can mean gigabytes for one entry. Owned by the state machine's thread.
 */
final class PendingSteps {
    private final ArrayDeque<Loop<?>> loops = new ArrayDeque<>();

    /** Queues one step for each item. The items are not accessed before all earlier steps have run. */
    <T> void forEach(Iterable<T> items, Consumer<T> step) {
        loops.add(new Loop<>(items, step));
    }

    /** Runs a step after the queued ones, or immediately if there are none. */
    void runInOrder(Runnable step) {
        if (isEmpty()) {
            step.run();
        } else {
            forEach(List.of(step), Runnable::run);
        }
    }

    boolean isEmpty() {
        return loops.isEmpty();
    }

    void runNext() {
        if (!loops.element().advance()) {
            loops.remove();
        }
    }

    private static final class Loop<T> {
        private final Iterable<T> items;
        private final Consumer<T> step;
        private @Nullable Iterator<T> remaining;

        Loop(Iterable<T> items, Consumer<T> step) {
            this.items = items;
            this.step = step;
        }

        /** Runs the next step, if any, and returns whether more remain. */
        boolean advance() {
            if (remaining == null) {
                remaining = items.iterator();
            }
            if (remaining.hasNext()) {
                step.accept(remaining.next());
            }
            return remaining.hasNext();
        }
    }
}
