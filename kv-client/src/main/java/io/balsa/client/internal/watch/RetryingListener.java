package io.balsa.client.internal.watch;

import io.balsa.client.Changes;
import io.balsa.client.NotAppliedException;
import io.balsa.client.WatchListener;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.support.Backoff;
import io.balsa.client.internal.support.LoggerNames;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Retries a watch listener that throws, so that it misses no event. */
public final class RetryingListener implements WatchListener, AutoCloseable {
    private static final Logger LOG = Logger.getLogger(LoggerNames.CLIENT);
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(10).toNanos();

    private final WatchRequest what;
    private final WatchListener listener;
    private final BooleanSupplier isClientClosing;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CompletableFuture<NotAppliedException> failed = new CompletableFuture<>();

    public RetryingListener(WatchRequest what, WatchListener listener, BooleanSupplier isClientClosing) {
        this.isClientClosing = isClientClosing;
        this.what = what;
        this.listener = listener;
    }

    @Override
    public void changed(Changes changes) {
        deliver(() -> listener.changed(changes));
    }

    @Override
    public void reset(long revision) {
        deliver(() -> listener.reset(revision));
    }

    @Override
    public void progress(long revision) {
        deliver(() -> listener.progress(revision));
    }

    @Override
    public void disconnected(String reason) {
        deliver(() -> listener.disconnected(reason));
    }

    @Override
    public void refused(NotAppliedException reason) {
        if (!isClosed()) {
            deliver(() -> listener.refused(reason));
            failed.complete(reason);
        }
    }

    /** See {@code Watch.failed}. */
    public CompletableFuture<NotAppliedException> failed() {
        return failed.copy();
    }

    private void deliver(Runnable call) {
        Backoff pauses = new Backoff(PAUSE_NANOS_MAX);
        boolean hasLoggedOutage = false;
        while (!isClosed()) {
            try {
                call.run();
                return;
            } catch (Throwable failure) {
                if (isClientClosing.getAsBoolean() && FailureCodes.isCausedByClose(failure)) {
                    close(); // Later events must not follow one that was skipped.
                    return;
                }
                if (!FailureCodes.isTransient(failure)) {
                    LOG.log(Level.WARNING, failure, () -> "the listener of the watch on " + what + " failed; retrying");
                } else if (!hasLoggedOutage) {
                    hasLoggedOutage = true;
                    LOG.warning("the watch on " + what + " is delayed by a failed request; retrying: "
                            + failure.getMessage());
                }
            }
            pause(pauses.nextNanos(Duration.ZERO));
        }
    }

    private void pause(long nanos) {
        try {
            var _ = closed.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException byTheListener) {
            // Only the listener can have interrupted this client thread. That merely shortens the delay.
        }
    }

    public boolean isClosed() {
        return closed.getCount() == 0;
    }

    /** Prevents further listener calls and retries. */
    @Override
    public void close() {
        closed.countDown();
    }
}
