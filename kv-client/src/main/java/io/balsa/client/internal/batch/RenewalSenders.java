package io.balsa.client.internal.batch;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.support.Scheduler;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Sends lease renewals in batches, and retries overdue ones alone, because a batch responds only after its slowest
 * renewal. Thread-safe.
 */
public final class RenewalSenders {
    /** Leaves connections for batches, without which a stalled cluster could not catch up with thousands of leases. */
    private static final int ALONE_MAX = 32;

    private final Sender batches;
    private final Sender bursts;
    private final Sender alone;
    private final Semaphore aloneSlots = new Semaphore(ALONE_MAX);

    public RenewalSenders(BatchingSender.Opener transport, Scheduler timer, boolean batching) {
        this.alone = Sender.unbatched(transport);
        this.batches = batching ? new BatchingSender(transport, timer, RenewalSenders::deliver, true) : alone;
        this.bursts = batching ? new BatchingSender(transport, timer, RenewalSenders::deliver, false) : alone;
    }

    private static void deliver(Runnable endCalls, Runnable sendNext) {
        endCalls.run();
        sendNext.run();
    }

    /** Returns the sender for all attempts of one renewal. */
    public Sender forOneCall() {
        return new Attempts();
    }

    /**
     * Returns the sender for other background work, which shares the connections of the renewals.
     *
     * @param isOneOfMany whether many such requests start together, so that the first ones must not take a connection each
     */
    public Sender forBackground(boolean isOneOfMany) {
        return isOneOfMany ? bursts : batches;
    }

    /** Holds back the renewals that {@code task} starts, so that they fill batches. */
    public void together(Runnable task) {
        batches.together(task);
    }

    /** Stops sending queued renewals. */
    public void stop() {
        batches.stop();
        bursts.stop();
    }

    /** Guarded by the lock of its call. */
    private final class Attempts implements Sender {
        /** The oldest attempt that may be open. A call does not abort the first attempt that times out. */
        private HttpTransport.@Nullable Exchange oldest;

        private boolean wasAlone;

        @Override
        public HttpTransport.Exchange open(Endpoint endpoint, Operation<?> operation, Cluster cluster) {
            if (oldest == null || oldest.reply().isDone()) {
                oldest = batches.open(endpoint, operation, cluster);
                return oldest;
            }
            // A renewal that has just failed alone is probably a slow one, so it leaves its slot to another.
            wasAlone = !wasAlone && aloneSlots.tryAcquire();
            if (!wasAlone) {
                return batches.open(endpoint, operation, cluster);
            }
            HttpTransport.Exchange exchange = alone.open(endpoint, operation, cluster);
            var _ = exchange.reply().whenComplete((reply, failure) -> aloneSlots.release());
            return exchange;
        }
    }
}
