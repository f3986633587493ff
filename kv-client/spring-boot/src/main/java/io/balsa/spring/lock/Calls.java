package io.balsa.spring.lock;

import io.balsa.client.BalsaException;
import io.balsa.client.Held;
import io.balsa.client.NotAppliedException;
import io.balsa.client.UnknownOutcomeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Phaser;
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

    /** Makes a blocking call that is safe to retry, and retries it after an interrupt. */
    static <T> T uninterruptibly(Supplier<T> call) {
        try {
            return withInterruptCleared(call);
        } catch (BalsaException first) {
            if (!first.code().equals("interrupted")) {
                throw first;
            }
            try {
                return uninterruptibly(call);
            } catch (NotAppliedException retry) {
                // Only a failed condition shows that the interrupted attempt was not applied either.
                throw first instanceof UnknownOutcomeException && !retry.code().equals("precondition_failed")
                        ? first
                        : retry;
            }
        }
    }

    /** Waits for a lock despite interrupts, and leaves the queue if the wait fails. */
    static Held awaitLock(CompletableFuture<Held> acquisition) {
        try {
            // In a ForkJoinPool, join() would run other tasks on this thread, and they would share its locks.
            Phaser done = new Phaser(1);
            var _ = acquisition.whenComplete((held, failure) -> done.arrive());
            done.awaitAdvance(0);
            return acquisition.getNow(null);
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof BalsaException failure ? failure : wrapped;
        } catch (RuntimeException | Error waitFailed) {
            acquisition.cancel(false);
            var _ = acquisition.thenAccept(Held::close);
            throw waitFailed;
        }
    }
}
