package io.balsa.node;

import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.IdempotencyLookup;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Rejects writes that would grow the state while the quota is exceeded or a disk is low on space. Reads, deletes and
 * membership changes are still accepted, and a follower leaves the decision to its leader. A fixed number of permits, read
 * locks and locks that carry a value are still granted, so that clients can keep electing their own leaders. The retry of a write that was
 * already applied gets its original result.
 *
 * <p>History retains deleted values. While a disk is full, each delete is therefore preceded by
 * {@link HistoryCommand.Freeze}, which keeps history from growing.
 */
public final class SpaceGuard extends DelegatingNode {
    /**
     * The number of additional leases that lock requests may create after space has run out. Even if these locks all
     * carry a value, they take only about 25 MB in total.
     */
    public static final int RESERVED_LOCKS = 10_000;

    private static final ByteBuffer FREEZE = CommandCodec.encode(new HistoryCommand.Freeze());
    private static final long UNSET = Long.MAX_VALUE;

    private final SpaceStatus spaceStatus;
    private final Observer observer;

    /**
     * The lowest lease count observed by any lock request since the space alarm was raised. During the alarm, lock
     * requests may raise the count by up to {@code RESERVED_LOCKS} above this baseline.
     */
    private volatile long leasesAtAlarm = UNSET;

    public SpaceGuard(Node node, SpaceStatus spaceStatus, Observer observer) {
        super(node);
        this.spaceStatus = spaceStatus;
        this.observer = observer;
    }

    @Override
    public void write(WriteRequest request, Consumer<WriteResult> reply) {
        if (admits(request.command())) {
            freezeHistoryBefore(request.command(), request.timeoutMillis());
            node.write(request, reply);
        } else {
            rejectUnlessRetry(request, reply);
        }
    }

    private boolean admits(ByteBuffer command) {
        SpaceAlarm alarm = spaceStatus.spaceAlarm();
        if (alarm == null) {
            if (leasesAtAlarm != UNSET) {
                leasesAtAlarm = UNSET;
            }
            return true;
        }
        NodeStatus now = node.status();
        // A follower leaves the space check to its leader. If no leader is known, check here: the write waits for the
        // election, and this server proposes it if it wins.
        if (!now.isLeader() && now.leader() != null) {
            return true;
        }
        try {
            Command decoded = CommandCodec.decode(command);
            return !decoded.mayGrowState()
                    || (acquiresLock(decoded, alarm) && hasReserve(now.state().leases()));
        } catch (MalformedCommandException malformed) {
            return true; // A malformed command changes nothing.
        }
    }

    /**
     * Proposes a command that caps history at its current size, if a delete arrives while a disk is full. Otherwise
     * history would retain the deleted values, and the delete would free no space.
     *
     * <p>The cap is rejected while any member runs a release that does not support it. Space can then be freed only by
     * compacting history.
     */
    private void freezeHistoryBefore(ByteBuffer command, long timeoutMillis) {
        SpaceAlarm spaceAlarm = spaceStatus.spaceAlarm();
        if (spaceAlarm != null && spaceAlarm.kind() == SpaceAlarm.Kind.DISK) {
            NodeStatus now = node.status();
            if ((now.isLeader() || now.leader() == null)
                    && now.state().history().enabled()
                    && mayDelete(command)) {
                node.write(FREEZE.duplicate(), timeoutMillis, result -> {});
            }
        }
    }

    private static boolean mayDelete(ByteBuffer encoded) {
        try {
            return CommandCodec.decode(encoded).mayDeleteKeys();
        } catch (MalformedCommandException malformed) {
            return false;
        }
    }

    /** A permit counts only under the quota. It is a put, which would end the cap on history that a full disk needs. */
    private static boolean acquiresLock(Command command, SpaceAlarm alarm) {
        Command unwrapped = command.unwrapped();
        return unwrapped instanceof LeaseCommand.Acquire
                || (alarm.kind() == SpaceAlarm.Kind.QUOTA && unwrapped instanceof Command.Txn txn && takesPermit(txn));
    }

    /** Returns whether a transaction takes a permit or a read lock (ADR 52): it tests a lock, and adds one small key with a new lease. */
    private static boolean takesPermit(Command.Txn txn) {
        List<TxnOperation> growing =
                txn.operations().filter(TxnOperation::mayGrowState).toList();
        return txn.conditions().stream().anyMatch(TxnCondition.OnLock.class::isInstance)
                && growing.size() == 1
                && growing.getFirst() instanceof TxnOperation.Append permit
                && permit.isGranted()
                && permit.append().prefix().length() <= Key.SHORT_BYTES_MAX
                && permit.append().value().remaining() <= LeaseCommand.HOLDER_BYTES_MAX;
    }

    private boolean hasReserve(long leases) {
        if (leases < leasesAtAlarm) {
            leasesAtAlarm = leases;
        }
        return leases - RESERVED_LOCKS < leasesAtAlarm;
    }

    private void rejectUnlessRetry(WriteRequest request, Consumer<WriteResult> reply) {
        if (CommandCodec.idempotencyKey(request.command()) == null && !CommandCodec.hasWriteId(request.command())) {
            reply.accept(refusal());
        } else {
            // The "since" revision tells whether an idempotency key may have been evicted. If the client sent none,
            // assume that an unknown key is new.
            long since = request.hasSince() ? request.since() : Long.MAX_VALUE;
            node.read(
                    new Query.EarlierAttempt(request.command(), since),
                    Consistency.LINEARIZABLE,
                    request.timeoutMillis(),
                    lookup -> reply.accept(resultOfRetry(lookup)));
        }
    }

    private WriteResult resultOfRetry(ReadResult lookup) {
        if (lookup instanceof ReadResult.Refused refused) {
            return new WriteResult.NotApplied(refused.reason(), refused.leader(), refused.term());
        }
        ReadResult.Served served = (ReadResult.Served) lookup;
        IdempotencyLookup earlierAttempt = ((QueryResult.EarlierAttempt) served.result()).lookup();
        Outcome outcome = earlierAttempt.outcome();
        if (outcome != null) {
            return new WriteResult.Applied(outcome, 0, served.term());
        }
        return earlierAttempt.possiblyEvicted()
                ? new WriteResult.Unknown(Uncertainty.KEY_FORGOTTEN, served.leader(), served.term())
                : refusal();
    }

    private WriteResult refusal() {
        NodeStatus now = node.status();
        observer.writeRefused(Refusal.SPACE_QUOTA);
        return new WriteResult.NotApplied(Refusal.SPACE_QUOTA, now.leader(), now.term());
    }
}
