package io.balsa.peer.transport;

import io.balsa.raft.Envelope;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The queue of outgoing messages for one peer. A message counts against {@link #BYTES_MAX} until it has been written to
 * the socket, which bounds the memory that an unresponsive peer holds. Owned by the event loop; {@link #bytes} is
 * thread-safe.
 */
final class Outbox {
    static final long BYTES_MAX = 16L << 20;

    /** The estimated heap overhead per message, which also bounds the number of small messages. */
    private static final int OVERHEAD_BYTES = 200;

    private final Queue<QueuedMessage> queue = new ArrayDeque<>();
    private final AtomicLong bytes = new AtomicLong();

    /** A queued message and an upper bound on the size of its frame. */
    record QueuedMessage(Envelope envelope, int frameBytes) {
        long costBytes() {
            return (long) frameBytes + OVERHEAD_BYTES;
        }
    }

    /** Queues a message. Returns false if it would exceed the size limit. */
    boolean offer(Envelope envelope) {
        QueuedMessage queued = new QueuedMessage(envelope, MessageCodec.frameBytesMax(envelope.message()));
        if (bytes.get() + queued.costBytes() > BYTES_MAX) {
            return false;
        }
        bytes.addAndGet(queued.costBytes());
        queue.add(queued);
        return true;
    }

    @Nullable
    QueuedMessage peek() {
        return queue.peek();
    }

    /** Removes the first message. Its bytes count against the limit until {@link #release}. */
    @Nullable
    QueuedMessage poll() {
        return queue.poll();
    }

    /** Frees the capacity of messages that have been written or dropped. */
    void release(long costBytes) {
        bytes.addAndGet(-costBytes);
    }

    /** Drops all queued messages and returns their number. */
    int clear() {
        int dropped = 0;
        for (QueuedMessage queued = queue.poll(); queued != null; queued = queue.poll()) {
            release(queued.costBytes());
            dropped++;
        }
        return dropped;
    }

    long bytes() {
        return bytes.get();
    }
}
