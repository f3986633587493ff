package io.balsa.client.internal.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.PutResult;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.Lifecycle;
import io.balsa.client.internal.lease.LeaseRequest;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.request.KeyCalls;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.LoggerNames;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.watch.Subscription;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a key present: it follows the key on a shared watch, and writes it with a resumable lease whenever it is missing. It
 * implements {@code Registration}. Its own thread repeats {@link #maintain}. Thread-safe.
 */
public final class RegisteredKey {
    private static final Logger LOG = Logger.getLogger(LoggerNames.REGISTRATION);
    /** Follows each write and each rejection, so that a program that keeps deleting the key causes no flood. */
    private static final Duration PAUSE = Duration.ofSeconds(1);
    /** While the watch fails, a conditional write tests the key this often. It needs no further permission. */
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);

    /**
     * What is known of the key.
     *
     * @param revision a revision at which this was true
     * @param modRevision 0 if the key is absent
     * @param value null if the key is absent, or if only its {@code modRevision} is known
     */
    private record State(
            long revision,
            long modRevision,
            long lease,
            @Nullable ByteBuffer value) {
        static final State ASSUMED_ABSENT = new State(-1, 0, 0, null);
    }

    private final Calls calls;
    private final Leases leases;
    private final Key key;
    private final Duration ttl;
    private final LongFunction<BalsaException> conflict;
    private final BackgroundLog log = new BackgroundLog();
    private final RetryErrors errors;
    private final Waiter waiter;
    private final Subscription watch;

    /** The value to publish. Each update has its own buffer. */
    private volatile ByteBuffer value;

    private volatile @Nullable RenewingLease lease;
    /** Whether anything may have changed since the loop last looked. */
    private volatile boolean hasNews;
    /** What the responses to the writes with this lease have shown. */
    private volatile State responded = State.ASSUMED_ABSENT;
    /** Whether the last write has failed, so that only a working watch can confirm the key. */
    private volatile boolean isUntested;

    // Confined to the loop.
    /** The last value that this registration has written with its lease, or null. */
    private @Nullable ByteBuffer written;

    private boolean mayTakeOver = true;
    private TimeLimit pause;
    private TimeLimit nextProbe;

    public RegisteredKey(ClientParts parts, Key key, byte[] value, Duration ttl) {
        this(parts, key, value, ttl, revision -> {
            String message = describe(key) + ": another writer has set the key at revision " + revision;
            return new PreconditionFailedException(message, revision);
        });
    }

    /** {@code conflict} creates the error for a key that another writer has set at a revision. */
    public RegisteredKey(
            ClientParts parts, Key key, byte[] value, Duration ttl, LongFunction<BalsaException> conflict) {
        var _ = Lifetime.text(ttl);
        this.leases = parts.leases();
        if (leases.lifecycle().isClosed()) {
            throw Lifecycle.closed("register " + OneLine.of(key.toString()));
        }
        this.calls = parts.calls();
        this.key = key;
        this.value = ByteBuffer.wrap(value);
        this.ttl = ttl;
        this.conflict = conflict;
        this.errors = new RetryErrors(leases::nowNanos, parts.outageWarnings(), this::warn);
        this.pause = leases.limit(Duration.ZERO);
        this.nextProbe = pause;
        this.waiter = new Waiter(leases, Waiter.Kind.BACKGROUND, toString(), TimeLimit.FOREVER);
        this.watch = parts.sharedWatches().ofKey(key, this::wake);
        leases.lifecycle().track(waiter.done(), this::stop);
        waiter.startRepeating(leases.namedThreads("registration", key.toString()), this::maintain, () -> {
            stop(); // A lease may have arrived meanwhile.
            watch.close();
        });
    }

    private void warn(String text) {
        leases.runCallback(() -> log.write(LOG, Level.WARNING, this + " is not confirmed; retrying: " + text, null));
    }

    private void wake() {
        hasNews = true;
        waiter.wake();
    }

    /** Sends the request that is due, or waits for news. */
    private void maintain() {
        hasNews = false;
        RenewingLease own = lease;
        try {
            if (own == null) {
                waiter.sleep(pause.left());
                grant();
            } else if (own.hasEnded()) {
                forget(own);
            } else {
                watch.start();
                Duration idle = own.isAlive() ? writeIfDue(own) : TimeLimit.FOREVER;
                waiter.await(() -> hasNews, idle);
            }
        } catch (BalsaException rejection) {
            waiter.check();
            isUntested = true;
            if (own != null && rejection.code().equals("lease_not_found")) {
                own.lose(String.valueOf(rejection.getMessage()));
            } else {
                errors.retrying(rejection);
            }
            waiter.sleep(PAUSE);
        }
    }

    /** Returns how long to wait for news. */
    private Duration writeIfDue(RenewingLease own) {
        State state = state();
        ByteBuffer wanted = value;
        boolean isPredecessor =
                mayTakeOver && state.lease != 0 && state.lease != own.id() && wanted.equals(state.value);
        if (state.lease == own.id() && !wanted.equals(written)) {
            return write(own, wanted, state, Precondition.at(state.modRevision));
        }
        if (state.modRevision == 0 || isPredecessor) {
            Precondition condition = isPredecessor ? Precondition.at(state.modRevision) : Precondition.ABSENT;
            return pause.isExpired() ? write(own, wanted, state, condition) : pause.left();
        }
        report(state, own);
        if (!watch.isFailing()) {
            return TimeLimit.FOREVER;
        }
        return nextProbe.isExpired() ? write(own, wanted, state, Precondition.ABSENT) : nextProbe.left();
    }

    private void report(State state, RenewingLease own) {
        if (isConfirmed(state, own)) {
            errors.clear();
        } else if (state.lease != own.id() || !Objects.equals(state.value, written)) {
            if (state.value != null || watch.isFailing()) { // Otherwise the watch is about to show the entry.
                mayTakeOver &= state.value == null;
                errors.retrying(conflict.apply(state.modRevision));
            }
        }
    }

    /** Returns the later of what the watch and the responses have shown. */
    private State state() {
        State own = responded;
        Subscription.Sighting seen = watch.last();
        if (seen == null || seen.revision() < own.revision) {
            return own;
        }
        KeyValue entry = seen.entry();
        return entry == null
                ? new State(seen.revision(), 0, 0, null)
                : new State(seen.revision(), entry.modRevision(), entry.lease(), entry.value());
    }

    /** Drops a lease that has ended. The watch may still show the key that has ended with it. */
    private void forget(RenewingLease ended) {
        State state = state();
        boolean isReplaced = ended.grantor().isReplaced();
        ended.close();
        responded = !isReplaced && state.lease == ended.id()
                ? new State(state.revision + 1, 0, 0, null)
                : State.ASSUMED_ABSENT;
        mayTakeOver |= isReplaced;
        written = null;
        lease = null;
    }

    /** Repeats one request through an outage, so that it leaves no other lease. A renewal revives a lease that comes late. */
    private void grant() {
        try (var request = new LeaseRequest<>(leases, LeaseCalls.grant(ttl, calls.defaults()), it -> it, null, ttl)) {
            waiter.retry(() -> waiter.join(request.send(waiter::start)), this::retrying);
            RenewingLease own = leases.asLease(request.claim()).makeResumable(failure -> {
                if (failure instanceof BalsaException error) {
                    errors.retrying(error);
                }
                wake();
            });
            var _ = own.lost().thenRun(this::wake);
            lease = leases.startRenewing(own);
        }
    }

    /** Repeats a write with its idempotency key through an outage. Returns zero, because the next step is due. */
    private Duration write(RenewingLease own, ByteBuffer wanted, State before, Precondition condition) {
        CallOptions options = calls.defaults().withLease(own).withIdempotencyKey();
        byte[] bytes = new byte[wanted.remaining()];
        wanted.get(0, bytes);
        Call<PutResult> call = KeyCalls.put("register", key, bytes, condition, options)
                .usingSession(false)
                .onlyIn(own.grantor());
        try {
            long revision = waiter.retry(() -> send(own, call), this::retrying).modRevision();
            written = wanted;
            mayTakeOver = false;
            pause = leases.limit(PAUSE);
            responded = new State(revision, revision, own.id(), wanted);
        } catch (PreconditionFailedException changed) {
            long found = changed.modRevision();
            State other = new State(found == 0 ? before.revision + 1 : found, found, 0, null);
            responded = found != 0 && found == before.modRevision ? before : other;
        }
        nextProbe = leases.limit(PROBE_INTERVAL);
        isUntested = false;
        return Duration.ZERO;
    }

    private PutResult send(RenewingLease own, Call<PutResult> call) {
        waiter.await(() -> own.isAlive() || own.hasEnded(), TimeLimit.FOREVER);
        if (own.hasEnded()) {
            throw new NotAppliedException("lease_not_found", this + ": " + own);
        }
        return waiter.get(waiter.start(call));
    }

    private boolean retrying(BalsaException failure) {
        isUntested = true;
        errors.retrying(failure);
        return true;
    }

    public boolean isConfirmed() {
        RenewingLease own = lease;
        return !waiter.isStopped() && own != null && own.isAlive() && isConfirmed(state(), own);
    }

    private boolean isConfirmed(State state, RenewingLease own) {
        return state.lease == own.id() && value.equals(state.value) && !(isUntested && watch.isFailing());
    }

    public Optional<BalsaException> lastError() {
        return isConfirmed() ? Optional.empty() : errors.last();
    }

    /** Replaces the value in the background. */
    public void update(byte[] newValue) {
        if (waiter.isStopped()) {
            throw new IllegalStateException(this + " is closed");
        }
        value = ByteBuffer.wrap(newValue);
        wake();
    }

    /** Stops, and waits briefly for the revocation of the lease, after which no write can create the key. */
    public void close() {
        stop();
        RenewingLease own = lease;
        if (own != null) {
            own.close(); // It may have arrived meanwhile.
            calls.awaitRelease(own.revoked());
        }
    }

    private void stop() {
        waiter.cancel();
        RenewingLease own = lease;
        if (own != null) {
            own.close();
        }
    }

    @Override
    public String toString() {
        return describe(key);
    }

    private static String describe(Key key) {
        return "registration " + OneLine.of(key.toString());
    }
}
