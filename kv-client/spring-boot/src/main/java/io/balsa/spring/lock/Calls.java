package io.balsa.spring.lock;

import io.balsa.client.BalsaException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Waits for calls that must also work on an interrupted thread, such as releasing a lock. */
final class Calls {
    private Calls() {}

    /** Makes a blocking call, and restores the interrupt flag afterwards. */
    static <T> T withInterruptCleared(Supplier<T> call) {
        boolean interrupted = Thread.interrupted();
        try {
            return call.get();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    static <T> T uninterruptibly(CompletableFuture<T> call) {
        try {
            return call.join();
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof BalsaException failure ? failure : wrapped;
        }
    }
}
