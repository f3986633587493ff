package io.balsa.client.internal.batch;

import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.BatchFormat;
import io.balsa.client.internal.protocol.IdempotencyKey;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.protocol.RequestTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;

/** Builds a {@code POST /v1/batch} request. */
final class BatchRequest {
    private BatchRequest() {}

    /** Builds a request whose timeout is the longest of its operations' timeouts. */
    static HttpTransport.Request of(
            BatchEntry.Queue queue, BatchFormat format, List<BatchedExchange> operations, Supplier<byte[]> body) {
        Duration timeout = Duration.ZERO;
        for (BatchedExchange operation : operations) {
            Duration own = operation.batchEntry.timeout();
            timeout = own.compareTo(timeout) > 0 ? own : timeout;
        }
        RequestTarget target =
                RequestTarget.path("/v1/batch").with(queue.consistency).withTimeout(timeout);
        return new HttpTransport.Request("POST", target.toString(), headers(format, operations), body);
    }

    static HttpTransport.Request empty(BatchFormat format) {
        return new HttpTransport.Request("POST", "/v1/batch", format.headers(), () -> format.encode(List.of()));
    }

    /**
     * Returns the headers of a batch: the oldest {@code Idempotency-Since} revision of its operations, and the observer
     * headers of the first operation that has any.
     */
    private static Map<String, String> headers(BatchFormat format, List<BatchedExchange> operations) {
        long since = Long.MAX_VALUE;
        Map<String, String> added = Map.of();
        for (BatchedExchange operation : operations) {
            added = added.isEmpty() ? operation.operation.headers() : added;
            IdempotencyKey idempotencyKey = operation.batchEntry.idempotencyKey();
            since = idempotencyKey == null ? since : Math.min(since, idempotencyKey.since());
        }
        if (since == Long.MAX_VALUE && added.isEmpty()) {
            return format.headers();
        }
        Map<String, String> headers = new HashMap<>(added);
        headers.putAll(format.headers());
        if (since != Long.MAX_VALUE) {
            headers.put(Precondition.SINCE, String.valueOf(since));
        }
        return headers;
    }

    /** Builds the body from the operations that have not been aborted, and adds those to {@code written}. */
    static byte[] body(BatchFormat format, List<BatchedExchange> operations, List<BatchedExchange> written) {
        List<BatchEntry> entries = new ArrayList<>(operations.size());
        for (BatchedExchange operation : operations) {
            if (operation.markWritten()) {
                written.add(operation);
                entries.add(operation.batchEntry);
            }
        }
        if (entries.isEmpty()) {
            throw new CancellationException("cancelled before it was sent");
        }
        return format.encode(entries);
    }
}
