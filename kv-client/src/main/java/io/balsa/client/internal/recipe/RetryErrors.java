package io.balsa.client.internal.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.lock.LockAcquisition;
import io.balsa.client.internal.support.OutageWarnings;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Remembers why a candidate or a registration is failing, and warns periodically while that lasts. Thread-safe. */
public final class RetryErrors implements LockAcquisition.Progress {
    static final Duration WARNING_INTERVAL = OutageWarnings.INTERVAL;

    private final LongSupplier nanos;
    private final OutageWarnings outage;
    private final Consumer<String> warn;

    // Guarded by this.
    private @Nullable BalsaException last;
    private @Nullable BalsaException rejection;
    private long warnedAtNanos;

    /** Creates an instance without errors. {@code warn} must not block. */
    public RetryErrors(LongSupplier nanos, OutageWarnings outage, Consumer<String> warn) {
        this.outage = outage;
        this.nanos = nanos;
        this.warn = warn;
    }

    @Override
    public void queued() {
        clear();
    }

    public synchronized void clear() {
        if (last != null && FailureCodes.isTransient(last)) {
            outage.outageEnded();
        }
        last = null;
        rejection = null;
    }

    @Override
    public synchronized void retrying(BalsaException error) {
        long now = nanos.getAsLong();
        boolean isNew = last == null || !last.code().equals(error.code());
        last = error;
        if (isNew || now - warnedAtNanos >= WARNING_INTERVAL.toNanos()) {
            warnedAtNanos = now;
            if (!FailureCodes.isTransient(error) || outage.tryWarn()) {
                warn.accept(String.valueOf(error.getMessage()));
            }
        }
    }

    synchronized void rejected(BalsaException error) {
        rejection = error;
        retrying(error);
    }

    public synchronized Optional<BalsaException> last() {
        return Optional.ofNullable(last);
    }

    synchronized Optional<BalsaException> rejection() {
        return Optional.ofNullable(rejection);
    }
}
