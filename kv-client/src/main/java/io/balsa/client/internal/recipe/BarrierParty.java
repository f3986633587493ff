package io.balsa.client.internal.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.Lease;
import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.lock.PrefixWait;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.protocol.TxnComparison;
import io.balsa.client.internal.protocol.TxnRequest;
import io.balsa.client.internal.protocol.TxnResponse;
import io.balsa.client.internal.protocol.TxnStep;
import io.balsa.client.internal.request.KeyCalls;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.request.TxnCalls;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.support.Utf8;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One party at a {@code Barrier}, for the lifetime of one lease.
 *
 * <ol>
 *   <li>Each party writes its key {@code party/ID}, where the ID is the revision of that write.
 *   <li>A crashed party's key remains for its TTL. Therefore, a party that sees enough keys confirms that it is alive: it
 *       writes the newest party's ID to {@code seen/ID}. A delayed write cannot confirm a later arrival.
 *   <li>A party that sees the confirmations of enough others opens the barrier by writing the key {@code open}, in a
 *       transaction that checks that their keys still exist.
 * </ol>
 *
 * <p>To withdraw, a party first revokes its lease, which deletes its key, and then reads {@code open}. It therefore
 * never reports a failure if the barrier opened while its key existed.
 */
public final class BarrierParty {
    private static final Duration OPEN_TTL = Duration.ofDays(1);

    /** A way to send a request and wait for its result. */
    private interface Requests {
        <T> T call(Call<T> call);
    }

    private final ClientParts parts;
    private final Calls calls;
    private final Waiter waiter;
    private final String prefix;
    private final Participants parties;
    private final Participants confirmations;
    private final Key open;
    /** Whether the last listing had the keys of enough parties. */
    private boolean haveAllArrived;
    /**
     * The lease created for the key {@link #open}. It is set only while the outcome of the transaction that writes this
     * key is unknown, and is null otherwise.
     */
    private @Nullable RenewingLease openingLease;

    public BarrierParty(ClientParts parts, Waiter waiter, String prefix, Participants parties) {
        this.parts = parts;
        this.calls = parts.calls();
        this.waiter = waiter;
        this.prefix = prefix;
        this.parties = parties;
        this.confirmations = new Participants(parties.recipe(), prefix + "seen/", parties.count(), parties.unit());
        this.open = Key.of(prefix + "open");
    }

    /**
     * Waits for the barrier to open and returns true. Returns false if this party's lease was lost; its key has then
     * been deleted, so it can rejoin without being counted twice.
     */
    public boolean pass() {
        if (isOpen(waiter::call)) {
            return true;
        }
        parties.checkCount(parties.list(waiter));
        try (RenewingLease lease = waiter.lease(Leases.DEFAULT_TTL)) {
            try {
                return joinAndWait(lease) || withdraw(lease, waiter::call);
            } catch (BalsaException failure) {
                if (withdrawAfter(failure, lease)) {
                    return true;
                }
                throw failure;
            }
        }
    }

    private boolean joinAndWait(Lease lease) {
        try (PrefixWait changes = parts.locks().prefixWait(prefix, lease, waiter, false)) {
            Key own = parties.add(waiter, calls.defaults().withLease(lease));
            if (awaitOpen(own, lease, changes, waiter.limit())) {
                return true;
            }
            // Wait briefly beyond the time limit, so that the last party passes even if it allows no time to wait.
            TimeLimit extension = parts.leases().limit(calls.lifecycle().cleanupTime());
            if (haveAllArrived && awaitOpen(own, lease, changes, extension)) {
                return true;
            }
            if (lease.isAlive()) {
                throw new NotAppliedException(
                        "barrier_closed",
                        parties.recipe() + ": not all " + parties.count() + " parties arrived within " + waiter.limit()
                                + (haveAllArrived ? "; one that arrived is unresponsive" : ""));
            }
        } catch (BalsaException failure) {
            if (!FailureCodes.isEntryLost(failure)) {
                throw failure;
            }
        }
        return false;
    }

    /** Returns true once the barrier is open, or false if the lease is lost or the time has passed. */
    private boolean awaitOpen(Key own, Lease lease, PrefixWait changes, TimeLimit time) {
        while (lease.isAlive()) {
            long revision = changes.revision();
            if (isOpen(waiter::call) || confirmOrOpen(own, lease)) {
                return true;
            }
            if (!changes.awaitChange(revision, time)) {
                break;
            }
        }
        return false;
    }

    private boolean isOpen(Requests requests) {
        Optional<KeyValue> found = requests.call(KeyCalls.get(open, waiter.linearizable()));
        parties.checkCount(found.stream().toList());
        return found.isPresent();
    }

    /** Takes the next step that the other parties' keys allow, and returns whether it has opened the barrier. */
    private boolean confirmOrOpen(Key own, Lease lease) {
        List<KeyValue> listed = parties.list(waiter);
        parties.checkCount(listed);
        List<KeyValue> arrived = listed.stream().filter(parties::agrees).toList();
        haveAllArrived = arrived.size() >= parties.count();
        if (!haveAllArrived) {
            return false;
        }
        String newest = parties.id(arrived.getLast().key());
        Set<String> confirmed = confirmations.list(waiter).stream()
                .filter(seen -> seen.valueText().equals(newest))
                .map(seen -> confirmations.id(seen.key()))
                .collect(Collectors.toSet());
        List<KeyValue> alive = arrived.stream()
                .filter(party -> party.key().equals(own) || confirmed.contains(parties.id(party.key())))
                .limit(parties.count())
                .toList();
        if (alive.size() == parties.count()) {
            return tryOpen(own, alive);
        }
        if (!confirmed.contains(parties.id(own))) {
            Key seen = Key.of(confirmations.prefix() + parties.id(own));
            CallOptions options = calls.defaults().withLease(lease).withIdempotencyKey();
            waiter.call(KeyCalls.put("put", seen, Utf8.encode(newest, "ID"), Precondition.NONE, options));
        }
        return false;
    }

    private boolean tryOpen(Key own, List<KeyValue> present) {
        // Require this party's own key too, so that a delayed transaction cannot open the barrier after this party has
        // left it.
        List<TxnComparison> all =
                new ArrayList<>(List.of(TxnComparison.exists(open, false), TxnComparison.exists(own, true)));
        present.forEach(party -> all.add(TxnComparison.exists(party.key(), true)));
        RenewingLease lease = waiter.lease(OPEN_TTL);
        lease.stopRenewing();
        openingLease = lease;
        TxnRequest txn =
                new TxnRequest(all, List.of(TxnStep.put(open, parties.value(), Lifetime.of(lease.id()))), List.of());
        TxnResponse.Factory<Boolean> hasSucceeded = (succeeded, revision, operations, results) -> succeeded;
        boolean opened =
                waiter.call(TxnCalls.commit(txn, hasSucceeded, calls.defaults()).onlyIn(lease.grantor()));
        openingLease = null;
        if (!opened) {
            lease.close(); // Another party has opened the barrier or withdrawn.
        }
        return opened;
    }

    /** Revokes this party's lease, and returns whether the barrier has opened in the meantime. */
    private boolean withdraw(RenewingLease lease, Requests requests) {
        try {
            requests.call(LeaseCalls.revoke(lease.id(), calls.defaults()).onlyIn(lease.grantor()));
        } catch (BalsaException failure) {
            if (!failure.code().equals("lease_not_found") && !lease.grantor().isReplaced()) {
                throw failure;
            }
        }
        if (openingLease != null) {
            parts.leases().releases().releaseIfUnused(openingLease.id(), openingLease.grantor(), OPEN_TTL);
            openingLease = null;
        }
        return isOpen(requests);
    }

    /**
     * Like {@code withdraw}, but with a short timeout. Works even if the thread is interrupted or the client closes.
     */
    private boolean withdrawAfter(BalsaException failure, RenewingLease lease) {
        boolean timedOut = failure.code().equals("barrier_closed");
        TimeLimit limit = new TimeLimit(
                timedOut ? calls.defaults().deadline() : calls.lifecycle().cleanupTime());
        try {
            return withdraw(lease, new Requests() {
                @Override
                public <T> T call(Call<T> call) {
                    CompletableFuture<T> response = calls.startInternal(call);
                    if (!limit.awaitUninterruptibly(response) && response.cancel(false)) {
                        throw new NotAppliedException("deadline", "no response within " + limit);
                    }
                    return calls.join(response);
                }
            });
        } catch (BalsaException unconfirmed) {
            if (Problem.isDenial(unconfirmed.code()) || unconfirmed.code().equals("count_mismatch")) {
                throw unconfirmed;
            }
            throw calls.exceptions()
                    .unknownOutcome(
                            timedOut ? "deadline" : failure.code(),
                            failure.getMessage() + "; the other parties may still count this one: "
                                    + unconfirmed.getMessage(),
                            unconfirmed.attempts(),
                            failure);
        }
    }
}
