package io.balsa.port.http.batch;

import io.balsa.kv.KeyValue;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.OptionalRead;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.support.Problems;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes the operations of a batch, each as a separate proposal or read. They are submitted to the node together, so
 * they usually share one iteration of the Raft loop and one commit. The batch starts on the event loop, and continues
 * there after the last result.
 */
final class Batch implements Runnable {
    private final Exchange exchange;
    private final Consumer<Batch> onComplete;
    private final List<BatchOperation> operations;
    /** The number of operations without a result, plus one until all have been started. */
    private final AtomicInteger pending = new AtomicInteger(1);
    /** The size of the keys and values read. Written on the Raft thread and published through {@link #pending}. */
    private int responseBytes;

    /** The error for the remaining reads once the response is full; null until then. */
    private volatile @Nullable Problem overflowProblem;

    /** Creates a batch that calls {@code onComplete} on the event loop once every operation has its result. */
    Batch(Exchange exchange, List<BatchOperation> operations, Consumer<Batch> onComplete) {
        this.exchange = exchange;
        this.onComplete = onComplete;
        this.operations = operations;
    }

    Exchange exchange() {
        return exchange;
    }

    List<BatchOperation> operations() {
        return operations;
    }

    void start(Node node, Consistency consistency, long timeoutMillis, long since) {
        for (BatchOperation operation : operations) {
            if (operation.command != null) {
                pending.incrementAndGet();
                start(node, operation, operation.command, timeoutMillis, since);
            } else if (operation.key != null) {
                pending.incrementAndGet();
                Query query = new Query.Get(operation.key);
                node.read(query, consistency, timeoutMillis, new Get(operation));
            }
        }
        operationCompleted();
    }

    private void start(Node node, BatchOperation operation, ByteBuffer command, long timeoutMillis, long since) {
        boolean usesSince = since >= 0 && CommandCodec.idempotencyKey(command) != null;
        node.write(new WriteRequest(command, usesSince ? since : WriteRequest.NO_SINCE, timeoutMillis), result -> {
            operation.writeResult = result;
            operationCompleted();
        });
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
        } else {
            overflowProblem = Problem.responseMemoryExhausted(exchange.memory());
        }
    }

    @Override
    public void run() {
        exchange.memory().releaseCollected(responseBytes);
        onComplete.accept(this);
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
