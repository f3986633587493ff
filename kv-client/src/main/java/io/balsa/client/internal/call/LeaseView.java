package io.balsa.client.internal.call;

import io.balsa.client.Lease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Delegates the {@link Lease} methods of a lock or permit to its lease. */
public interface LeaseView extends Lease {
    Lease lease();

    @Override
    default long id() {
        return lease().id();
    }

    @Override
    default boolean isAlive() {
        return lease().isAlive();
    }

    @Override
    default Duration remaining() {
        return lease().remaining();
    }

    @Override
    default CompletableFuture<String> lost() {
        return lease().lost();
    }

    @Override
    default void close() {
        lease().close();
    }
}
