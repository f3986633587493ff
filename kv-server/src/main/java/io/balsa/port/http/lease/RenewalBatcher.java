package io.balsa.port.http.lease;

import io.balsa.node.DelegatingNode;
import io.balsa.node.Node;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Delays lease renewals briefly, so that many share one iteration of the Raft loop and one disk write. The delay is
 * harmless: clients renew well before expiry, and the shortest TTL is one second. Owned by one event loop.
 */
public final class RenewalBatcher {
    private static final long INTERVAL_MILLIS = 50;

    private final Timer timer;
    private List<Runnable> pending = new ArrayList<>();

    /** Schedules a task on the event loop. */
    public interface Timer {
        void after(long millis, Runnable task);
    }

    public RenewalBatcher(Timer timer) {
        this.timer = timer;
    }

    /** Schedules a task that submits one renewal to the node. */
    void add(Runnable renewal) {
        if (pending.isEmpty()) {
            // All event loops flush at the same instants, so their renewals share an iteration of the Raft loop.
            long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
            timer.after(INTERVAL_MILLIS - Math.floorMod(now, INTERVAL_MILLIS), this::flush);
        }
        pending.add(renewal);
    }

    private void flush() {
        List<Runnable> due = pending;
        pending = new ArrayList<>();
        due.forEach(Runnable::run);
    }

    /**
     * Returns a view of {@code target} that delays writes until the next batch. A write that sets
     * {@link WriteRequest#since} is passed on immediately.
     */
    Node batching(Node target) {
        return new DelegatingNode(target) {
            @Override
            public void write(WriteRequest request, Consumer<WriteResult> reply) {
                if (request.hasSince()) {
                    target.write(request, reply);
                } else {
                    add(() -> target.write(request, reply));
                }
            }
        };
    }
}
