package io.balsa.client;

import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.support.Utf8;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A lock that all clients of a cluster share: first come, first served. Immutable, thread-safe, and asks nothing until it is acquired.
 *
 * <pre>{@code
 * try (Held held = client.lock("report").acquire(Duration.ofMinutes(1))) {
 *     client.put("report", text, CallOption.fence(held));     // FenceLostException, if it is another's by now
 * }
 * }</pre>
 *
 * <p>Each acquisition is a lease of its own. So no thread owns a lock, two acquisitions in one program exclude each other, and to close an old
 * one frees no newer one. What {@link Held} says of pauses and partitions holds for all of them.
 */
public final class DistributedLock {
    private static final Duration TTL = Duration.ofSeconds(15);

    private final Calls calls;
    private final String name;
    private final Duration ttl;
    private final String value;

    DistributedLock(Calls calls, String name) {
        this(calls, name, TTL, "");
    }

    private DistributedLock(Calls calls, String name, Duration ttl, String value) {
        this.calls = calls;
        this.name = name;
        this.ttl = ttl;
        this.value = value;
    }

    /** This lock, held for so long after the last renewal; 15 s at first. See {@link BalsaClient#lease}. */
    public DistributedLock ttl(Duration newTtl) {
        String unused = Lifetime.text(newTtl);
        return new DistributedLock(calls, name, newTtl, value);
    }

    /** This lock, with what its holder tells others of itself, like an address; at most 1,024 bytes. */
    public DistributedLock value(String newValue) {
        byte[] unused = Utf8.encode(Objects.requireNonNull(newValue, "value is null"), "value");
        return new DistributedLock(calls, name, ttl, newValue);
    }

    public String name() {
        return name;
    }

    Duration ttl() {
        return ttl;
    }

    String value() {
        return value;
    }

    /**
     * Waits until the lock is held, whatever servers fail meanwhile. {@link NotAppliedException} with {@code lock_held} when another one
     * holds it all the time. Who is interrupted leaves the queue.
     */
    public Held acquire(Duration wait) {
        return calls.await("lock " + OneLine.of(name), () -> acquireAsync(wait));
    }

    /** The same; to cancel it is to leave the queue. */
    public CompletableFuture<Held> acquireAsync(Duration wait) {
        if (Objects.requireNonNull(wait, "wait is null").isNegative()) {
            throw new IllegalArgumentException("nobody waits " + wait);
        }
        return new LockAcquisition(this, calls.leases(), wait, LeaseLoss.Kind.LOCK, () -> {}).start();
    }

    /** For an election. Runs {@code queued} whenever the servers have accepted the candidate. */
    CompletableFuture<Held> lead(Runnable queued) {
        return new LockAcquisition(this, calls.leases(), TimeLimit.FOREVER, LeaseLoss.Kind.LEADERSHIP, queued).start();
    }

    /** The lock, if nobody holds it. */
    public Optional<Held> tryAcquire() {
        return calls.leases().tryAcquire(this);
    }

    /** Who holds it; empty when nobody does. */
    public Optional<Holder> holder(CallOption... options) {
        try {
            return Optional.of(calls.await(LockCalls.holder(name, calls.options(options))));
        } catch (NotAppliedException refused) {
            return emptyIfNotHeld(refused);
        }
    }

    public CompletableFuture<Optional<Holder>> holderAsync(CallOption... options) {
        return Futures.map(
                calls.start(LockCalls.holder(name, calls.options(options))),
                Optional::of,
                DistributedLock::emptyIfNotHeld);
    }

    private static Optional<Holder> emptyIfNotHeld(RuntimeException failure) {
        if (failure instanceof NotAppliedException refused && refused.code().equals("not_held")) {
            return Optional.empty();
        }
        throw failure;
    }

    /**
     * Tells {@code listener} who holds the lock: at first, and whenever that may have changed, until the watch is closed. Each call is newer
     * than the one before; who held it only for a moment may be left out. It runs on a thread that may block.
     */
    public Watch onChange(Consumer<Optional<Holder>> listener) {
        return HolderWatch.open(this, calls.watches(), listener);
    }

    /**
     * Makes this program a candidate: {@code work} runs while it holds the lock, and so leads. See {@link LeaderElection}.
     */
    public LeaderElection elect(Leadership work) {
        return new LeaderElection(this, calls.leases().lifecycle(), Objects.requireNonNull(work, "work is null"));
    }

    /** For people, not for programs. */
    @Override
    public String toString() {
        return "lock " + name;
    }
}
