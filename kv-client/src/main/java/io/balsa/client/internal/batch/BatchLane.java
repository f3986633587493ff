package io.balsa.client.internal.batch;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.BatchFormat;
import io.balsa.client.internal.protocol.BatchResponse;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.write.ServerFeatures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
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

    /**
     * On a slow link, up to this many callers send their writes without waiting for each other. That would double their
     * latency, and save little work. Plain writes still wait for each other, so that they open no connections.
     */
    private static final int FEW_CALLERS_MAX = 16;

    /** A link is slow if no response has been faster than this. */
    private static final long SLOW_LINK_NANOS = Duration.ofMillis(5).toNanos();

    /** Limits the writes with IDs that pile up at a paused server, whose sessions could evict each other. */
    public static final int SESSIONS_MAX = 8 * OPERATIONS_MAX;

    /** After this time, an unanswered request no longer holds back the next batch, because its server may be dead. */
    public static final Duration REQUEST_MAX = Duration.ofSeconds(2);
    /** How long the next request waits for the application callbacks of the previous batch. */
    private static final Duration DELIVERY_MAX = Duration.ofMillis(5);

    /**
     * The maximum number of lease renewals per batch. It keeps the request body within 4 KiB. Servers reserve memory
     * for such small requests, so large ones cannot crowd them out.
     */
    private static final int RENEWALS_MAX = 90;

    /** Like {@link #RENEWALS_MAX}, for releases, which may also have an idempotency key. */
    private static final int RELEASES_MAX = 64;

    private static final int RENEWAL_REQUESTS_MAX = 32;

    /** After this time, an unanswered request about leases or locks no longer holds back others, whose TTL may be short. */
    private static final Duration LEASE_REQUEST_MAX = Duration.ofMillis(250);

    /** The age at which a request's in-flight slot is freed, in case an internal error has dropped its timeout. */
    private static final long SLOT_NANOS_MAX = 2 * REQUEST_MAX.toNanos();

    private final Endpoint endpoint;
    private final BatchEntry.Queue queue;
    private final BatchingSender.Opener transport;
    private final Scheduler timer;
    private final BiConsumer<Runnable, Runnable> delivery;
    private final boolean allowsOverlap;
    private final BooleanSupplier paused;
    private final BatchFormatChoice formats;

    // Guarded by this.
    private final Deque<BatchedExchange> waiting = new ArrayDeque<>();
    private long waitingBytes;
    /** The slots of the in-flight requests, oldest first. */
    private final Deque<Slot> slots = new ArrayDeque<>();

    /** The batches with write IDs that may still be waiting for a response, with or without a slot. */
    private final List<SentBatch> unanswered = new ArrayList<>();

    /** Whether a write that cannot be repeated has been queued since the queue was last empty. */
    private boolean hasUnrepeatable;

    private long responseNanosMin = Long.MAX_VALUE;
    /** Whether, at the last response, the link was slow and at most {@link #FEW_CALLERS_MAX} operations were unsent or in it. */
    private boolean isSlowWithFewCallers;

    private boolean sending;
    /** The slot of the latest empty batch that tests a format, or null. */
    private @Nullable Slot test;

    BatchLane(
            Endpoint endpoint,
            BatchEntry.Queue queue,
            BatchingSender.Opener transport,
            Scheduler timer,
            BiConsumer<Runnable, Runnable> delivery,
            boolean allowsOverlap,
            ServerFeatures features,
            BooleanSupplier paused) {
        this.endpoint = endpoint;
        this.queue = queue;
        this.transport = transport;
        this.timer = timer;
        this.delivery = delivery;
        this.allowsOverlap = allowsOverlap;
        this.paused = paused;
        this.formats = new BatchFormatChoice(endpoint, queue, features);
    }

    void enter(BatchedExchange exchange) {
        synchronized (this) {
            hasUnrepeatable = (hasUnrepeatable && !waiting.isEmpty()) || !exchange.batchEntry.isRepeatable();
            if (isUrgent(exchange)) {
                waiting.addFirst(exchange);
            } else {
                waiting.add(exchange);
            }
            waitingBytes += exchange.batchEntry.bytesMax();
        }
        sendPending();
    }

    /** A bulk write needs a long deadline, which a checkpoint of the same kind and size cannot outlast. Guarded by this. */
    private boolean isUrgent(BatchedExchange exchange) {
        BatchedExchange last = waiting.peekLast();
        return last != null
                && (queue == BatchEntry.Queue.COORDINATION || queue == BatchEntry.Queue.LARGE_COORDINATION)
                && exchange.batchEntry.timeout().toNanos()
                        < last.batchEntry.timeout().toNanos() / 2;
    }

    /** Sends requests until the queue is empty or no slot is free. Returns immediately if another thread is sending. */
    void sendPending() {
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
        BatchFormat format = formats.next();
        List<BatchedExchange> next;
        Slot slot;
        synchronized (this) {
            while (!slots.isEmpty() && timer.nanoTime() - slots.element().takenAtNanos > SLOT_NANOS_MAX) {
                slots.remove();
            }
            boolean isHeld = paused.getAsBoolean() || (test != null && slots.contains(test));
            boolean needsTest = !isHeld && format != null && needsTest(format);
            next = isHeld || needsTest ? List.of() : take(format != null);
            if (next.isEmpty() && !needsTest) {
                sending = false;
                return false;
            }
            slot = new Slot(next);
            slots.add(slot);
            test = needsTest ? slot : null;
        }
        if (format == null || next.size() == 1) {
            sendAlone(next.getFirst(), slot);
        } else if (next.isEmpty()) {
            sendTest(format, slot);
        } else {
            new SentBatch(next, format, slot).send();
        }
        return true;
    }

    // Guarded by this. The test starts as soon as a write must wait, so that it usually adds no delay.
    private boolean needsTest(BatchFormat format) {
        return hasUnrepeatable && waiting.size() > (slots.isEmpty() ? 1 : 0) && formats.needsTest(format);
    }

    private void sendTest(BatchFormat format, Slot slot) {
        formats.testStarted(format);
        HttpTransport.Exchange request = transport.open(endpoint, BatchRequest.empty(format));
        Runnable disarm = timer.arm(REQUEST_MAX, request::abort);
        var _ = request.reply().whenComplete((reply, failure) -> {
            disarm.run();
            if (reply != null) {
                formats.onTestResponse(format, reply);
            }
            slot.release();
        });
        request.start();
    }

    private synchronized List<BatchedExchange> take(boolean mayBatch) {
        List<BatchedExchange> taken = List.of();
        if (mayBatch && !canSend()) {
            return taken;
        }
        int operationsMax = mayBatch ? operationsMax() : 1;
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

    private int operationsMax() {
        return switch (queue) {
            case RENEWALS -> RENEWALS_MAX;
            case RELEASES -> RELEASES_MAX;
            default -> OPERATIONS_MAX;
        };
    }

    // Guarded by this.
    private boolean canSend() {
        int requests = slots.size();
        if (queue == BatchEntry.Queue.RENEWALS) {
            // One stalled request must not delay the renewals of other leases.
            return requests < (waiting.size() >= RENEWALS_MAX ? RENEWAL_REQUESTS_MAX : REQUESTS_MAX);
        }
        boolean isFull = waiting.size() >= operationsMax() || waitingBytes >= BYTES_MAX;
        boolean mayOverlap = allowsOverlap && isSlowWithFewCallers && queue != BatchEntry.Queue.WRITES;
        int requestsMax = isFull ? REQUESTS_MAX : mayOverlap ? FEW_CALLERS_MAX : 1;
        return requests < requestsMax && sessionsInUse() < SESSIONS_MAX;
    }

    /** Learns from a response how slow the link is, and how many callers there are. */
    private void measure(Slot slot) {
        if (queue.writes()) {
            synchronized (this) {
                responseNanosMin = Math.min(responseNanosMin, timer.nanoTime() - slot.takenAtNanos);
                isSlowWithFewCallers = responseNanosMin >= SLOW_LINK_NANOS
                        && slot.operations.size() + waiting.size() <= FEW_CALLERS_MAX;
            }
        }
    }

    // Guarded by this.
    private int sessionsInUse() {
        unanswered.removeIf(SentBatch::hasEnded);
        int sessions = 0;
        for (SentBatch batch : unanswered) {
            sessions += batch.operations.size();
        }
        return sessions;
    }

    private void sendAlone(BatchedExchange exchange, Slot slot) {
        HttpTransport.Exchange request =
                transport.open(endpoint, exchange.operation.request().get());
        if (!exchange.assignRequest(request, new SentAlone(request, slot))) {
            request.abort();
        }
        var _ = request.reply().whenComplete((reply, failure) -> {
            if (reply != null) {
                measure(slot);
            }
            slot.release();
            exchange.end(reply, failure);
        });
        slot.releaseAfter(slotTime(List.of(exchange)));
        request.start();
    }

    private record SentAlone(HttpTransport.Exchange request, Slot slot) implements BatchedExchange.Carrier {
        @Override
        public void abandoned() {} // The operation aborts its own request.

        @Override
        public void markOverdue() {
            request.markOverdue();
            slot.release();
        }

        @Override
        public HttpTransport.Transfer transfer() {
            return request.transfer();
        }
    }

    /** Returns how long a request holds back the next. On a slow link, that must not use up the short deadlines of writes. */
    private Duration slotTime(List<BatchedExchange> operations) {
        Duration time = switch (queue) {
            case ACQUISITIONS, RELEASES, RENEWALS -> LEASE_REQUEST_MAX;
            default -> REQUEST_MAX;
        };
        BatchEntry first = operations.getFirst().batchEntry;
        boolean isSmall = (long) first.bytesMax() * operations.size() <= BatchEntry.SMALL_BYTES_MAX;
        Duration share = Duration.ofNanos(first.timeout().toNanos() / 8); // dividedBy would compute with BigDecimal.
        return queue.writes() && isSmall ? TimeLimit.min(time, share) : time;
    }

    private void requestEnded(Slot slot) {
        synchronized (this) {
            slots.remove(slot);
        }
        sendPending();
    }

    /** A permit for one in-flight request. It is released on the response or after a timeout, and each may let the next request start. */
    private final class Slot {
        private final long takenAtNanos = timer.nanoTime();
        private final List<BatchedExchange> operations;
        private Runnable disarm = () -> {};
        private boolean released;

        Slot(List<BatchedExchange> operations) {
            this.operations = operations;
        }

        synchronized void releaseAfter(Duration time) {
            disarm.run();
            disarm = released ? disarm : timer.arm(time, this::release);
        }

        void release() {
            synchronized (this) {
                disarm.run();
                released = true;
            }
            requestEnded(this);
        }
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
        private final BatchFormat format;
        private final HttpTransport.Exchange request;
        private final AtomicBoolean isOverdue = new AtomicBoolean();

        // Guarded by this.
        private int left;
        /** The operations in the request body, in order. Set when a connection is available and the body is built. */
        private List<BatchedExchange> written = List.of();

        SentBatch(List<BatchedExchange> operations, BatchFormat format, Slot slot) {
            this.format = format;
            this.operations = operations;
            this.slot = slot;
            this.left = operations.size();
            this.request = transport.open(endpoint, BatchRequest.of(queue, format, operations, this::body));
        }

        void send() {
            for (BatchedExchange operation : operations) {
                if (!operation.assignBatch(this)) {
                    abandoned();
                }
            }
            var _ = request.reply().whenComplete(this::onResponse);
            slot.releaseAfter(slotTime(operations));
            request.start();
            if (operations.getFirst().batchEntry.writeId() != null) {
                synchronized (BatchLane.this) {
                    unanswered.add(this);
                }
            }
        }

        boolean hasEnded() {
            return isOverdue.get() || request.reply().isDone();
        }

        @Override
        public void markOverdue() {
            if (!isOverdue.getAndSet(true)) {
                request.markOverdue();
                slot.release();
            }
        }

        @Override
        public HttpTransport.Transfer transfer() {
            return request.transfer();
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
            request.abort();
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
                measure(slot);
                delivery.accept(() -> deliver(reply), slot::release);
            }
        }

        private void deliver(HttpTransport.Reply reply) {
            if (reply.status() == 200) {
                deliver(BatchResponse.of(reply, written().size()));
            } else {
                formats.onError(format, reply.status());
                HttpTransport.Reply whole = reply.forBatch();
                operations.forEach(operation -> operation.end(whole, null));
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
    }
}
