package io.balsa.client.internal.batch;

import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TransportException;
import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.Operation;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One operation in a {@link BatchLane}, which sends it alone or in a batch. An operation that is aborted before the
 * request body is built is left out of it, and so is certainly not applied. Thread-safe.
 */
final class BatchedExchange implements HttpTransport.Exchange {
    /** The request that carries this operation. */
    interface Carrier {
        /** Called when one of the request's operations is aborted. */
        void abandoned();

        void markOverdue();

        HttpTransport.Transfer transfer();
    }

    final Operation<?> operation;
    final BatchEntry batchEntry;
    private final BatchLane lane;
    private final CompletableFuture<HttpTransport.Reply> reply = new CompletableFuture<>();

    // Guarded by this.
    private boolean aborted;
    private boolean written;
    private HttpTransport.@Nullable Exchange alone;
    private @Nullable Carrier carrier;

    BatchedExchange(BatchLane lane, Operation<?> operation, BatchEntry batchEntry) {
        this.lane = lane;
        this.operation = operation;
        this.batchEntry = batchEntry;
    }

    @Override
    public void start() {
        lane.enter(this);
    }

    synchronized boolean isAborted() {
        return aborted;
    }

    /** Assigns this operation to an unbatched request. Returns false if it has been aborted. */
    synchronized boolean assignRequest(HttpTransport.Exchange request, Carrier single) {
        carrier = single;
        written = false;
        alone = aborted ? null : request;
        return !aborted;
    }

    /** Assigns this operation to a batch. Returns false if it has been aborted. */
    synchronized boolean assignBatch(Carrier batch) {
        carrier = batch;
        return !aborted;
    }

    /** Marks this operation as unsent again, after the server has reported that it did not execute it. */
    synchronized void markUnsent() {
        carrier = null;
        written = false;
    }

    /** Marks this operation as part of a batch body. Returns false if it has been aborted and must be left out. */
    synchronized boolean markWritten() {
        if (aborted) {
            return false;
        }
        written = true;
        return true;
    }

    void end(HttpTransport.@Nullable Reply response, @Nullable Throwable failure) {
        if (response != null) {
            reply.complete(response);
        } else {
            reply.completeExceptionally(failure == null ? new TransportException("cancelled", true, null) : failure);
        }
    }

    @Override
    public CompletableFuture<HttpTransport.Reply> reply() {
        return reply;
    }

    @Override
    public boolean maybeSent() {
        HttpTransport.Exchange request;
        synchronized (this) {
            request = alone;
            if (request == null) {
                return written;
            }
        }
        return request.maybeSent();
    }

    private synchronized @Nullable Carrier carrier() {
        return carrier;
    }

    @Override
    public void markOverdue() {
        Carrier request = carrier();
        if (request != null) {
            request.markOverdue();
        }
    }

    @Override
    public HttpTransport.Transfer transfer() {
        Carrier request = carrier();
        return request == null ? HttpTransport.Transfer.SMALL : request.transfer();
    }

    @Override
    public void abort() {
        HttpTransport.Exchange request;
        Carrier batch;
        synchronized (this) {
            if (aborted) {
                return;
            }
            aborted = true;
            request = alone;
            batch = carrier;
        }
        // Outside the lock, because this runs callbacks.
        if (request != null) {
            request.abort();
        }
        boolean first = reply.completeExceptionally(new TransportException("request aborted", maybeSent(), null));
        if (first && batch != null) {
            batch.abandoned();
        }
    }

    @Override
    public boolean abortUnsent(String why) {
        HttpTransport.Exchange request;
        Carrier batch;
        synchronized (this) {
            request = alone;
            batch = carrier;
            if (request == null) {
                if (written || aborted) {
                    return false;
                }
                aborted = true;
            }
        }
        if (request != null) {
            return request.abortUnsent(why);
        }
        boolean first = reply.completeExceptionally(new TransportException(why, false, null));
        if (first && batch != null) {
            batch.abandoned();
        }
        return first;
    }
}
