package io.balsa.kv.machine;

import io.balsa.kv.Command;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LeaseEnd;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.Outcome;
import io.balsa.kv.ReleaseReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Applies lease and lock commands. Owned by the state machine's thread. */
final class Leases {
    /** The most leases that one {@link LeaseCommand.Elapsed} expires, so that it does not delay other commands. */
    private static final int EXPIRED_PER_COMMAND_MAX = 1_000;

    private final LeaseTable leases;
    private final LockTable locks;
    private final KeyTable keys;
    private final Revision revision;
    private final LeaseStatistics statistics;

    /** The calling user, who owns a new lease; null without authentication. */
    private final @Nullable String owner;

    /** Whether the caller could have sent a command. */
    private final Predicate<Command> isPermitted;

    /** Whether a server proposed the command with its own credential. */
    private final boolean isFromServer;
    /** The command's idempotency key, which may contain a {@code ReleaseReason}, or null. */
    private final @Nullable IdempotencyKey idempotencyKey;

    Leases(
            LeaseTable leases,
            LockTable locks,
            KeyTable keys,
            Revision revision,
            LeaseStatistics statistics,
            @Nullable String owner,
            Predicate<Command> isPermitted,
            boolean isFromServer,
            @Nullable IdempotencyKey idempotencyKey) {
        this.leases = leases;
        this.locks = locks;
        this.keys = keys;
        this.revision = revision;
        this.statistics = statistics;
        this.owner = owner;
        this.isPermitted = isPermitted;
        this.isFromServer = isFromServer;
        this.idempotencyKey = idempotencyKey;
    }

    Outcome apply(LeaseCommand command) {
        return switch (command) {
            case LeaseCommand.Grant grant -> grant(grant);
            case LeaseCommand.GrantEtcd grant -> grantEtcd(grant);
            case LeaseCommand.KeepAlive keepAlive -> renew(keepAlive);
            case LeaseCommand.KeepAliveAll keepAlive -> renewAll(keepAlive);
            case LeaseCommand.Revoke revoke -> revoke(revoke);
            case LeaseCommand.Acquire acquire -> acquire(acquire);
            case LeaseCommand.StepDown stepDown -> askToStepDown(stepDown);
            case LeaseCommand.Elapsed elapsed -> expire(elapsed);
        };
    }

    private Outcome grant(LeaseCommand.Grant grant) {
        if (leases.isFull()) {
            return new Outcome.LeasesFull(revision.last(), leases.limits().leases(), false);
        }
        leases.skipIdsInUse(revision);
        long id = revision.allocate();
        long ttl = grant.ttlMillis();
        leases.add(StoredLease.plain(id, leases.deadline(ttl), ttl).withOwner(owner));
        return new Outcome.Granted(id, id, ttl);
    }

    private Outcome grantEtcd(LeaseCommand.GrantEtcd grant) {
        if (leases.find(grant.id()) != null) {
            return new Outcome.LeaseExists(revision.last(), grant.id());
        }
        if (leases.isFull()) {
            return new Outcome.LeasesFull(revision.last(), leases.limits().leases(), false);
        }
        long id = leases.takeEtcdId(grant.id(), revision.last());
        leases.add(StoredLease.ofEtcd(id, leases.deadline(grant.ttlMillis()), grant.ttlMillis())
                .withOwner(owner));
        return new Outcome.Granted(revision.last(), id, grant.ttlMillis());
    }

    private Outcome renew(LeaseCommand.KeepAlive keepAlive) {
        StoredLease lease = leases.findAlive(keepAlive.lease(), keepAlive.kind());
        if (lease == null) {
            return new Outcome.LeaseNotFound(revision.last(), keepAlive.lease());
        }
        if (locks.askedBy(lease) != null) {
            return new Outcome.SteppingDown(revision.last(), lease.id());
        }
        long deadline = leases.deadline(keepAlive.waitMillis() + lease.ttlMillis());
        if (deadline > lease.deadline()) {
            leases.update(lease, lease.withDeadline(deadline));
        }
        return new Outcome.Granted(revision.last(), lease.id(), lease.ttlMillis());
    }

    private Outcome renewAll(LeaseCommand.KeepAliveAll keepAlive) {
        List<Long> ttlMillis = new ArrayList<>();
        for (long lease : keepAlive.leases()) {
            LeaseCommand.KeepAlive renewal = new LeaseCommand.KeepAlive(lease, 0);
            Outcome outcome = isPermitted.test(renewal) ? renew(renewal) : null;
            ttlMillis.add(outcome instanceof Outcome.Granted granted ? granted.ttlMillis() : 0L);
        }
        return new Outcome.Renewed(revision.last(), ttlMillis);
    }

    private Outcome revoke(LeaseCommand.Revoke revoke) {
        StoredLease lease = leases.find(revoke.lease());
        if (lease == null || lease.kind() != revoke.kind()) {
            return new Outcome.LeaseNotFound(revision.last(), revoke.lease());
        }
        int keysEnded = removeLease(lease, false);
        return new Outcome.Ended(revision.last(), 1, keysEnded);
    }

    private Outcome acquire(LeaseCommand.Acquire acquire) {
        long holder = locks.holder(acquire.name());
        if (holder != 0 && acquire.waitMillis() == 0) {
            return new Outcome.LockHeld(revision.last(), holder, locks.valueOf(holder));
        }
        if (leases.isFull()) {
            return new Outcome.LeasesFull(revision.last(), leases.limits().leases(), false);
        }
        leases.skipIdsInUse(revision);
        long id = revision.allocate();
        long ttl = acquire.ttlMillis();
        long deadline = leases.deadline(holder == 0 ? ttl : acquire.waitMillis() + ttl);
        StoredLease.QueueEntry queueEntry = locks.join(acquire.name(), id, acquire.value());
        StoredLease lease = StoredLease.forLock(queueEntry, id, deadline, ttl).withOwner(owner);
        leases.add(lease);
        if (holder == 0) {
            locks.holders.reachedHead(lease, true);
        }
        return holder == 0 ? new Outcome.Granted(id, id, ttl) : new Outcome.Waiting(id, id, ttl);
    }

    private Outcome askToStepDown(LeaseCommand.StepDown stepDown) {
        long current = locks.holder(stepDown.name());
        StoredLease holder = current == stepDown.fence() ? leases.find(current) : null;
        if (holder == null) {
            return new Outcome.FenceLost(revision.last(), current);
        }
        if (locks.askedBy(holder) == null) {
            if (!locks.hasWaiter(holder)) {
                return new Outcome.NoWaiter(revision.last(), current);
            }
            String user = Objects.requireNonNullElse(owner, "");
            locks.askToStepDown(stepDown.name(), user);
            locks.holders.askedToStepDown(holder, user);
        }
        return new Outcome.Ended(revision.last(), 0, 0);
    }

    /**
     * Expires the due leases, each at its own revision. If one command cannot expire them all, the next one continues.
     */
    private Outcome expire(LeaseCommand.Elapsed elapsed) {
        leases.advanceClock(elapsed.millis());
        long ended = 0;
        long keysEnded = 0;
        long longKeyBytes = 0;
        StoredLease due = leases.nextExpired();
        while (due != null
                && ended < EXPIRED_PER_COMMAND_MAX
                && longKeyBytes < LeaseCommand.LONG_KEY_BYTES_MAX
                && (ended == 0 || keysEnded + due.keys() <= LeaseCommand.KEYS_MAX)) {
            revision.nextEntry();
            longKeyBytes += leases.longKeyBytes(due);
            keysEnded += removeLease(due, true);
            ended++;
            due = leases.nextExpired();
        }
        statistics.expired += ended;
        return new Outcome.Ended(revision.last(), ended, keysEnded);
    }

    /** Removes a lease with its keys and its entry in a lock's queue. Returns the number of deleted keys. */
    private int removeLease(StoredLease lease, boolean isExpiry) {
        reportEnd(lease);
        if (lease.kind() == LeaseKind.NATIVE) {
            revision.allocate();
        }
        keys.deleteWithLease(lease, isExpiry);
        if (lease.queueEntry() != null) {
            locks.leave(lease, revision.last());
        }
        leases.remove(lease.id());
        return lease.totalKeys();
    }

    private void reportEnd(StoredLease lease) {
        boolean isForeign = owner != null && lease.owner() != null && !owner.equals(lease.owner());
        String askedBy = locks.askedBy(lease);
        ReleaseReason reported =
                isForeign || idempotencyKey == null ? null : ReleaseReason.inKey(idempotencyKey.text());
        if (leases.isExpired(lease)) {
            locks.holders.ended(lease, LeaseEnd.Reason.EXPIRED, null, askedBy, reported);
        } else if (isFromServer) {
            locks.holders.ended(lease, LeaseEnd.Reason.ABANDONED, null, askedBy, null);
        } else {
            locks.holders.ended(
                    lease, isForeign ? LeaseEnd.Reason.REVOKED : LeaseEnd.Reason.RELEASED, owner, askedBy, reported);
        }
    }
}
