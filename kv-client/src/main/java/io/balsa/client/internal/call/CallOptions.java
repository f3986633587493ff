package io.balsa.client.internal.call;

import io.balsa.client.Consistency;
import io.balsa.client.Held;
import io.balsa.client.Lease;
import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.Fence;
import io.balsa.client.internal.protocol.IdempotencyKey;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.protocol.RequestTarget;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The effective options of one call: the client's defaults and the caller's overrides.
 *
 * @param idempotencyKey the idempotency key, or null for none
 * @param lifetime the TTL or lease of the written key, or null if it does not expire
 * @param fence the fencing token that guards the write, or null for none
 * @param newestRevision supplies the highest revision that the client has seen, for new idempotency keys
 * @param allowsSession whether a write may use a write session, which then replaces a random idempotency key
 */
public record CallOptions(
        Duration deadline,
        Consistency consistency,
        @Nullable IdempotencyKey idempotencyKey,
        @Nullable Lifetime lifetime,
        @Nullable Fence fence,
        LongSupplier newestRevision,
        boolean allowsSession) {
    private static final Duration DEADLINE_MAX = Duration.ofHours(1);
    private static final int RANDOM_KEY_BYTES = 16;

    /** Holds the generator, so that a client that only reads does not spend time on loading the security providers. */
    private static final class Keys {
        static final SecureRandom RANDOM = new SecureRandom();
    }

    /** Throws IllegalArgumentException if there is a fencing token, for a write that the servers cannot fence. */
    public void checkUnfenced(String verb) {
        if (fence != null) {
            throw new IllegalArgumentException(
                    verb + " does not accept a fencing token, which applies only to key writes and transactions");
        }
    }

    /** Throws IllegalArgumentException if the options need an existing key, for a write that creates one. */
    public void checkMayCreate(String verb) {
        if (Lifetime.KEPT.equals(lifetime)) {
            throw new IllegalArgumentException(verb + " does not accept keepLease, which requires an existing key");
        }
    }

    public CallOptions withDeadline(Duration time) {
        return new CallOptions(
                checked("deadline", time), consistency, idempotencyKey, lifetime, fence, newestRevision, allowsSession);
    }

    public CallOptions withConsistency(Consistency chosen) {
        return new CallOptions(deadline, chosen, idempotencyKey, lifetime, fence, newestRevision, allowsSession);
    }

    public CallOptions withLease(Lease lease) {
        return new CallOptions(
                deadline, consistency, idempotencyKey, Lifetime.of(lease), fence, newestRevision, allowsSession);
    }

    public CallOptions withFence(Held held) {
        return new CallOptions(
                deadline, consistency, idempotencyKey, lifetime, Fence.of(held), newestRevision, allowsSession);
    }

    /** Returns options that have an idempotency key: the caller's, or else a random one. */
    public CallOptions withIdempotencyKey() {
        return idempotencyKey == null
                ? new CallOptions(deadline, consistency, newRandomKey(), lifetime, fence, newestRevision, allowsSession)
                : this;
    }

    /** Returns options with this idempotency key, which no write session replaces. */
    public CallOptions withIdempotencyKey(String key) {
        return new CallOptions(
                deadline, consistency, new IdempotencyKey(key, newestRevision), lifetime, fence, newestRevision, false);
    }

    /** Returns the options for a write whose route takes no idempotency key, so that it is not retried as if it did. */
    public CallOptions withoutIdempotencyKey() {
        return new CallOptions(deadline, consistency, null, lifetime, fence, newestRevision, false);
    }

    /** Appends the timeout to a target, and returns the complete path and query. */
    public String withTimeout(RequestTarget target) {
        return target.withTimeout(deadline).toString();
    }

    /** Returns the HTTP headers of a write that is not batched. */
    public Map<String, String> headers(Precondition condition) {
        Map<String, String> headers = condition.headers(idempotencyKey);
        if (fence == null) {
            return headers;
        }
        Map<String, String> fenced = new HashMap<>(headers);
        fenced.put("If-Fence", fence.header());
        return fenced;
    }

    /**
     * Returns an operation with these options as a batch entry. {@code key} must be UTF-8. For {@code Queue.WRITES}, the
     * operation and its options select one of the queues for writes.
     */
    public BatchEntry batchEntry(
            BatchEntry.Queue queue,
            BatchEntry.Op op,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Precondition condition,
            @Nullable Lifetime named) {
        return new BatchEntry(
                queue == BatchEntry.Queue.WRITES ? BatchEntry.Queue.ofWrite(op, fence, named, value) : queue,
                op,
                key,
                value,
                condition,
                named,
                op == BatchEntry.Op.GET ? null : fence,
                idempotencyKey,
                null,
                deadline);
    }

    /** Returns the leases and locks that must still be alive for the write to be sent. */
    public List<Lease> requiredLeases() {
        List<Lease> requiredLeases = new ArrayList<>(lifetime == null ? List.of() : lifetime.leases());
        if (fence != null && fence.held() != null) {
            requiredLeases.add(fence.held());
        }
        return requiredLeases;
    }

    public static Duration checked(String name, Duration time) {
        Objects.requireNonNull(time, name + " is null");
        if (time.isNegative() || time.isZero() || time.compareTo(DEADLINE_MAX) > 0) {
            throw new IllegalArgumentException(name + " must be between 1 ns and 1 h; got " + time);
        }
        return time;
    }

    public IdempotencyKey newRandomKey() {
        byte[] key = new byte[RANDOM_KEY_BYTES];
        Keys.RANDOM.nextBytes(key);
        return new IdempotencyKey(HexFormat.of().formatHex(key), newestRevision);
    }
}
