package io.balsa.client.internal.lock;

import io.balsa.client.Held;
import io.balsa.client.internal.lease.Waiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Acquires several locks, one after another, within one time limit. Callers that use the same order cannot deadlock. */
public final class OrderedAcquisition {
    private OrderedAcquisition() {}

    /** Returns all the locks, each of them alive, or else releases all. {@code name} describes them in messages. */
    public static List<Held> acquire(Locks locks, List<LockSpec> order, String name, Duration wait) {
        List<Held> acquired = new ArrayList<>();
        try (Waiter waiter = Waiter.blocking(locks.leases, Waiter.Kind.CALL, name, wait)) {
            try {
                while (acquired.size() < order.size()) {
                    try (LockAcquisition next =
                            locks.acquisition(order.get(acquired.size()), waiter, LockAcquisition.Progress.IGNORED)) {
                        acquired.add(next.acquire());
                    }
                    if (!acquired.stream().allMatch(Held::isAlive)) {
                        // Waiting for the lost lock while holding later ones could deadlock.
                        release(acquired);
                        acquired.clear();
                        waiter.checkMayRejoin();
                    }
                }
                return List.copyOf(acquired);
            } catch (RuntimeException | Error failure) {
                release(acquired);
                throw failure;
            }
        }
    }

    /** Releases the last lock first, so that the next caller finds the others free once it has the first. */
    public static void release(List<Held> acquired) {
        acquired.reversed().forEach(Held::close);
    }
}
