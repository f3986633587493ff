package io.balsa.client.internal.recipe;

import io.balsa.client.Consistency;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.PutResult;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.ReadSeries;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.request.KeyCalls;
import io.balsa.client.internal.support.Backoff;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.TimeLimit;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One compare-and-set loop. Only a failed precondition starts another round, because it proves that the write was not
 * applied. Not thread-safe.
 */
public final class KeyUpdate {
    /** With longer pauses, a caller that has lost a few times would have too few attempts against newer callers. */
    private static final Duration PAUSE_MAX = Duration.ofMillis(100);

    private final Leases leases;
    private final Key key;
    private final Function<Optional<KeyValue>, byte[]> function;
    private final CallOptions options;
    private final TimeLimit limit;
    private int conflicts;

    public KeyUpdate(Leases leases, Key key, Function<Optional<KeyValue>, byte[]> function, CallOptions options) {
        this.leases = leases;
        this.key = key;
        this.function = function;
        this.options = options;
        this.limit = leases.limit(options.deadline());
    }

    /** Returns the entry that it has written. */
    public KeyValue run() {
        Backoff backoff = new Backoff(PAUSE_MAX.toNanos());
        KeyValue written = attempt(options.deadline());
        while (written == null) {
            conflicts++;
            Duration pause = Duration.ofNanos(backoff.nextNanos(Duration.ZERO));
            try (Waiter waiter = Waiter.blocking(leases, Waiter.Kind.CALL, name(), pause)) {
                waiter.sleep(TimeLimit.min(pause, limit.left()));
            }
            // A write that starts just before the deadline would probably end with an unknown outcome.
            written = attempt(timeLeft(options.deadline().dividedBy(10)));
        }
        return written;
    }

    /** Returns null if another writer has changed the key. */
    private @Nullable KeyValue attempt(Duration readTime) {
        ReadSeries oneCluster = new ReadSeries(leases.calls());
        Optional<KeyValue> current = oneCluster.await(KeyCalls.get(
                key, options.withConsistency(Consistency.LINEARIZABLE).withDeadline(readTime)));
        Lifetime lifetime = lifetime(current);
        byte[] value = function.apply(current);
        Precondition unchanged =
                current.map(found -> Precondition.at(found.modRevision())).orElse(Precondition.ABSENT);
        PutResult put;
        try {
            put = oneCluster.await(KeyCalls.put("update", key, value, unchanged, writeOptions(lifetime)));
        } catch (PreconditionFailedException conflict) {
            return null;
        }
        return new KeyValue(
                key,
                ByteBuffer.wrap(value).asReadOnlyBuffer(),
                put.version(),
                put.createRevision(),
                put.modRevision(),
                lifetime == null
                        ? 0
                        : lifetime.leaseAfter(put, current.map(KeyValue::lease).orElse(0L)));
    }

    private @Nullable Lifetime lifetime(Optional<KeyValue> current) {
        if (current.isEmpty() && Lifetime.KEPT.equals(options.lifetime())) {
            throw new PreconditionFailedException(name() + ": not applied: keepLease requires an existing key", 0);
        }
        boolean keepsLease = options.lifetime() == null
                && current.isPresent()
                && current.get().lease() != 0;
        return keepsLease ? Lifetime.KEPT : options.lifetime();
    }

    /**
     * Gives each write its own idempotency key, for a client without write sessions. Otherwise a write that a proxy has
     * delivered twice would look like a conflict, and the function would take effect again.
     */
    private CallOptions writeOptions(@Nullable Lifetime lifetime) {
        return new CallOptions(
                timeLeft(Duration.ZERO),
                options.consistency(),
                options.newRandomKey(),
                lifetime,
                options.fence(),
                options.newestRevision(),
                options.allowsSession());
    }

    /** Returns the time until the deadline, and throws unless that is more than {@code needed}. */
    private Duration timeLeft(Duration needed) {
        Duration left = limit.left();
        if (left.compareTo(needed) <= 0) {
            String message = name() + ": not applied within " + limit + "; conflicts with other writers: " + conflicts;
            throw leases.calls().exceptions().notApplied("deadline", message, List.of(), null);
        }
        return left;
    }

    private String name() {
        return "update " + OneLine.of(key.toString());
    }
}
