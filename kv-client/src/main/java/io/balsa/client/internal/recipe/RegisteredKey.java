package io.balsa.client.internal.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.Changes;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.Lease;
import io.balsa.client.NotAppliedException;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.Watch;
import io.balsa.client.WatchListener;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.Lifecycle;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.request.KeyCalls;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.LoggerNames;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.watch.WatchRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a key present: one thread watches it, and writes it with a resumable lease whenever it is missing. It implements
 * {@code Registration}. Thread-safe.
 */
public final class RegisteredKey {
    private static final Logger LOG = Logger.getLogger(LoggerNames.REGISTRATION);
    /** Follows each write and each rejection, so that a program that keeps deleting the key causes no flood. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final ClientParts parts;
    private final Calls calls;
    private final Key key;
    private final byte[] value;
    private final Duration ttl;
    private final BackgroundLog log = new BackgroundLog();
    private final RetryErrors errors;
    private final Thread thread;

    private volatile boolean isClosed;
    private volatile @Nullable RenewingLease lease;
    private volatile @Nullable KeyWatch watch;
    /** Confined to {@link #thread}. */
    private boolean mayTakeOver = true;

    public RegisteredKey(ClientParts parts, Key key, byte[] value, Duration ttl) {
        String unused = Lifetime.text(ttl);
        Leases leases = parts.leases();
        if (leases.lifecycle().isClosed()) {
            throw Lifecycle.closed("register " + OneLine.of(key.toString()));
        }
        this.parts = parts;
        this.calls = parts.calls();
        this.key = key;
        this.value = value;
        this.ttl = ttl;
        this.errors = new RetryErrors(leases::nowNanos, text -> leases.runCallback(() -> warn(text, null)));
        this.thread = leases.namedThreads("registration", key.toString()).newThread(this::run);
        thread.start();
    }

    private void warn(String text, @Nullable Throwable cause) {
        log.write(LOG, Level.WARNING, this + " is not confirmed; retrying: " + text, cause);
    }

    private boolean isStopped() {
        return isClosed || calls.lifecycle().isClosed();
    }

    /** Survives any failure, including one in the error handling. */
    private void run() {
        while (!isStopped()) {
            try (Waiter waiter = new Waiter(parts, toString(), TimeLimit.FOREVER, errors::retrying)) {
                keepPresent(waiter);
            } catch (Throwable stoppedOrOutOfMemory) {
                try {
                    Thread.sleep(isStopped() ? 0 : PAUSE.toMillis());
                } catch (InterruptedException closed) {
                    // The loop ends.
                }
            }
        }
        closeLease();
    }

    private void keepPresent(Waiter waiter) {
        try {
            while (!isStopped()) {
                try {
                    awaitAndWrite(waiter);
                } catch (BalsaException failure) {
                    calls.lifecycle().check(toString()); // Closing is no error.
                    errors.retrying(failure);
                    checkAgain();
                } catch (RuntimeException | Error internal) {
                    checkAgain();
                    warn("the client failed internally", internal);
                }
                waiter.await(() -> false, PAUSE);
            }
        } finally {
            closeWatch();
            if (isStopped()) {
                closeLease(); // Before the waiter closes, so that a closing client waits for the revocation.
            }
        }
    }

    /** Writes the key once that is needed, or returns if the lease has ended. */
    private void awaitAndWrite(Waiter waiter) {
        RenewingLease own = lease;
        if (own == null || own.hasEnded()) {
            closeLease();
            checkAgain();
            own = waiter.lease(ttl);
            lease = own.makeResumable(failure -> {
                if (failure instanceof BalsaException error) {
                    errors.retrying(error);
                }
                waiter.wake();
            });
        }
        KeyWatch seen = watch == null ? new KeyWatch(waiter) : watch;
        watch = seen;
        RenewingLease renewed = own;
        while (waiter.await(() -> renewed.hasEnded() || (renewed.isAlive() && seen.takeNews()), TimeLimit.FOREVER)
                && !renewed.hasEnded()) {
            KeyValue found = seen.entry;
            boolean isPredecessor = mayTakeOver && found != null && found.lease() != 0 && hasOwnValue(found);
            if (found == null || (isPredecessor && found.lease() != own.id())) {
                if (write(waiter, own, found == null ? Precondition.ABSENT : Precondition.at(found.modRevision()))) {
                    return;
                }
            } else if (isOwn(found, own)) {
                mayTakeOver = false;
                errors.clear();
            } else {
                mayTakeOver = false;
                String message = this + ": another writer has set the key at revision " + found.modRevision();
                errors.retrying(new PreconditionFailedException(message, found.modRevision()));
            }
        }
    }

    /** Returns false if the key has changed meanwhile, which the watch is about to report. */
    private boolean write(Waiter waiter, RenewingLease own, Precondition condition) {
        CallOptions options = calls.defaults().withLease(own).withIdempotencyKey();
        try {
            waiter.call(KeyCalls.put("register", key, value, condition, options));
            mayTakeOver = false;
            return true;
        } catch (PreconditionFailedException changed) {
            return false;
        } catch (NotAppliedException rejected) {
            if (!rejected.code().equals("lease_not_found")) {
                throw rejected;
            }
            own.markGone();
            own.lose(String.valueOf(rejected.getMessage()));
            return true;
        }
    }

    private boolean hasOwnValue(KeyValue entry) {
        return entry.value().equals(ByteBuffer.wrap(value));
    }

    private boolean isOwn(@Nullable KeyValue entry, Lease own) {
        return entry != null && entry.lease() == own.id() && hasOwnValue(entry);
    }

    private void closeLease() {
        RenewingLease own = lease;
        if (own != null) {
            own.close();
        }
    }

    private void checkAgain() {
        KeyWatch open = watch;
        if (open != null && open.denial == null) {
            open.hasNews.set(true);
        } else {
            closeWatch();
        }
    }

    private void closeWatch() {
        KeyWatch open = watch;
        watch = null;
        if (open != null) {
            open.stream.close();
        }
    }

    public boolean isConfirmed() {
        RenewingLease own = lease;
        KeyWatch seen = watch;
        return !isClosed && own != null && seen != null && own.isAlive() && isOwn(seen.entry, own);
    }

    public Optional<BalsaException> lastError() {
        return isConfirmed() ? Optional.empty() : errors.last();
    }

    public void close() {
        isClosed = true;
        thread.interrupt();
    }

    @Override
    public String toString() {
        return "registration " + OneLine.of(key.toString());
    }

    /** Follows the key, and wakes the registration's thread when there is something to check. */
    private final class KeyWatch implements WatchListener {
        private final Waiter waiter;
        private final AtomicBoolean hasNews = new AtomicBoolean();
        private final Watch stream;
        private volatile @Nullable KeyValue entry;
        private volatile boolean isListing = true;
        private volatile @Nullable NotAppliedException denial;

        KeyWatch(Waiter waiter) {
            this.waiter = waiter;
            this.stream = parts.watches().open(WatchRequest.key(key).initial(), this, () -> {});
        }

        /** Returns whether the key may have changed since the last call. Throws if the servers deny the watch. */
        boolean takeNews() {
            NotAppliedException denied = denial;
            if (denied != null) {
                throw denied;
            }
            return !isListing && hasNews.getAndSet(false);
        }

        @Override
        public void changed(Changes changes) {
            changes.changes().forEach(change -> entry = change.now().orElse(null));
            hasNews.set(true);
            waiter.wake();
        }

        @Override
        public void reset(long revision) {
            isListing = true;
            entry = null;
        }

        @Override
        public void progress(long revision) {
            if (isListing) {
                isListing = false;
                hasNews.set(true);
                waiter.wake();
            }
        }

        @Override
        public void refused(NotAppliedException reason) {
            denial = reason;
            waiter.wake();
        }
    }
}
