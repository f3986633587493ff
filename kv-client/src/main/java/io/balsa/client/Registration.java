package io.balsa.client;

import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.TimeLimit;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A key that the client keeps present for as long as this process runs, such as the address of a service instance.
 * Instances are thread-safe, and no method waits for a server.
 *
 * <pre>{@code
 * try (Registration registration = client.register("services/orders/10.0.0.7:8080", "10.0.0.7:8080")) {
 *     serve();
 * }
 * }</pre>
 *
 * <p>The key has a lease, so it disappears one TTL after the process has died. It stays through an outage of the
 * servers, after which the client renews the same lease. If the key or its lease is gone, the client writes it again.
 *
 * <p>A key that another writer has set is left alone until it is deleted. The only exception is a leased key with the
 * same value that exists at the start. That is taken over, so that a restarted process leaves no gap.
 *
 * <p>A registration excludes nobody, and two processes can both consider theirs confirmed for a short time. Use a
 * {@link LeaderElection} if only one may act.
 */
public final class Registration implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(Registration.class.getName());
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
    /** Confined to the thread. */
    private boolean mayTakeOver = true;

    Registration(ClientParts parts, Key key, byte[] value, Duration ttl) {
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

    /** {@return whether the servers have the key with this value, and have recently renewed its lease} */
    public boolean isConfirmed() {
        RenewingLease own = lease;
        KeyWatch seen = watch;
        return !isClosed && own != null && seen != null && own.isAlive() && isOwn(seen.entry, own);
    }

    /**
     * Returns why the registration is not confirmed: an outage, a rejection such as a {@link ForbiddenException}, or a
     * {@link PreconditionFailedException} if another writer has set the key. The client logs it too, and keeps trying.
     *
     * @return the latest error, or empty if the registration is confirmed or nothing has failed yet
     */
    public Optional<BalsaException> lastError() {
        return isConfirmed() ? Optional.empty() : errors.last();
    }

    /**
     * Removes the key in the background, unless another writer has replaced it. {@link BalsaClient#close} does the same,
     * and waits briefly for the removal. If the servers are unreachable, the client retries until it is closed.
     */
    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }

    /** {@return a human-readable description, whose format may change} */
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
            this.stream = parts.watches().open(Watched.key(key).initial(), this, () -> {});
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
