package io.balsa.etcd.watch;

import io.balsa.admission.ResponseMemory;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets the watches of one event loop collect large revisions one after the other. A response must contain a whole revision, and a
 * thousand partial copies would fill the memory before any of them is complete. Owned by that loop.
 */
final class LargeRevisionQueue {
    private final ResponseMemory memory;
    private final ScheduledExecutorService loop;
    private final Set<StreamWatcher> waiting = new LinkedHashSet<>();

    private @Nullable StreamWatcher collecting;

    LargeRevisionQueue(ResponseMemory memory, ScheduledExecutorService loop) {
        this.memory = memory;
        this.loop = loop;
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isCollecting(StreamWatcher watcher) {
        return collecting == watcher;
    }

    boolean isWaiting(StreamWatcher watcher) {
        return !waiting.isEmpty() && waiting.contains(watcher);
    }

    /** Lets a watcher collect if it would not have to wait. */
    boolean tryStart(StreamWatcher watcher) {
        if (collecting == null && waiting.isEmpty() && !memory.isShort()) {
            collecting = watcher;
        }
        return isCollecting(watcher);
    }

    /** Adds a watcher, whose {@link StreamWatcher#proceed} is called when it is next. */
    void add(StreamWatcher watcher) {
        waiting.add(watcher);
    }

    void remove(StreamWatcher watcher) {
        if (!isCollecting(watcher)) {
            waiting.remove(watcher);
            return;
        }
        collecting = null;
        if (!waiting.isEmpty()) {
            // Scheduled, so that the event loop serves its sockets first.
            var unused = loop.schedule(this::advance, 0, TimeUnit.MILLISECONDS);
        }
    }

    /** Starts the next watcher whose client reads. Also called periodically, since memory may have been freed. */
    void advance() {
        while (collecting == null && !waiting.isEmpty() && !memory.isShort()) {
            StreamWatcher next = waiting.iterator().next();
            waiting.remove(next);
            if (next.isReady()) {
                collecting = next;
                next.proceed();
            }
        }
    }
}
