package io.balsa.port.etcd.watch;

import io.balsa.port.admission.ResponseMemory;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets only one watch of an event loop at a time buffer the events of a large revision. A response must contain a whole
 * revision, and a thousand partial copies would fill the memory before any of them is complete.
 *
 * <p>It also limits how much of such revisions is encoded in one pass of the loop. Every watch encodes its own copy, so
 * a large event for a thousand watches would otherwise block the loop's other clients for seconds. Owned by that loop.
 */
final class LargeRevisionQueue {
    private static final long BYTES_PER_PASS = 8 << 20;

    private final ResponseMemory memory;
    private final ScheduledExecutorService loop;
    private final Set<StreamWatcher> waiting = new LinkedHashSet<>();

    private @Nullable StreamWatcher collecting;
    private long bytesInPass;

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

    /**
     * Returns whether the watcher may buffer the events of a large revision now. It gets its turn if no other watcher
     * is buffering or waiting, and the loop {@link #hasCapacity}.
     */
    boolean tryStart(StreamWatcher watcher) {
        if (collecting == null && waiting.isEmpty() && hasCapacity()) {
            collecting = watcher;
        }
        return isCollecting(watcher);
    }

    /** Returns whether there is memory, and time in this pass, to encode more of a large revision. */
    boolean hasCapacity() {
        return bytesInPass < BYTES_PER_PASS && !memory.isShort();
    }

    void countEncoded(int bytes) {
        if (bytesInPass == 0) {
            var _ = loop.schedule(this::beginPass, 0, TimeUnit.MILLISECONDS);
        }
        bytesInPass += bytes;
    }

    private void beginPass() {
        bytesInPass = 0;
        advance();
    }

    /** Queues a watcher. Its {@link StreamWatcher#proceed} is called when it may buffer its revision. */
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
            var _ = loop.schedule(this::advance, 0, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Resumes the next queued watcher whose client is reading. Also called periodically, since memory may have been
     * freed.
     */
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
