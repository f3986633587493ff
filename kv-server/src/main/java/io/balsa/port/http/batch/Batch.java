package io.balsa.port.http.batch;

import io.balsa.kv.Command;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.TxnOperation;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.OptionalRead;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.ResultSizes;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import io.balsa.port.http.lease.Revocation;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.support.CommonParameters;
import io.balsa.port.http.support.LeaseRefresh;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.Problems;
import io.balsa.port.http.txn.Transaction;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes the operations of a batch, each as a separate proposal or read. A round is one input of the Raft loop, so its
 * operations usually share one commit. The batch starts on the event loop, and continues
 * there after the last result of each round.
 *
 * <p>A transaction that returns values gets a later round of its own, so that it can be skipped once the response is full.
 * So does one that needs a check of the history first. A release bypasses flow control, so it waits for the rounds of the
 * writes before it. The last round renews the new leases that need it.
 */
final class Batch implements Runnable {
    private final NodeGateway gateway;
    private final Exchange exchange;
    private final Node node;
    private final long timeoutMillis;
    private final Consistency consistency;
    private final Consumer<Batch> onComplete;
    private final List<BatchOperation> operations;
    private final Queue<BatchOperation> deferred = new ArrayDeque<>(0);
    /** The number of this round's operations without a result, plus one until all have been started. */
    private final AtomicInteger pending = new AtomicInteger();
    /** The size of the keys and values read. Written on the Raft thread and published through {@link #pending}. */
    private long responseBytes;
    /** The part of {@link #responseBytes} that the response memory counts as collected. */
    private int collectedBytes;

    /** The index of the first operation that belongs to no round yet. */
    private int next;

    private boolean areLeasesRefreshed;

    /** The error for the remaining reads once the response is full; null until then. */
    private volatile @Nullable Problem overflowProblem;

    /** Creates a batch that calls {@code onComplete} on the event loop once every operation has its result. */
    Batch(
            NodeGateway gateway,
            Exchange exchange,
            Node node,
            List<BatchOperation> operations,
            Consumer<Batch> onComplete) {
        this.gateway = gateway;
        this.exchange = exchange;
        this.node = node;
        this.timeoutMillis = CommonParameters.timeoutMillis(exchange.parameters());
        this.consistency = CommonParameters.consistency(exchange.parameters());
        this.onComplete = onComplete;
        this.operations = operations;
    }

    Exchange exchange() {
        return exchange;
    }

    List<BatchOperation> operations() {
        return operations;
    }

    void start() {
        startRound(timeoutMillis);
    }

    private void startRound(long millis) {
        pending.set(1);
        node.submitTogether(() -> submitRound(millis));
        operationCompleted();
    }

    private void submitRound(long millis) {
        boolean hasWrite = false;
        for (; next < operations.size(); next++) {
            BatchOperation operation = operations.get(next);
            if (hasWrite && operation.write instanceof Revocation) {
                break;
            }
            hasWrite |= operation.isWrite() && !(operation.write instanceof Revocation);
            if (operation.write instanceof Transaction txn && needsOwnRound(txn.command())) {
                deferred.add(operation);
            } else if (operation.isWrite()) {
                node.write(request(operation, millis), receiver(operation));
            } else if (operation.key != null) {
                pending.incrementAndGet();
                node.read(new Query.Get(operation.key), consistency, millis, new Get(operation));
            }
        }
    }

    private boolean needsOwnRound(Command.Txn txn) {
        return returnsValues(txn.then()) || returnsValues(txn.otherwise()) || gateway.mayDiscardHistory(txn);
    }

    private static boolean returnsValues(List<TxnOperation> branch) {
        for (TxnOperation operation : branch) {
            if (operation.returnsValues()) {
                return true;
            }
        }
        return false;
    }

    private WriteRequest request(BatchOperation operation, long millis) {
        long since = operation.hasIdempotencyKey() ? exchange.head().idempotencySince() : WriteRequest.NO_SINCE;
        return new WriteRequest(Objects.requireNonNull(operation.command), since, millis);
    }

    /** Adds a write to this round, and returns the callback for its result. */
    private Consumer<WriteResult> receiver(BatchOperation operation) {
        pending.incrementAndGet();
        return result -> {
            operation.writeResult = result;
            operationCompleted();
        };
    }

    /** Starts the next round, or completes the batch. */
    @Override
    public void run() {
        exchange.memory().releaseCollected(collectedBytes);
        collectedBytes = 0;
        if (!startNextRound() && !refreshLeases()) {
            onComplete.accept(this);
        }
    }

    /** Returns false if no operation is left that fits the response and the timeout. */
    private boolean startNextRound() {
        if (!deferred.isEmpty()
                && (responseBytes >= BatchService.RESPONSE_BYTES_MAX
                        || (responseBytes > 0 && exchange.memory().isScarce()))) {
            return skipRest(Problems.batchFull(BatchService.RESPONSE_BYTES_MAX));
        }
        if (deferred.isEmpty() && next == operations.size()) {
            return false;
        }
        long leftMillis = timeoutMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - exchange.startNanos());
        if (leftMillis <= 0) {
            return skipRest(gateway.responses.problem(Refusal.BUSY, null));
        }
        BatchOperation txn = deferred.poll();
        if (txn == null) {
            startRound(leftMillis);
        } else {
            start(txn, request(txn, leftMillis));
        }
        return true;
    }

    private boolean skipRest(Problem reason) {
        deferred.addAll(operations.subList(next, operations.size()));
        deferred.forEach(skipped -> skipped.problem = Objects.requireNonNullElse(skipped.problem, reason));
        deferred.clear();
        next = operations.size();
        return false;
    }

    private void start(BatchOperation txn, WriteRequest request) {
        Consumer<WriteResult> receiver = receiver(txn);
        Consumer<WriteResult> counting = result -> {
            responseBytes += result instanceof WriteResult.Applied applied ? ResultSizes.of(applied.outcome()) : 0;
            receiver.accept(result);
        };
        Command command = ((Transaction) Objects.requireNonNull(txn.write)).command();
        if (gateway.mayDiscardHistory(command)) {
            gateway.writeUnlessItDiscardsHistory(exchange, command, request, counting, rejection -> {
                txn.problem = rejection;
                operationCompleted();
            });
        } else {
            node.write(request, counting);
        }
    }

    /** Starts the round that renews new leases, and returns whether any needs it. */
    private boolean refreshLeases() {
        if (areLeasesRefreshed) {
            return false;
        }
        areLeasesRefreshed = true;
        pending.set(1);
        node.submitTogether(this::submitRenewals);
        return pending.decrementAndGet() > 0;
    }

    private void submitRenewals() {
        for (BatchOperation operation : operations) {
            if (operation.write != null && operation.writeResult instanceof WriteResult.Applied applied) {
                long lease = LeaseRefresh.leaseOf(operation.write, operation.hasIdempotencyKey(), applied, exchange);
                if (lease != 0) {
                    LeaseRefresh.renew(node, lease, timeoutMillis, applied, receiver(operation));
                }
            }
        }
    }

    /** A read that is skipped once the response is full. */
    private final class Get implements OptionalRead {
        private final BatchOperation operation;

        Get(BatchOperation operation) {
            this.operation = operation;
        }

        @Override
        public boolean isNeeded() {
            return overflowProblem == null;
        }

        @Override
        public void accept(ReadResult result) {
            if (overflowProblem == null
                    && result instanceof ReadResult.Served served
                    && served.result() instanceof QueryResult.One one
                    && one.keyValue() != null) {
                collect(one.keyValue());
            }
            operation.problem = overflowProblem;
            operation.readResult = operation.problem == null ? result : null;
            operationCompleted();
        }
    }

    private void collect(KeyValue found) {
        int bytes = found.key().length() + found.value().remaining();
        if (responseBytes > 0 && responseBytes + bytes > BatchService.RESPONSE_BYTES_MAX) {
            overflowProblem = Problems.batchFull(BatchService.RESPONSE_BYTES_MAX);
        } else if (exchange.memory().tryCollect(bytes)) {
            responseBytes += bytes;
            collectedBytes += bytes;
        } else {
            overflowProblem = Problem.responseMemoryExhausted(exchange.memory());
        }
    }

    private void operationCompleted() {
        if (pending.decrementAndGet() == 0) {
            exchange.resume(this, responseBytes);
        }
    }

    /** Returns the highest log index of an applied write, or 0 if there is none. */
    long writtenIndex() {
        long index = 0;
        for (BatchOperation operation : operations) {
            if (operation.writeResult instanceof WriteResult.Applied applied) {
                index = Math.max(index, applied.index());
            }
        }
        return index;
    }

    /** Returns the rejection if every write was rejected because another server is the leader, otherwise null. */
    WriteResult.@Nullable NotApplied notLeaderRejection() {
        WriteResult.NotApplied notLeaderRejection = null;
        for (BatchOperation operation : operations) {
            if (operation.isWrite()) {
                if (!(operation.writeResult instanceof WriteResult.NotApplied refused)
                        || refused.reason() != Refusal.NOT_LEADER
                        || refused.leader() == null) {
                    return null;
                }
                notLeaderRejection = refused;
            }
        }
        return notLeaderRejection;
    }
}
