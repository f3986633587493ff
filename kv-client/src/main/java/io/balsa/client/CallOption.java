package io.balsa.client;

import io.balsa.client.internal.protocol.Fence;
import io.balsa.client.internal.protocol.Lifetime;
import java.time.Duration;
import java.util.Objects;

/** One deviation from the client's defaults, for one call. Where two options contradict each other the later one counts. */
public final class CallOption {
    enum Kind {
        DEADLINE,
        CONSISTENCY,
        IDEMPOTENCY_KEY,
        EXACTLY_ONCE,
        TTL,
        LEASE,
        FENCE
    }

    private static final CallOption EXACTLY_ONCE = new CallOption(Kind.EXACTLY_ONCE, "");

    final Kind kind;
    final Object value;

    private CallOption(Kind kind, Object value) {
        this.kind = kind;
        this.value = value;
    }

    /** The call ends within this time, whatever happens. */
    public static CallOption deadline(Duration deadline) {
        return new CallOption(Kind.DEADLINE, CallOptions.checked("deadline", deadline));
    }

    /** How fresh a read must be; writes pay no attention. */
    public static CallOption consistency(Consistency consistency) {
        return new CallOption(Kind.CONSISTENCY, Objects.requireNonNull(consistency, "consistency is null"));
    }

    /**
     * The write is applied once at most, under a random 128-bit {@code Idempotency-Key}, and the client repeats it
     * after an unknown outcome. Reads pay no attention.
     */
    public static CallOption exactlyOnce() {
        return EXACTLY_ONCE;
    }

    /**
     * As {@link #exactlyOnce}, under a key of your own, so that the write can be repeated by another call or process too: as long as the
     * servers remember the key ({@code /v1/limits}). Later it is a new write.
     */
    public static CallOption idempotencyKey(String key) {
        if (Objects.requireNonNull(key, "key is null").isEmpty() || !key.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new IllegalArgumentException("an idempotency key is visible ASCII, at least one character");
        }
        return new CallOption(Kind.IDEMPOTENCY_KEY, key);
    }

    /**
     * The key that is written ends after this time, from 1 s to 365 days, unless it is written again. It has a lease of its own, whose
     * number is the key's {@code modRevision}. Of put, create, update, compareAndSet and append; reads and deletes pay no attention.
     */
    public static CallOption ttl(Duration ttl) {
        return new CallOption(Kind.TTL, Lifetime.ttl(ttl));
    }

    /**
     * The key that is written ends with this lease, unless it is written again without; for the same calls as {@link #ttl}. If the lease is
     * lost or closed, nothing is written: {@link NotAppliedException} with {@code lease_lost}, or {@code lease_not_found} if only the
     * servers know that yet.
     */
    public static CallOption lease(Lease lease) {
        return new CallOption(Kind.LEASE, Lifetime.of(lease));
    }

    /** The same with a lease that somebody else keeps alive: {@link Lease#id}. */
    public static CallOption lease(long lease) {
        return new CallOption(Kind.LEASE, Lifetime.of(lease));
    }

    /**
     * The write takes place only while this lock is held: {@link FenceLostException} if it is lost, and nothing changes. The servers
     * compare the fence as they apply the write, so it holds for a process that was paused, too. Of all writes of keys, and of {@link
     * BalsaClient#commit}; reads pay no attention.
     */
    public static CallOption fence(Held held) {
        return new CallOption(Kind.FENCE, Fence.of(held));
    }

    /** The same with a lock that somebody else keeps alive: {@link Held#fence}. */
    public static CallOption fence(String lock, long fence) {
        return new CallOption(Kind.FENCE, Fence.of(Objects.requireNonNull(lock, "lock is null"), fence));
    }

    @Override
    public String toString() {
        return kind + (kind == Kind.EXACTLY_ONCE ? "" : "=" + value);
    }
}
