package io.balsa.api.batch;

import io.balsa.api.support.Problems;
import io.balsa.http.Exchange;
import io.balsa.http.Problem;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.OptionalRead;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.WriteResult;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes the operations of a batch, each as a separate proposal or read. They enter the node's inbox together, so
 * they usually share one turn and one commit. The event loop starts the batch, and the last reply hands it back to that
 * loop.
 */
final class Batch implements Runnable {
    private final Exchange exchange;
    private final Consumer<Batch> answer;
    private final List<BatchOperation> operations;
    /** The number of operations without a result, plus one until all have been started. */
    private final AtomicInteger pending = new AtomicInteger(1);
    /** The size of the keys and values read. Written on the Raft thread and published through {@link #pending}. */
    private int answerBytes;

    /** The error for the remaining reads once the response is full; null until then. */
    private volatile @Nullable Problem full;

    /** Creates a batch that calls {@code answer} on the event loop once every operation has its result. */
    Batch(Exchange exchange, List<BatchOperation> operations, Consumer<Batch> answer) {
        this.exchange = exchange;
        this.answer = answer;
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
        ended();
    }

    private void start(Node node, BatchOperation operation, ByteBuffer command, long timeoutMillis, long since) {
        if (since >= 0 && CommandCodec.idempotencyKey(command) != null) {
            node.writeOnce(command, since, timeoutMillis, result -> written(operation, result));
        } else {
            node.write(command, timeoutMillis, result -> written(operation, result));
        }
    }

    private void written(BatchOperation operation, WriteResult result) {
        operation.writeResult = result;
        ended();
    }

    /** A read that is skipped once the response is full. */
    private final class Get implements OptionalRead {
        private final BatchOperation operation;

        Get(BatchOperation operation) {
            this.operation = operation;
        }

        @Override
        public boolean isNeeded() {
            return full == null;
        }

        @Override
        public void accept(ReadResult result) {
            if (full == null
                    && result instanceof ReadResult.Served served
                    && served.result() instanceof QueryResult.One one
                    && one.keyValue() != null) {
                collect(one.keyValue());
            }
            operation.problem = full;
            operation.readResult = operation.problem == null ? result : null;
            ended();
        }
    }

    private void collect(KeyValue found) {
        int bytes = found.key().length() + found.value().remaining();
        if (answerBytes > 0 && answerBytes + bytes > BatchService.ANSWER_BYTES_MAX) {
            full = Problems.batchFull(BatchService.ANSWER_BYTES_MAX);
        } else if (exchange.memory().tryCollect(bytes)) {
            answerBytes += bytes;
        } else {
            full = Problem.responseMemoryExhausted(exchange.memory());
        }
    }

    @Override
    public void run() {
        exchange.memory().releaseCollected(answerBytes);
        answer.accept(this);
    }

    private void ended() {
        if (pending.decrementAndGet() == 0) {
            exchange.resume(this, answerBytes);
        }
    }

    /** Returns the rejection if every write was rejected because another server is the leader, otherwise null. */
    WriteResult.@Nullable NotApplied elsewhere() {
        WriteResult.NotApplied elsewhere = null;
        for (BatchOperation operation : operations) {
            if (operation.isWrite()) {
                if (!(operation.writeResult instanceof WriteResult.NotApplied refused)
                        || refused.reason() != Refusal.NOT_LEADER
                        || refused.leader() == null) {
                    return null;
                }
                elsewhere = refused;
            }
        }
        return elsewhere;
    }
}
