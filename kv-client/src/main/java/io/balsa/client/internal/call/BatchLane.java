package io.balsa.client.internal.call;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.BatchFormat;
import io.balsa.client.internal.protocol.BatchResponse;
import io.balsa.client.internal.support.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues and batches the operations of one kind for one server. If no request is in flight, an operation is sent
 * immediately as a normal request. Otherwise it waits, and all waiting operations are then sent as one batch. Nothing
 * is delayed just to fill a batch. Thread-safe.
 *
 * <p>The queue is bounded by the client's limit on in-flight calls.
 */
public final class BatchLane {
    public static final int OPERATIONS_MAX = 512;
    /** The size limit of a batch, below the servers' limit of 1.5 MiB. A larger operation is sent alone. */
    public static final int BYTES_MAX = 1 << 20;

    /**
     * The maximum number of concurrent requests. While one is in flight, another is sent only if its batch is full.
     * Lease renewals have separate limits.
     */
    static final int REQUESTS_MAX = 4;

    /** After this time, an unanswered request no longer holds back the next batch, because its server may be dead. */
    public static final Duration REQUEST_MAX = Duration.ofSeconds(2);
    /** How long the next request waits for the application callbacks of the previous batch. */
    private static final Duration DELIVERY_MAX = Duration.ofMillis(5);

    /**
     * The maximum number of lease renewals per batch. It keeps the request body within 4 KiB. Servers reserve memory
     * for such small requests, so large ones cannot crowd them out.
     */
    private static final int RENEWALS_MAX = 90;

    private static final int RENEWAL_REQUESTS_MAX = 32;

    /** After this time, an unanswered lease renewal no longer counts as in flight, so that its retry can be sent. */
    private static final Duration RENEWAL_REQUEST_MAX = Duration.ofMillis(250);

    /** The age at which a request's in-flight slot is freed, in case an internal error has dropped its timeout. */
    private static final long SLOT_NANOS_MAX = 2 * REQUEST_MAX.toNanos();

    private final Endpoint endpoint;
    private final BatchEntry.Queue queue;
    private final BatchingSender.Opener transport;
    private final Scheduler timer;
    private final BiConsumer<Runnable, Runnable> delivery;
    private final BooleanSupplier stopped;
    private final BatchFormatChoice formats;

    // Guarded by this.
    private final Deque<BatchedExchange> waiting = new ArrayDeque<>();
    private long waitingBytes;
    /** The slots of the in-flight requests, oldest first. */
    private final Deque<Slot> slots = new ArrayDeque<>();

    private boolean sending;
    /** Whether the server does not support batches, so that each operation is sent separately. */
    private boolean batchesUnsupported;

    BatchLane(
            Endpoint endpoint,
            BatchEntry.Queue queue,
            BatchingSender.Opener transport,
            Scheduler timer,
            BiConsumer<Runnable, Runnable> delivery,
            BooleanSupplier stopped) {
        this.endpoint = endpoint;
        this.queue = queue;
        this.transport = transport;
        this.timer = timer;
        this.delivery = delivery;
        this.stopped = stopped;
        this.formats = new BatchFormatChoice(queue, timer::nanoTime);
    }

    void enter(BatchedExchange exchange) {
        synchronized (this) {
            waiting.add(exchange);
            waitingBytes += exchange.batchEntry.bytesMax();
        }
        sendPending();
    }

    /** Sends requests until the queue is empty or no slot is free. Returns immediately if another thread is sending. */
    private void sendPending() {
        synchronized (this) {
            if (sending) {
                return;
            }
            sending = true;
        }
        try {
            while (sendNext()) {
                // Other threads may have queued more operations meanwhile.
            }
        } catch (RuntimeException | Error failure) {
            synchronized (this) {
                sending = false;
            }
            throw failure;
        }
    }

    /** Sends one request. If nothing can be sent, it clears {@link #sending} and returns false. */
    private boolean sendNext() {
        List<BatchedExchange> next;
        Slot slot;
        synchronized (this) {
            next = take();
            if (next.isEmpty()) {
                sending = false;
                return false;
            }
            slot = new Slot();
            slots.add(slot);
        }
        if (next.size() == 1) {
            sendAlone(next.get(0), slot);
        } else {
            new SentBatch(next, slot).send();
        }
        return true;
    }

    private synchronized List<BatchedExchange> take() {
        List<BatchedExchange> taken = List.of();
        if (stopped.getAsBoolean() || !canSend()) {
            return taken;
        }
        int operationsMax = batchesUnsupported ? 1 : queue == BatchEntry.Queue.RENEWALS ? RENEWALS_MAX : OPERATIONS_MAX;
        long bytes = 0;
        BatchedExchange first;
        while (taken.size() < operationsMax && (first = waiting.peek()) != null) {
            int more = first.batchEntry.bytesMax();
            if (!taken.isEmpty() && bytes + more > BYTES_MAX) {
                break;
            }
            waiting.remove();
            waitingBytes -= more;
            if (first.isAborted()) {
                continue;
            }
            bytes += more;
            taken = taken.isEmpty() ? new ArrayList<>() : taken;
            taken.add(first);
        }
        return taken;
    }

    // Guarded by this.
    private boolean canSend() {
        while (!slots.isEmpty() && timer.nanoTime() - slots.element().takenAtNanos > SLOT_NANOS_MAX) {
            slots.remove();
        }
        int requests = slots.size();
        if (queue == BatchEntry.Queue.RENEWALS) {
            // One stalled request must not delay the renewals of other leases.
            return batchesUnsupported
                    || requests < (waiting.size() >= RENEWALS_MAX ? RENEWAL_REQUESTS_MAX : REQUESTS_MAX);
        }
        boolean isFull = waiting.size() >= OPERATIONS_MAX || waitingBytes >= BYTES_MAX;
        return requests == 0 || batchesUnsupported || (requests < REQUESTS_MAX && isFull);
    }

    private void sendAlone(BatchedExchange exchange, @Nullable Slot slot) {
        HttpTransport.Exchange request =
                transport.open(endpoint, exchange.operation.request().get());
        if (!exchange.assignRequest(request)) {
            request.abort();
        }
        var unused = request.reply().whenComplete((reply, failure) -> {
            if (slot != null) {
                slot.release();
            }
            exchange.end(reply, failure);
        });
        if (slot != null) {
            slot.releaseAfter(slotTime());
        }
        request.start();
    }

    private Duration slotTime() {
        return queue == BatchEntry.Queue.RENEWALS ? RENEWAL_REQUEST_MAX : REQUEST_MAX;
    }

    private void requestEnded(Slot slot) {
        synchronized (this) {
            slots.remove(slot);
        }
        sendPending();
    }

    /** A permit for one in-flight request. It is released once, on the response or after a timeout. */
    private final class Slot {
        private final long takenAtNanos = timer.nanoTime();
        private Runnable disarm = () -> {};
        private boolean released;

        synchronized void releaseAfter(Duration time) {
            disarm.run();
            disarm = released ? disarm : timer.arm(time, this::release);
        }

        void release() {
            synchronized (this) {
                disarm.run();
                if (released) {
                    return;
                }
                released = true;
            }
            requestEnded(this);
        }
    }

    private synchronized void disableBatching() {
        batchesUnsupported = true;
    }

    /** Sends operations again that the server has not executed, ahead of those that are waiting. */
    private void requeue(List<BatchedExchange> left) {
        synchronized (this) {
            for (int i = left.size() - 1; i >= 0; i--) {
                left.get(i).markUnsent();
                waiting.addFirst(left.get(i));
                waitingBytes += left.get(i).batchEntry.bytesMax();
            }
        }
        // Releasing the previous request's in-flight slot would send them too, but a timeout may have released the slot
        // already.
        sendPending();
    }

    /** One batch request and its operations. */
    private final class SentBatch implements BatchedExchange.Carrier {
        private final List<BatchedExchange> operations;
        private final Slot slot;
        private final BatchFormat format = formats.next();
        private HttpTransport.@Nullable Exchange request;

        // Guarded by this.
        private int left;
        /** The operations in the request body, in order. Set when a connection is available and the body is built. */
        private List<BatchedExchange> written = List.of();

        SentBatch(List<BatchedExchange> operations, Slot slot) {
            this.operations = operations;
            this.slot = slot;
            this.left = operations.size();
        }

        void send() {
            HttpTransport.Exchange opened =
                    transport.open(endpoint, BatchRequest.of(queue, format, operations, this::body));
            request = opened;
            for (BatchedExchange operation : operations) {
                if (!operation.assignBatch(this)) {
                    abandoned();
                }
            }
            var unused = opened.reply().whenComplete(this::onResponse);
            slot.releaseAfter(slotTime());
            opened.start();
        }

        private byte[] body() {
            List<BatchedExchange> alive = new ArrayList<>(operations.size());
            byte[] body = BatchRequest.body(format, operations, alive);
            synchronized (this) {
                written = alive;
            }
            return body;
        }

        @Override
        public void abandoned() {
            synchronized (this) {
                left--;
                if (left > 0) {
                    return;
                }
            }
            if (request != null) {
                request.abort();
            }
        }

        private synchronized List<BatchedExchange> written() {
            return written;
        }

        private void onResponse(HttpTransport.@Nullable Reply reply, @Nullable Throwable failure) {
            // Hold back the next request while the callbacks run, so that the calls they start form one batch.
            slot.releaseAfter(DELIVERY_MAX);
            if (reply == null) {
                operations.forEach(operation -> operation.end(null, failure));
                slot.release();
            } else {
                delivery.accept(() -> deliver(reply), slot::release);
            }
        }

        private void deliver(HttpTransport.Reply reply) {
            if (reply.status() == 200) {
                deliver(BatchResponse.of(reply, written().size()));
            } else if (formats.fallBack(format, reply.status())) {
                requeue(operations);
            } else if (isBatchRejected(reply.status())) {
                operations.forEach(operation -> sendAlone(operation, null));
            } else {
                operations.forEach(operation -> operation.end(reply, null));
            }
        }

        private void deliver(List<HttpTransport.Reply> replies) {
            List<BatchedExchange> again = new ArrayList<>();
            List<BatchedExchange> sent = written();
            for (int i = 0; i < sent.size(); i++) {
                if (BatchResponse.mustBeResent(replies.get(i))) {
                    again.add(sent.get(i));
                } else {
                    sent.get(i).end(replies.get(i), null);
                }
            }
            if (!again.isEmpty()) {
                requeue(again);
            }
        }

        /**
         * Returns whether an older server or a proxy rejected the batch as a whole, so that its operations should be
         * sent separately. The statuses 401, 408 and 429 are excluded, because separate requests would fail in the same
         * way.
         */
        private boolean isBatchRejected(int status) {
            if (status == 404 || status == 405) {
                disableBatching();
            }
            return status >= 400 && status < 500 && status != 401 && status != 408 && status != 429;
        }
    }
}
