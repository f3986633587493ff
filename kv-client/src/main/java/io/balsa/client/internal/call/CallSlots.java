package io.balsa.client.internal.call;

import io.balsa.client.BalsaException;
import io.balsa.client.internal.protocol.Operation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Limits the application's calls in flight. Blocking calls get free slots in order of arrival. Thread-safe. */
final class CallSlots implements AutoCloseable {
    private final int max;
    private final ExceptionFactory exceptions;
    private final Semaphore free;

    /** Limits the incomplete futures. A result that waits for the callback executor thus delays no blocking call. */
    private final Semaphore futures;

    private volatile boolean closed;

    CallSlots(int max, ExceptionFactory exceptions) {
        this.exceptions = exceptions;
        this.max = max;
        this.futures = new Semaphore(max);
        this.free = new Semaphore(Math.min(max, Integer.MAX_VALUE / 2), true); // close() must not overflow it.
    }

    /** Counts {@code future} until it completes, or throws {@link NotAppliedException} if too many are incomplete. */
    void count(CallFuture<?> future, Operation<?> operation) {
        Runnable release = futures::release;
        if (!futures.tryAcquire()) {
            throw busy(operation);
        }
        future.beforeCompletion(release);
    }

    /** Takes a slot, or throws {@link NotAppliedException} if none is free. */
    void take(Operation<?> operation) {
        if (!free.tryAcquire()) {
            throw busy(operation);
        }
    }

    /** Takes a slot, or throws {@link NotAppliedException} if the wait times out, is interrupted or is closed. */
    void await(Operation<?> operation, Duration wait) {
        try {
            if (free.tryAcquire(0, TimeUnit.NANOSECONDS)) {
                return;
            }
            if (!free.tryAcquire(wait.toNanos(), TimeUnit.NANOSECONDS)) {
                throw busy(operation);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw notStarted(operation, "interrupted", "the calling thread was interrupted");
        }
        if (closed) {
            release();
            throw notStarted(operation, "closed", "the client was closed");
        }
    }

    void release() {
        free.release();
    }

    private BalsaException busy(Operation<?> operation) {
        String limit = max + (max == 1 ? " call" : " calls");
        return notStarted(
                operation, "client_busy", "the client has reached its limit of " + limit + " in flight (inFlightMax)");
    }

    private BalsaException notStarted(Operation<?> operation, String code, String why) {
        return new CallFailure(exceptions, operation, List.of(), false).failure(code, why, null);
    }

    /** Fails the waiting calls, each of which wakes the next. Calls that find a free slot can still clean up. */
    @Override
    public void close() {
        closed = true;
        release();
    }
}
