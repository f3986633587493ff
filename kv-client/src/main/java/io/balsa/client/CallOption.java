package io.balsa.client;

import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.protocol.Fence;
import io.balsa.client.internal.protocol.IdempotencyKey;
import io.balsa.client.internal.protocol.Lifetime;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Overrides a client default for a single call. A call accepts one fencing token, one TTL or lease, and one idempotency
 * key, and throws an {@link IllegalArgumentException} for a different second one. Of two deadlines or consistency levels,
 * the later one applies.
 */
public final class CallOption {
    private enum Kind {
        DEADLINE,
        CONSISTENCY,
        IDEMPOTENCY_KEY,
        EXACTLY_ONCE,
        TTL,
        LEASE,
        KEEP_LEASE,
        FENCE
    }

    private static final CallOption EXACTLY_ONCE = new CallOption(Kind.EXACTLY_ONCE, "");
    private static final CallOption KEEP_LEASE = new CallOption(Kind.KEEP_LEASE, Lifetime.KEPT);

    private final Kind kind;
    private final Object value;

    private CallOption(Kind kind, Object value) {
        this.kind = kind;
        this.value = value;
    }

    /**
     * Sets the timeout of the call, including all retries.
     *
     * @param deadline the maximum duration of the call
     * @return the option
     * @throws IllegalArgumentException if the duration is not positive or exceeds 1 hour
     */
    public static CallOption deadline(Duration deadline) {
        return new CallOption(Kind.DEADLINE, CallOptions.checked("deadline", deadline));
    }

    /**
     * Sets the consistency level of a read. Writes ignore this option.
     *
     * @param consistency the consistency level
     * @return the option
     */
    public static CallOption consistency(Consistency consistency) {
        return new CallOption(Kind.CONSISTENCY, Objects.requireNonNull(consistency, "consistency is null"));
    }

    /**
     * Makes a write exactly-once even without {@linkplain ClientBuilder#writeSessions write sessions}, by sending a random
     * 128-bit idempotency key in that case. Reads ignore this option.
     *
     * @return the option
     */
    public static CallOption exactlyOnce() {
        return EXACTLY_ONCE;
    }

    /**
     * Sends a write with the given idempotency key, so that another call or process can also retry it safely. The
     * servers retain keys for a limited period (see {@code /v1/limits}). After that, a call with the same key is a new
     * write.
     *
     * @param key the idempotency key
     * @return the option
     * @throws IllegalArgumentException if the key is empty or contains anything but visible ASCII characters
     */
    public static CallOption idempotencyKey(String key) {
        if (Objects.requireNonNull(key, "key is null").isEmpty() || !key.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new IllegalArgumentException(
                    "an idempotency key must consist of one or more visible ASCII characters");
        }
        return new CallOption(Kind.IDEMPOTENCY_KEY, key);
    }

    /**
     * Makes the written key expire after a time to live (TTL), unless it is overwritten. The key gets a dedicated
     * lease, whose ID is the key's {@code modRevision}. This option applies to {@code put}, {@code create},
     * {@code update}, {@code compareAndSet} and {@code append}. Reads and deletes ignore it.
     *
     * @param ttl the time to live, from 1 second to 365 days
     * @return the option
     * @throws IllegalArgumentException if the TTL is out of range
     */
    public static CallOption ttl(Duration ttl) {
        return new CallOption(Kind.TTL, Lifetime.ttl(ttl));
    }

    /**
     * Attaches the written key to a lease, so that the key is deleted when the lease expires or is revoked. A later
     * write without the lease or {@link #keepLease} detaches the key. This option applies to the same calls as {@link #ttl}.
     *
     * <p>If the lease is lost or closed, the write fails with a {@link NotAppliedException}. The code is
     * {@code lease_lost} if the client detects this, and {@code lease_not_found} if the server does.
     *
     * @param lease the lease
     * @return the option
     */
    public static CallOption lease(Lease lease) {
        return new CallOption(Kind.LEASE, Lifetime.of(lease));
    }

    /**
     * Attaches the written key to a lease that is renewed elsewhere.
     *
     * @param lease the lease ID
     * @return the option
     * @throws IllegalArgumentException if the ID is less than 1
     */
    public static CallOption lease(long lease) {
        return new CallOption(Kind.LEASE, Lifetime.of(lease));
    }

    /**
     * Changes the value of an existing key and keeps its lease or TTL, without renewing it. A key without either stays
     * permanent. If the key does not exist, the write fails with a {@link PreconditionFailedException}.
     *
     * <p>This option applies to {@code put}, {@code update} and {@code compareAndSet}, and needs the permissions to read
     * and write the key. Reads and deletes ignore it. Other writes to keys reject it, as does a call with {@link #ttl}
     * or {@link #lease(Lease) lease}.
     *
     * @return the option
     * @see Txn#putKeepingLease(String, String)
     */
    public static CallOption keepLease() {
        return KEEP_LEASE;
    }

    /**
     * Guards a write with a lock's fencing token. If the lock is no longer held, the write fails with a
     * {@link FenceLostException}. The servers check the token when they apply the write, so the check is safe even if
     * this process was paused. This option applies to all key writes and to transactions. Reads ignore it, and
     * other writes reject it.
     *
     * @param held the lock that must still be held
     * @return the option
     */
    public static CallOption fence(Held held) {
        return new CallOption(Kind.FENCE, Fence.of(held));
    }

    /**
     * Guards a write with the fencing token of a lock that was acquired elsewhere.
     *
     * @param lock the lock name
     * @param fence the holder's fencing token
     * @return the option
     * @throws IllegalArgumentException if the name is empty or the token is less than 1
     */
    public static CallOption fence(String lock, long fence) {
        return new CallOption(Kind.FENCE, Fence.of(Objects.requireNonNull(lock, "lock is null"), fence));
    }

    @Override
    public String toString() {
        return kind + (kind == Kind.EXACTLY_ONCE ? "" : "=" + value);
    }

    boolean isIdempotencyKey() {
        return kind == Kind.IDEMPOTENCY_KEY;
    }

    /** Applies a caller's options. Throws IllegalArgumentException if one would cancel another's guarantee. */
    static CallOptions resolve(CallOptions defaults, CallOption... options) {
        return Objects.requireNonNull(options, "options is null").length == 0 ? defaults : override(defaults, options);
    }

    private static CallOptions override(CallOptions defaults, CallOption... options) {
        Duration deadline = defaults.deadline();
        Consistency consistency = defaults.consistency();
        IdempotencyKey key = defaults.idempotencyKey();
        Lifetime lifetime = defaults.lifetime();
        Fence fence = defaults.fence();
        String ownKey = null;
        for (CallOption option : options) {
            switch (Objects.requireNonNull(option, "options contains null").kind) {
                case DEADLINE -> deadline = (Duration) option.value;
                case CONSISTENCY -> consistency = (Consistency) option.value;
                case IDEMPOTENCY_KEY -> ownKey = only("idempotency key", ownKey, (String) option.value);
                case EXACTLY_ONCE -> key = defaults.newRandomKey();
                case TTL, LEASE, KEEP_LEASE -> lifetime = only("TTL or lease", lifetime, (Lifetime) option.value);
                case FENCE -> fence = only("fencing token", fence, (Fence) option.value);
            }
        }
        return new CallOptions(
                deadline,
                consistency,
                ownKey == null ? key : new IdempotencyKey(ownKey, defaults.newestRevision()),
                lifetime,
                fence,
                defaults.newestRevision(),
                defaults.allowsSession() && ownKey == null);
    }

    private static <T> T only(String what, @Nullable T earlier, T later) {
        if (earlier != null && !earlier.equals(later)) {
            throw new IllegalArgumentException("a call accepts only one " + what + "; remove one of the options"
                    + (later instanceof Fence ? ", or use a transaction with Txn.held for each lock" : ""));
        }
        return later;
    }
}
