package io.balsa.client.internal.batch;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.support.Scheduler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Combines concurrent operations into batch requests. */
public final class BatchingSender implements Sender {
    private final Opener transport;
    private final Scheduler timer;
    private final BiConsumer<Runnable, Runnable> delivery;
    private final boolean allowsOverlap;
    private final Map<LaneKey, BatchLane> lanes = new ConcurrentHashMap<>();

    private final AtomicInteger collecting = new AtomicInteger();
    private volatile boolean stopped;

    private record LaneKey(Endpoint endpoint, BatchEntry.Queue queue, Cluster cluster) {
        // Written by hand for a faster first call, as in Endpoint.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof LaneKey key
                    && endpoint.equals(key.endpoint)
                    && queue == key.queue
                    && cluster.equals(key.cluster);
        }

        @Override
        public int hashCode() {
            return 31 * endpoint.hashCode() + queue.hashCode();
        }
    }

    /** Opens an exchange, through one of the {@code open} methods of {@link HttpTransport}. */
    public interface Opener {
        HttpTransport.Exchange open(Endpoint endpoint, HttpTransport.Request request);
    }

    /**
     * Creates a sender.
     *
     * @param delivery runs its first argument, which ends the calls of a batch, and its second after their callbacks
     * @param allowsOverlap whether a few operations may use further connections on a slow link, rather than wait for a batch
     */
    public BatchingSender(
            Opener transport, Scheduler timer, BiConsumer<Runnable, Runnable> delivery, boolean allowsOverlap) {
        this.allowsOverlap = allowsOverlap;
        this.delivery = delivery;
        this.transport = transport;
        this.timer = timer;
    }

    @Override
    public HttpTransport.Exchange open(Endpoint endpoint, Operation<?> operation, Cluster cluster) {
        BatchEntry batchEntry = operation.batchEntry();
        if (batchEntry == null) {
            return transport.open(endpoint, operation.request().get().expecting(cluster));
        }
        BatchLane lane = lanes.computeIfAbsent(
                new LaneKey(endpoint, batchEntry.queue(), cluster),
                key -> new BatchLane(
                        endpoint,
                        batchEntry.queue(),
                        (server, request) -> transport.open(server, request.expecting(cluster)),
                        timer,
                        delivery,
                        allowsOverlap,
                        cluster.features(),
                        () -> stopped || collecting.get() > 0));
        return new BatchedExchange(lane, operation, batchEntry);
    }

    @Override
    public void together(Runnable task) {
        collecting.incrementAndGet();
        try {
            task.run();
        } finally {
            collecting.decrementAndGet();
            lanes.values().forEach(BatchLane::sendPending);
        }
    }

    @Override
    public void stop() {
        stopped = true;
    }
}
