package io.balsa.client;

import io.balsa.client.internal.protocol.Fence;
import io.balsa.client.internal.protocol.Lifetime;
import java.time.Duration;
import java.util.Objects;

/**
 * Overrides a client default for a single call. A call accepts one fencing token, one TTL or lease, and one idempotency
 * key, and throws an {@link IllegalArgumentException} for a different second one. Of two deadlines or consistency levels,
 * the later one applies.
 */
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
     * write without the lease detaches the key. This option applies to the same calls as {@link #ttl}.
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
}
