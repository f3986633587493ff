package io.balsa.node.loop;

import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.Holder;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Timeouts;
import io.balsa.node.write.Proposals;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Removes the lock queue entries that no client can learn of. A request that waits without an idempotency key is the
 * only link between its client and its entry. If the request is lost with its server, the entry would later hold the
 * lock for a full TTL.
 *
 * <p>Every server notes such entries as it applies them, in case it becomes the leader. The notes are not replicated
 * state: an entry that precedes this server's snapshot or restart is left to expire. Used only by the Raft thread.
 */
final class AbandonedWaiters {
    /** How long a request may take from creating its entry to waiting for it, and the delay between two removals. */
    static final int GRACE_TICKS = 5_000 / Timeouts.TICK_MILLIS;

    private static final int REMOVALS_PER_SWEEP_MAX = 100;

    private final KvStateMachine stateMachine;
    private final Proposals proposals;
    /** The tick from which each entry may be removed, by lease. */
    private final Map<Long, Long> dueTicks = new LinkedHashMap<>();

    private long tick;

    AbandonedWaiters(KvStateMachine stateMachine, Proposals proposals) {
        this.stateMachine = stateMachine;
        this.proposals = proposals;
    }

    /** Notes the queue entry that {@code command} has created, unless its client can find the entry again. */
    void queued(ByteBuffer command, long lease) {
        try {
            if (CommandCodec.idempotencyKey(command) == null
                    && CommandCodec.decode(command).unwrapped() instanceof LeaseCommand.Acquire acquire
                    && acquire.waitMillis() > LeaseCommand.QUEUE_ONLY_WAIT_MILLIS) {
                dueTicks.put(lease, tick + GRACE_TICKS);
            }
        } catch (MalformedCommandException impossible) {
            throw new AssertionError("the command has been applied", impossible);
        }
    }

    /** Forgets an entry that has acquired its lock or left the queue. */
    void forget(long lease) {
        dueTicks.remove(lease);
    }

    void clear() {
        dueTicks.clear();
    }

    /** Advances the time. The leader also removes the due entries for which no request waits. */
    void sweep(long nowTick, boolean isLeader, LongPredicate isAwaited) {
        tick = nowTick;
        if (!isLeader || dueTicks.isEmpty() || stateMachine.isApplying()) {
            return;
        }
        int removals = 0;
        for (Map.Entry<Long, Long> due : dueTicks.entrySet()) {
            if (due.getValue() <= tick && !isAwaited.test(due.getKey())) {
                due.setValue(tick + GRACE_TICKS);
                remove(due.getKey());
                if (++removals == REMOVALS_PER_SWEEP_MAX) {
                    return;
                }
            }
        }
    }

    private void remove(long lease) {
        QueryResult.QueueEntry entry = (QueryResult.QueueEntry) stateMachine.query(new Query.QueueEntry(lease));
        Holder holder = entry.holder();
        if (holder == null || !entry.waits()) {
            return;
        }
        // A log entry that is not applied here yet may pass the lock on, and the previous leader may have reported that
        // to the client. The present holder's fencing token makes the removal fail in that case.
        Command revoke = new Command.Fenced(holder.name(), holder.fence(), new LeaseCommand.Revoke(lease));
        var _ = proposals.propose(CommandCodec.encode(
                stateMachine.access().isAuthEnabled() ? new Command.Authenticated(Credential.SERVER, revoke) : revoke));
    }
}
