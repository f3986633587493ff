package io.balsa.client.internal.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.Holder;
import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.lock.Locks;
import io.balsa.client.internal.request.LockCalls;
import io.balsa.client.internal.support.OneLine;
import java.time.Duration;
import java.util.Optional;

/** Asks a lock's holder to step down, and waits for its successor. It polls, because a watch needs another permission. */
public final class StepDown {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private StepDown() {}

    public static Optional<Holder> request(ClientParts parts, String lock, long fence, Duration wait) {
        String name = "step down " + OneLine.of(lock);
        try (Waiter waiter = Waiter.blocking(parts.leases(), Waiter.Kind.RECIPE, name, wait)) {
            parts.calls()
                    .await(LockCalls.stepDown(
                            lock, fence, parts.calls().defaults().withIdempotencyKey()));
            try {
                return awaitSuccessor(waiter, lock, fence);
            } catch (BalsaException failure) {
                throw parts.calls()
                        .exceptions()
                        .unknownOutcome(
                                failure.code(),
                                name + ": the request is in force, but its result is unknown: " + failure.getMessage(),
                                failure.attempts(),
                                failure);
            }
        }
    }

    private static Optional<Holder> awaitSuccessor(Waiter waiter, String lock, long fence) {
        while (true) {
            Optional<Holder> holder = Locks.holder(lock, waiter);
            if (holder.isEmpty() || holder.get().fence() != fence) {
                return holder;
            }
            if (waiter.limit().isExpired()) {
                throw new NotAppliedException("deadline", "the lock is still held after " + waiter.limit());
            }
            waiter.sleep(POLL_INTERVAL);
        }
    }
}
