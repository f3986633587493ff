package io.balsa.client.internal.call;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.BatchResponse;
import io.balsa.client.internal.support.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues and batches the operations of one kind for one server. While a request is under way the next ones wait here, and
 * then go together; whoever finds nothing under way goes at once, by itself, by its single route. Nothing is held back
 * to wait for company. Thread-safe.
 *
 * <p>The queue is bounded by the client's bound on calls.
 */
public final class BatchLane {
    public static final int OPERATIONS_MAX = 512;
    /** Below what the servers take, 1.5 MiB; an operation that is larger goes by itself. */
    public static final int BYTES_MAX = 1 << 20;

    /** While a request is under way, only a full batch goes: smaller ones would cost more than they save. */
    static final int REQUESTS_MAX = 4;

    /** A request that takes longer does not hold up the next one: its connection may be dead, or its server. */
    public static final Duration REQUEST_MAX = Duration.ofSeconds(2);
    /** Callers' code that is attached to the futures of one batch and takes longer is not waited for. */
    private static final Duration DELIVERY_MAX = Duration.ofMillis(5);

    /** Keeps the body within 4 KiB, for which an overloaded server has a reserve. */
    private static final int RENEWALS_MAX = 90;

    private static final int RENEWAL_REQUESTS_MAX = 32;

    /** A slow renewal stays open, and must not block its own retry. */
    private static final Duration RENEWAL_REQUEST_MAX = Duration.ofMillis(250);

    /** A slot's timer gives it back much sooner, unless an internal error has dropped that. */
    private static final long SLOT_NANOS_MAX = 2 * REQUEST_MAX.toNanos();

    private final Endpoint endpoint;
    private final BatchEntry.Queue queue;
    private final BatchingSender.Opener transport;
    private final Scheduler guard;
    private final BooleanSupplier stopped;

    // Guarded by this.
    private final Deque<BatchedExchange> waiting = new ArrayDeque<>();
    private long waitingBytes;
    /** Oldest first. */
    private final Deque<Slot> slots = new ArrayDeque<>();

    private boolean sending;
    /** The server does not know batches. */
    private boolean onlyAlone;

    BatchLane(
            Endpoint endpoint,
            BatchEntry.Queue queue,
            BatchingSender.Opener transport,
            Scheduler guard,
            BooleanSupplier stopped) {
        this.endpoint = endpoint;
        this.queue = queue;
        this.transport = transport;
        this.guard = guard;
        this.stopped = stopped;
    }

    void enter(BatchedExchange exchange) {
        synchronized (this) {
            waiting.add(exchange);
            waitingBytes += exchange.form.bytesMax();
        }
        sendWhatMayGo();
    }

    /** Sends until nothing waits or enough is under way. One thread at a time; the others leave it to that one. */
    private void sendWhatMayGo() {
        synchronized (this) {
            if (sending) {
                return;
            }
            sending = true;
        }
        try {
            while (sendNext()) {
                // Others may have queued more meanwhile.
            }
        } catch (RuntimeException | Error failure) {
            synchronized (this) {
                sending = false;
            }
            throw failure;
        }
    }

    /** Returns false, and ends this thread's turn, if nothing may be sent. */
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
        if (stopped.getAsBoolean() || !mayGo()) {
            return taken;
        }
        int operationsMax = onlyAlone ? 1 : queue == BatchEntry.Queue.RENEWALS ? RENEWALS_MAX : OPERATIONS_MAX;
        long bytes = 0;
        BatchedExchange first;
        while (taken.size() < operationsMax && (first = waiting.peek()) != null) {
            int more = first.form.bytesMax();
            if (!taken.isEmpty() && bytes + more > BYTES_MAX) {
                break;
            }
            waiting.remove();
            waitingBytes -= more;
            if (first.isGivenUp()) {
                continue;
            }
            bytes += more;
            taken = taken.isEmpty() ? new ArrayList<>() : taken;
            taken.add(first);
        }
        return taken;
    }

    // Guarded by this.
    private boolean mayGo() {
        while (!slots.isEmpty() && System.nanoTime() - slots.element().takenAtNanos > SLOT_NANOS_MAX) {
            slots.remove();
        }
        int requests = slots.size();
        if (queue == BatchEntry.Queue.RENEWALS) {
            // One stalled request must not delay the renewals of other leases.
            return onlyAlone || requests < (waiting.size() >= RENEWALS_MAX ? RENEWAL_REQUESTS_MAX : REQUESTS_MAX);
        }
        boolean isFull = waiting.size() >= OPERATIONS_MAX || waitingBytes >= BYTES_MAX;
        return requests == 0 || onlyAlone || (requests < REQUESTS_MAX && isFull);
    }

    private void sendAlone(BatchedExchange exchange, @Nullable Slot slot) {
        HttpTransport.Exchange request =
                transport.open(endpoint, exchange.operation.request().get());
        if (!exchange.goesAlone(request)) {
            request.abort();
        }
        var unused = request.reply().whenComplete((reply, failure) -> {
            if (slot != null) {
                slot.giveBack();
            }
            exchange.end(reply, failure);
        });
        if (slot != null) {
            slot.endsWithin(slotTime());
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
        sendWhatMayGo();
    }

    /** The right to have one request under way. It is given back once, by itself when that takes too long. */
    private final class Slot {
        private final long takenAtNanos = System.nanoTime();
        private Runnable disarm = () -> {};
        private boolean givenBack;

        synchronized void endsWithin(Duration time) {
            disarm.run();
            disarm = givenBack ? disarm : guard.arm(time, this::giveBack);
        }

        void giveBack() {
            synchronized (this) {
                disarm.run();
                if (givenBack) {
                    return;
                }
                givenBack = true;
            }
            requestEnded(this);
        }
    }

    private synchronized void doesNotKnowBatches() {
        onlyAlone = true;
    }

    private void waitAgain(List<BatchedExchange> left) {
        synchronized (this) {
            for (int i = left.size() - 1; i >= 0; i--) {
                left.get(i).waits();
                waiting.addFirst(left.get(i));
                waitingBytes += left.get(i).form.bytesMax();
            }
        }
    }

    /** Several operations in one request. */
    private final class SentBatch implements BatchedExchange.Carrier {
        private final List<BatchedExchange> operations;
        private final Slot slot;
        private HttpTransport.@Nullable Exchange request;

        // Guarded by this.
        private int left;
        /** Those in the request's body, in their order; made when the connection stands. */
        private List<BatchedExchange> written = List.of();

        SentBatch(List<BatchedExchange> operations, Slot slot) {
            this.operations = operations;
            this.slot = slot;
            this.left = operations.size();
        }

        void send() {
            HttpTransport.Exchange opened = transport.open(endpoint, BatchRequest.of(queue, operations, this::body));
            request = opened;
            for (BatchedExchange operation : operations) {
                if (!operation.goesWith(this)) {
                    abandoned();
                }
            }
            var unused = opened.reply().whenComplete(this::answered);
            slot.endsWithin(slotTime());
            opened.start();
        }

        private byte[] body() {
            List<BatchedExchange> alive = new ArrayList<>(operations.size());
            byte[] body = BatchRequest.body(operations, alive);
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

        private void answered(HttpTransport.@Nullable Reply reply, @Nullable Throwable failure) {
            // What starts from the callers' own code now waits, and goes together at the end.
            slot.endsWithin(DELIVERY_MAX);
            try {
                deliver(reply, failure);
            } finally {
                slot.giveBack();
            }
        }

        private void deliver(HttpTransport.@Nullable Reply reply, @Nullable Throwable failure) {
            if (reply == null) {
                operations.forEach(operation -> operation.end(null, failure));
            } else if (reply.status() == 200) {
                deliver(BatchResponse.of(reply, written().size()));
            } else if (isRefusedAsABatch(reply.status())) {
                operations.forEach(operation -> sendAlone(operation, null));
            } else {
                operations.forEach(operation -> operation.end(reply, null));
            }
        }

        private void deliver(List<HttpTransport.Reply> replies) {
            List<BatchedExchange> again = new ArrayList<>();
            List<BatchedExchange> asked = written();
            for (int i = 0; i < asked.size(); i++) {
                if (BatchResponse.isToBeAskedAgain(replies.get(i))) {
                    again.add(asked.get(i));
                } else {
                    asked.get(i).end(replies.get(i), null);
                }
            }
            if (!again.isEmpty()) {
                waitAgain(again);
                sendWhatMayGo(); // A slow delivery has already released its slot, so nothing else would send them.
            }
        }

        /**
         * By an older server, or by something between that is stricter: nothing of it was done. Who does not know the client (401) would say
         * so to each.
         */
        private boolean isRefusedAsABatch(int status) {
            if (status == 404 || status == 405) {
                doesNotKnowBatches();
            }
            return status >= 400 && status < 500 && status != 401 && status != 408 && status != 429;
        }
    }
}
