package io.balsa.peer.forward;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue of forwarded requests that limits the bytes in flight. Each sent request counts with its own size and that of
 * its largest possible result.
 */
final class Lane {
    static final int REQUEST_BYTES_MAX = 2 << 20;
    static final int RESULT_BYTES_MAX = 16 << 20;
    static final int QUEUED_BYTES_MAX = 64 << 20;

    private static final int OBJECT_BYTES = 256;

    /** A queued request. It is rejected if its remaining time drops below {@code expiryMillis} before it is sent. */
    record Entry(Call<?> call, int requestBytes, Call.Cost cost, long expiryMillis) {}

    private final ArrayDeque<Entry> queue = new ArrayDeque<>();
    private long queuedBytes;
    private long requestBytes;
    private long resultBytes;

    /** Queues a request, or returns false if the queue is full. */
    boolean offer(Entry entry) {
        if (queuedBytes >= QUEUED_BYTES_MAX) {
            return false;
        }
        queuedBytes += OBJECT_BYTES + entry.requestBytes();
        return queue.add(entry);
    }

    /**
     * Returns the next request to send, or null if there is none or too many bytes are in flight. {@link #release} must
     * follow.
     */
    @Nullable
    Entry poll() {
        Entry next = requestBytes < REQUEST_BYTES_MAX && resultBytes < RESULT_BYTES_MAX ? queue.poll() : null;
        if (next != null) {
            queuedBytes -= OBJECT_BYTES + next.requestBytes();
            requestBytes += next.requestBytes();
            resultBytes += next.cost().resultBytes();
        }
        return next;
    }

    void release(Entry entry) {
        requestBytes -= entry.requestBytes();
        resultBytes -= entry.cost().resultBytes();
    }

    /** Removes the matching requests from the queue and passes them on. */
    void remove(Predicate<Entry> which, Consumer<Call<?>> to) {
        List<Entry> removed = new ArrayList<>();
        queue.removeIf(entry -> which.test(entry) && removed.add(entry));
        for (Entry entry : removed) {
            queuedBytes -= OBJECT_BYTES + entry.requestBytes();
            to.accept(entry.call());
        }
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }
}
