package io.balsa.api;

import io.balsa.http.Exchange;
import io.balsa.http.Problem;
import io.balsa.kv.Command;
import io.balsa.kv.TxnOperation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Limits the commands in the log that are small to send and may be slow to apply: range deletes, and transactions that are long or
 * read values. Every later
 * write waits for them, lease renewals included. The others wait here, in order, for up to half of their timeout. Owned by one event loop.
 */
final class HeavyWrites {
    /** In values of the largest size that may have to be read. */
    static final int WEIGHT_MAX = 512;

    static final long EXPIRE_MILLIS = 250;

    private static final int RANGE_DELETE_WEIGHT = 64;
    private static final int LIGHT_TXN_ENTRIES = 4;

    private record Waiting(int weight, long sinceNanos, long timeoutMillis, Exchange exchange, LongConsumer start) {
        long remainingMillis() {
            return timeoutMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
        }
    }

    private final ArrayDeque<Waiting> queue = new ArrayDeque<>();
    private int inFlight;

    /** Returns 0 for a command that needs no limit. */
    static int weightOf(Command command) {
        if (command instanceof Command.Txn txn) {
            int entries = txn.conditions().size()
                    + Math.max(txn.then().size(), txn.otherwise().size());
            boolean reads = Stream.concat(txn.then().stream(), txn.otherwise().stream())
                    .anyMatch(TxnOperation.Get.class::isInstance);
            return reads || entries > LIGHT_TXN_ENTRIES ? Math.max(entries, LIGHT_TXN_ENTRIES) : 0;
        }
        return command instanceof Command.DeleteRange ? RANGE_DELETE_WEIGHT : 0;
    }

    /** Calls {@code start} with the rest of the timeout when there is room; {@link #finished} must follow that call. */
    void add(int weight, long timeoutMillis, Exchange exchange, LongConsumer start) {
        exchange.holdBackOthers(); // A pipelined write must not overtake this one.
        queue.add(new Waiting(weight, System.nanoTime(), timeoutMillis, exchange, start));
        startWaiting();
    }

    void finished(int weight) {
        inFlight -= weight;
        startWaiting();
    }

    private void startWaiting() {
        while (inFlight < WEIGHT_MAX && !queue.isEmpty()) {
            Waiting next = queue.remove();
            inFlight += next.weight();
            next.start().accept(next.remainingMillis());
        }
    }

    /** Rejects those that have waited too long. Called every {@link #EXPIRE_MILLIS}. */
    void expire() {
        // A response may start the next request of its connection, so none is sent while the queue is traversed.
        List<Waiting> late = new ArrayList<>();
        queue.removeIf(waiting -> waiting.remainingMillis() < waiting.timeoutMillis() / 2 && late.add(waiting));
        for (Waiting waiting : late) {
            waiting.exchange()
                    .send(Problem.busy("too many range deletes and transactions are in flight", WEIGHT_MAX, inFlight));
        }
    }
}
