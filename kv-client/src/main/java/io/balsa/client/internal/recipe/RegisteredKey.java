package io.balsa.client.internal.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.PutResult;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.call.Lifecycle;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.request.KeyCalls;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.LoggerNames;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.StepChain;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.watch.Subscription;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a key present: it follows the key on a shared watch, and writes it with a resumable lease whenever it is missing. It
 * implements {@code Registration}. One {@link #step} runs at a time, and sends a request or waits for {@link #wake}.
 * Thread-safe.
 */
public final class RegisteredKey {
    private static final Logger LOG = Logger.getLogger(LoggerNames.REGISTRATION);
    /** Follows each write and each rejection, so that a program that keeps deleting the key causes no flood. */
    private static final Duration PAUSE = Duration.ofSeconds(1);
    /** While the watch fails, a conditional write tests the key this often. It needs no further permission. */
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);
    /** The longest wait for the pacer's turn, in case an internal error has dropped it. */
    private static final Duration RETRY_MAX = Duration.ofSeconds(30);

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

    /** A write, which is repeated with its idempotency key through an outage. */
    private record Write(Call<PutResult> call, ByteBuffer value, State before) {}

    private final Calls calls;
    private final Leases leases;
    private final Key key;
    private final Duration ttl;
    private final BackgroundLog log = new BackgroundLog();
    private final RetryErrors errors;
    private final RetryPacer.Job job;
    private final StepChain steps;
    private final Subscription watch;
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

    private volatile boolean isClosed;
    /** The value to publish. Each update has its own buffer. */
    private volatile ByteBuffer value;

    private volatile @Nullable RenewingLease lease;
    private volatile CompletableFuture<Boolean> news = new CompletableFuture<>();
    /** What the responses to the writes with this lease have shown. */
    private volatile State responded = State.ASSUMED_ABSENT;
    /** Whether the last write has failed, so that only a working watch can confirm the key. */
    private volatile boolean isUntested;
    /** Delays every request after a failure; otherwise null. */
    private volatile @Nullable TimeLimit backoff;

    // Confined to the steps.
    private @Nullable CompletableFuture<RenewingLease> grant;
    private @Nullable Write write;
    /** The last value that this registration has written with its lease, or null. */
    private @Nullable ByteBuffer written;

    private boolean mayTakeOver = true;
    private TimeLimit pause;
    private TimeLimit nextProbe;

    public RegisteredKey(ClientParts parts, Key key, byte[] value, Duration ttl) {
        var _ = Lifetime.text(ttl);
        this.leases = parts.leases();
        if (leases.lifecycle().isClosed()) {
            throw Lifecycle.closed("register " + OneLine.of(key.toString()));
        }
        this.calls = parts.calls();
        this.key = key;
        this.value = ByteBuffer.wrap(value);
        this.ttl = ttl;
        this.errors = new RetryErrors(leases::nowNanos, parts.outageWarnings(), this::warn);
        this.job = leases.newJob();
        this.pause = leases.limit(Duration.ZERO);
        this.nextProbe = pause;
        this.steps = new StepChain(leases.supervisor(), this::step);
        this.watch = parts.sharedWatches().ofKey(key, this::wake);
        leases.lifecycle().track(stopped, this::stop);
        steps.start(this::step);
    }

    private void warn(String text) {
        leases.runCallback(() -> log.write(LOG, Level.WARNING, this + " is not confirmed; retrying: " + text, null));
    }

    private void wake() {
        news.complete(true);
    }

    /** Starts the next request, or waits. It also continues after an internal error, wherever that has occurred. */
    private void step() {
        CompletableFuture<Boolean> next = new CompletableFuture<>();
        news = next;
        if (isClosed) {
            finish();
            return;
        }
        TimeLimit failed = backoff;
        Duration wait = failed != null && !failed.isExpired() ? failed.left() : act();
        if (wait != null) {
            Runnable disarm = wait.equals(TimeLimit.FOREVER) ? () -> {} : leases.schedule(wait, this::wake);
            var _ = next.whenComplete(steps.after(next, wait, (woken, never) -> {
                disarm.run();
                step();
            }));
        }
    }

    /** Returns how long to wait for news, or null if it has started a request. */
    private @Nullable Duration act() {
        RenewingLease own = lease;
        if (own == null || own.hasEnded()) {
            if (own != null) {
                forget(own);
            }
            return pause.isExpired() ? grant() : pause.left();
        }
        if (!own.isAlive()) {
            return TimeLimit.FOREVER;
        }
        if (write != null) {
            return send(own, write);
        }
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
                String message = this + ": another writer has set the key at revision " + state.modRevision;
                errors.retrying(new PreconditionFailedException(message, state.modRevision));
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
        write = null;
        written = null;
        lease = null;
    }

    private @Nullable Duration grant() {
        if (grant != null) {
            Futures.discard(grant); // An internal error has dropped its result, or its lease has ended.
        }
        // Each call has a new idempotency key. It must not get an earlier lease, whose age it would not know.
        Call<LeaseCalls.Granted> call = LeaseCalls.grant(ttl, calls.defaults());
        CompletableFuture<RenewingLease> response = leases.grantInBackground(call.pacedInBackoff(job));
        grant = response;
        return await(response, call, this::granted);
    }

    private void granted(RenewingLease own) {
        own.makeResumable(failure -> {
            if (failure instanceof BalsaException error) {
                errors.retrying(error);
            }
            wake();
        });
        var _ = own.lost().thenRun(this::wake);
        lease = own;
    }

    private @Nullable Duration write(RenewingLease own, ByteBuffer wanted, State before, Precondition condition) {
        CallOptions options = calls.defaults().withLease(own).withIdempotencyKey();
        byte[] bytes = new byte[wanted.remaining()];
        wanted.get(0, bytes);
        Call<PutResult> call = KeyCalls.put("register", key, bytes, condition, options);
        Write next = new Write(call.usingSession(false).onlyIn(own.grantor()), wanted, before);
        write = next;
        return send(own, next);
    }

    private @Nullable Duration send(RenewingLease own, Write sent) {
        return await(calls.startInternal(sent.call.pacedInBackoff(job)), sent.call, result -> {
            written = sent.value;
            mayTakeOver = false;
            pause = leases.limit(PAUSE);
            tested(new State(result.modRevision(), result.modRevision(), own.id(), sent.value));
        });
    }

    private void tested(State found) {
        responded = found;
        nextProbe = leases.limit(PROBE_INTERVAL);
        isUntested = false;
        write = null;
    }

    private <T> @Nullable Duration await(CompletableFuture<T> response, Call<?> call, Consumer<T> succeeded) {
        var _ = response.whenComplete(steps.after(response, call.options().deadline(), (result, failure) -> {
            if (failure == null) {
                job.reset();
                succeeded.accept(result);
            } else if (!isClosed) {
                failed(failure);
            }
            step();
        }));
        return null;
    }

    private void failed(Throwable failure) {
        Write sent = write;
        RenewingLease own = lease;
        if (sent != null && failure instanceof PreconditionFailedException changed) {
            long found = changed.modRevision();
            State before = sent.before;
            job.reset();
            State other = new State(found == 0 ? before.revision + 1 : found, found, 0, null);
            tested(found != 0 && found == before.modRevision ? before : other);
            return;
        }
        isUntested = true;
        if (own != null && FailureCodes.code(failure).equals("lease_not_found")) {
            own.lose(String.valueOf(failure.getMessage()));
            pause = leases.limit(PAUSE);
            return;
        }
        if (failure instanceof BalsaException error) {
            errors.retrying(error);
        }
        if (FailureCodes.isTransient(failure)) {
            backoff = leases.limit(RETRY_MAX);
            job.retry(RETRY_MAX, () -> {
                backoff = null;
                wake();
            });
        } else {
            write = null; // Any next write is conditional on what the watch shows.
            backoff = leases.limit(PAUSE);
        }
    }

    public boolean isConfirmed() {
        RenewingLease own = lease;
        return !isClosed && own != null && own.isAlive() && isConfirmed(state(), own);
    }

    private boolean isConfirmed(State state, RenewingLease own) {
        return state.lease == own.id() && value.equals(state.value) && !(isUntested && watch.isFailing());
    }

    public Optional<BalsaException> lastError() {
        return isConfirmed() ? Optional.empty() : errors.last();
    }

    /** Replaces the value in the background. */
    public void update(byte[] newValue) {
        if (isClosed) {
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
        isClosed = true;
        RenewingLease own = lease;
        if (own != null) {
            own.close();
        }
        wake();
    }

    private void finish() {
        if (grant != null) {
            Futures.discard(grant);
        }
        job.reset();
        watch.close();
        stopped.complete(true);
        steps.end();
    }

    @Override
    public String toString() {
        return "registration " + OneLine.of(key.toString());
    }
}
