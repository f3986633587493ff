package io.balsa.port.etcd.support;

import io.balsa.port.admission.Budgets;
import io.balsa.port.admission.RefusalLog;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.StatusCode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets calls that read much data take turns, in the order of their arrival. Turns fill about half of the response memory,
 * which leaves space for small responses. Owned by one event loop.
 */
public final class LargeReads {
    /** Reserved in the response memory during a turn, for the pages that are being read and encoded. */
    private static final int RESERVED_BYTES = 4 << 20;

    static final int WAITING_MAX = 1_024;
    static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    /** Other event loops and the native port free memory without notice. */
    private static final long POLL_MILLIS = 20;

    /** Clients retry a read after this status. */
    static final RpcError BUSY = StatusCode.UNAVAILABLE.error("balsa: too many requests");

    private final Budgets budgets;
    private final LongSupplier nanoClock;
    private final int runningMax;
    private final Map<Turn, Runnable> waiting = new LinkedHashMap<>();
    private int running;
    private boolean polling;

    /** Creates the queue. At most {@code runningMax} calls have their turn at once, and fewer if memory is scarce. */
    public LargeReads(Budgets budgets, LongSupplier nanoClock, int runningMax) {
        this.budgets = budgets;
        this.nanoClock = nanoClock;
        this.runningMax = runningMax;
    }

    /** Returns a turn that has not started. The caller must {@link Turn#end} it when the call closes. */
    public Turn turnOf(Call<?> call) {
        return new Turn(call);
    }

    /** One call's turn, which may start again after it has ended. */
    public final class Turn {
        private final Call<?> call;
        private final long sinceNanos = nanoClock.getAsLong();
        private boolean started;

        private Turn(Call<?> call) {
            this.call = call;
        }

        /** Starts the turn if that needs no wait, and returns whether it has started. */
        public boolean tryStart() {
            if (!started && call.isOpen() && waiting.isEmpty() && hasCapacity()) {
                start();
            }
            return started;
        }

        /** Goes to the end of the queue, and runs {@code next} when the turn starts. Fails the call if it cannot wait. */
        public void await(Runnable next) {
            end();
            // A waiting call keeps its request in memory.
            if (waiting.size() >= WAITING_MAX || isOverdue() || budgets.isRequestMemoryScarce()) {
                reject();
            } else if (call.isOpen()) {
                waiting.put(this, next);
                schedulePoll();
            }
        }

        /** Leaves the queue, or passes the turn on. */
        public void end() {
            waiting.remove(this);
            if (started) {
                started = false;
                running--;
                budgets.memory().addUnsent(-RESERVED_BYTES);
                advance();
            }
        }

        private void start() {
            started = true;
            running++;
            budgets.memory().addUnsent(RESERVED_BYTES);
        }

        private boolean isOverdue() {
            return nanoClock.getAsLong() - sinceNanos > WAIT_NANOS_MAX;
        }

        private void reject() {
            end();
            budgets.refusals()
                    .warn("rejected a large read on the etcd port because too many are waiting", RefusalLog.RAISE_HEAP);
            call.fail(BUSY);
        }
    }

    /** The first turn has a higher limit, so that other event loops cannot starve this one. */
    private boolean hasCapacity() {
        return running == 0
                ? !budgets.memory().isShort()
                : running < runningMax && !budgets.memory().isScarce();
    }

    private void advance() {
        while (!waiting.isEmpty() && hasCapacity()) {
            Turn turn = waiting.keySet().iterator().next();
            turn.start();
            turn.call.after(0, Objects.requireNonNull(waiting.remove(turn)));
        }
    }

    private void schedulePoll() {
        if (!polling && !waiting.isEmpty()) {
            polling = true;
            // The timer fires even if this call closes first.
            waiting.keySet().iterator().next().call.after(POLL_MILLIS, this::poll);
        }
    }

    private void poll() {
        polling = false;
        advance();
        waiting.keySet().stream().filter(Turn::isOverdue).toList().forEach(Turn::reject);
        schedulePoll();
    }
}
