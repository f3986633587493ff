package io.balsa.client;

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
record CallOptions(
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

    /** Applies a caller's options. Throws IllegalArgumentException if one would cancel another's guarantee. */
    CallOptions with(CallOption... options) {
        Duration chosenDeadline = deadline;
        Consistency chosenConsistency = consistency;
        IdempotencyKey chosenKey = idempotencyKey;
        Lifetime chosenLifetime = lifetime;
        Fence chosenFence = fence;
        String ownKey = null;
        for (CallOption option : Objects.requireNonNull(options, "options is null")) {
            switch (Objects.requireNonNull(option, "options contains null").kind) {
                case DEADLINE -> chosenDeadline = (Duration) option.value;
                case CONSISTENCY -> chosenConsistency = (Consistency) option.value;
                case IDEMPOTENCY_KEY -> ownKey = only("idempotency key", ownKey, (String) option.value);
                case EXACTLY_ONCE -> chosenKey = new IdempotencyKey(randomKey(), newestRevision);
                case TTL, LEASE -> chosenLifetime = only("TTL or lease", chosenLifetime, (Lifetime) option.value);
                case FENCE -> chosenFence = only("fencing token", chosenFence, (Fence) option.value);
            }
        }
        return new CallOptions(
                chosenDeadline,
                chosenConsistency,
                ownKey == null ? chosenKey : new IdempotencyKey(ownKey, newestRevision),
                chosenLifetime,
                chosenFence,
                newestRevision,
                allowsSession && ownKey == null);
    }

    private static <T> T only(String what, @Nullable T earlier, T later) {
        if (earlier != null && !earlier.equals(later)) {
            throw new IllegalArgumentException("a call accepts only one " + what + "; remove one of the options");
        }
        return later;
    }

    /** Throws IllegalArgumentException if there is a fencing token, for a write that the servers cannot fence. */
    void checkUnfenced(String verb) {
        if (fence != null) {
            throw new IllegalArgumentException(
                    verb + " does not accept a fencing token, which applies only to key writes and transactions");
        }
    }

    /** Returns options that have an idempotency key: the caller's, or else a random one. */
    CallOptions withIdempotencyKey() {
        return idempotencyKey == null ? with(CallOption.exactlyOnce()) : this;
    }

    /** Returns the options for a write whose route takes no idempotency key, so that it is not retried as if it did. */
    CallOptions withoutIdempotencyKey() {
        return new CallOptions(deadline, consistency, null, lifetime, fence, newestRevision, false);
    }

    /** Appends the timeout to a target, and returns the complete path and query. */
    String withTimeout(RequestTarget target) {
        return target.withTimeout(deadline).toString();
    }

    /** Returns the HTTP headers of a write that is not batched. */
    Map<String, String> headers(Precondition condition) {
        Map<String, String> headers = condition.headers(idempotencyKey);
        if (fence == null) {
            return headers;
        }
        Map<String, String> fenced = new HashMap<>(headers);
        fenced.put("If-Fence", fence.header());
        return fenced;
    }

    /** Returns the leases and locks that must still be alive for the write to be sent. */
    List<Lease> requiredLeases() {
        List<Lease> requiredLeases = new ArrayList<>(lifetime == null ? List.of() : lifetime.leases());
        if (fence != null && fence.held() != null) {
            requiredLeases.add(fence.held());
        }
        return requiredLeases;
    }

    static Duration checked(String name, Duration time) {
        Objects.requireNonNull(time, name + " is null");
        if (time.isNegative() || time.isZero() || time.compareTo(DEADLINE_MAX) > 0) {
            throw new IllegalArgumentException(name + " must be between 1 ns and 1 h; got " + time);
        }
        return time;
    }

    private static String randomKey() {
        byte[] key = new byte[RANDOM_KEY_BYTES];
        Keys.RANDOM.nextBytes(key);
        return HexFormat.of().formatHex(key);
    }
}
