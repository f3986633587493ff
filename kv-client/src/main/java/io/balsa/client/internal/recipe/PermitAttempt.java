package io.balsa.client.internal.recipe;

import io.balsa.client.AppendResult;
import io.balsa.client.BalsaException;
import io.balsa.client.Held;
import io.balsa.client.Key;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Permit;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.lease.LeaseRequest;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.lock.HeldLock;
import io.balsa.client.internal.lock.LockSpec;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.protocol.TxnComparison;
import io.balsa.client.internal.protocol.TxnRequest;
import io.balsa.client.internal.protocol.TxnStep;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.request.TxnCalls;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.write.ServerFeatures;
import io.balsa.client.internal.write.ServerFeatures.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Takes a permit with one transaction, which tests whether it is the caller's turn, appends a key with a new lease, and
 * leaves the queue.
 */
final class PermitAttempt {
    /**
     * The servers cannot run this one transaction: there are too many keys, the store is full, or a leader of release
     * 0.10.0 cannot activate command version 11 because it has not seen every member.
     */
    private static final Set<String> CANNOT_RUN = Set.of("too_large", "space_quota", "not_known_to_all");

    private final ClientParts parts;
    private final LockSpec lock;
    private final Participants permits;
    private final @Nullable RenewingLease entry;
    private final TxnRequest txn;

    private final ServerFeatures features;
    private boolean isSupported;

    private PermitAttempt(PermitQueue queue, @Nullable Held entry, List<TxnComparison> conditions) {
        this.parts = queue.parts();
        this.lock = queue.lock();
        this.permits = queue.permits();
        this.entry = entry == null ? null : ((HeldLock) entry).lease();
        this.features = parts.calls().cluster().features();
        this.isSupported = features.has(null, Feature.TRANSACTIONS);
        List<TxnStep> then = new ArrayList<>();
        if (entry != null) {
            then.add(TxnStep.unlock(lock.name(), entry.fence()));
        }
        then.add(TxnStep.append(Key.of(permits.prefix()), permits.value(), Lifetime.granted(lock.ttl())));
        this.txn = new TxnRequest(conditions, then, List.of());
    }

    /**
     * Creates an attempt that succeeds if only entries with {@code value} precede the caller.
     *
     * @param entry the caller's queue entry, or null if it has none
     */
    static PermitAttempt shared(PermitQueue queue, @Nullable Held entry, String value) {
        TxnComparison turn = TxnComparison.queueValues(queue.lock().name(), entry == null ? 0 : entry.fence(), value);
        return new PermitAttempt(queue, entry, List.of(turn));
    }

    /**
     * Creates an attempt that succeeds if nobody precedes the caller, not all permits are taken, and their holders agree on their number.
     *
     * @param entry the caller's queue entry, or null if it has none
     */
    static PermitAttempt limited(PermitQueue queue, @Nullable Held entry) {
        TxnComparison turn = TxnComparison.holder(queue.lock().name(), entry == null ? 0 : entry.fence());
        return new PermitAttempt(queue, entry, List.of(turn, queue.permits().areIncomplete()));
    }

    /** Returns false if this or a recent attempt has found that only {@link PermitQueue#take} can get a permit. */
    boolean isSupported() {
        return isSupported;
    }

    /** Returns the permit, or null if it has not got one. */
    @Nullable
    Permit run(Waiter waiter) {
        if (!isSupported) {
            return null;
        }
        if (entry != null) {
            entry.expectEnd();
        }
        Permit permit = request(waiter);
        if (permit != null && !permit.isAlive()) {
            permit.close();
            return null;
        }
        return permit;
    }

    private @Nullable Permit request(Waiter waiter) {
        try {
            // A timeout with an unknown outcome may also be due to a proxy that rejects the route.
            return waiter.retry(() -> send(waiter), NotAppliedException.class::isInstance)
                    .orElse(null);
        } catch (BalsaException failure) {
            boolean isRefusal = failure instanceof NotAppliedException;
            if (FailureCodes.isFromProxy(failure)) {
                features.markMissing(null, Feature.TRANSACTIONS); // If it was applied after all, it is being undone.
            } else if (!(isRefusal ? CANNOT_RUN.contains(failure.code()) : FailureCodes.isTransient(failure))) {
                throw failure;
            }
            isSupported = false;
            return null;
        }
    }

    /** Each call has a new idempotency key. It must not get an earlier lease, whose age it would not know. */
    private Call<Optional<AppendResult>> call() {
        CallOptions defaults = parts.calls().defaults();
        CallOptions options = defaults.withDeadline(
                TimeLimit.min(defaults.deadline(), lock.ttl().dividedBy(2)));
        return TxnCalls.permit(Key.of(permits.prefix()), txn, this::decode, options);
    }

    private Optional<AppendResult> decode(
            boolean succeeded, long revision, List<TxnStep> operations, List<Object> results) {
        return succeeded ? Optional.of((AppendResult) results.getLast()) : Optional.empty();
    }

    private Optional<Permit> send(Waiter waiter) {
        try (var request = new LeaseRequest<>(parts.leases(), call(), this::leaseOf, lock.name(), lock.ttl())) {
            return waiter.join(request.send(waiter::start)).map(appended -> hold(appended, request.claim()));
        }
    }

    private LeaseCalls.@Nullable Granted leaseOf(Optional<AppendResult> appended) {
        return appended.map(key -> new LeaseCalls.Granted(key.revision(), lock.ttl()))
                .orElse(null);
    }

    private Permit hold(AppendResult appended, RenewingLease lease) {
        if (entry != null) {
            entry.markGone();
            entry.close();
        }
        return new HeldPermit(
                appended.key(), parts.leases().startRenewing(parts.leases().asLease(lease)));
    }
}
