package io.balsa.node.write;

import io.balsa.kv.Outcome;
import io.balsa.node.Observer;
import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteResult;
import io.balsa.raft.EntryId;
import io.balsa.raft.NodeId;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the writes that this server has proposed and that have no result yet, in log order. Each completes exactly
 * once: as applied when its entry is applied, as not applied when a different entry is applied at its index, and with
 * an unknown outcome if neither happens in time. Used only by the Raft thread.
 */
public final class PendingWrites {
    private static final class Pending {
        final EntryId id;
        final long proposedAtNanos;
        final Consumer<WriteResult> reply;
        long deadlineTick;
        boolean leaderChanged;

        Pending(EntryId id, long proposedAtNanos, long deadlineTick, Consumer<WriteResult> reply) {
            this.id = id;
            this.proposedAtNanos = proposedAtNanos;
            this.deadlineTick = deadlineTick;
            this.reply = reply;
        }
    }

    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private final Observer observer;

    public PendingWrites(Observer observer) {
        this.observer = observer;
    }

    public int size() {
        return pending.size();
    }

    public void add(EntryId id, long nowNanos, long deadlineTick, Consumer<WriteResult> reply) {
        // Writes at this index or later are from an earlier term and were overwritten in this server's log. Other
        // servers may still have them, so their outcome is unknown.
        while (!pending.isEmpty() && pending.getLast().id.index() >= id.index()) {
            uncertain(pending.removeLast(), Uncertainty.LEADER_CHANGED, null, id.term());
        }
        pending.add(new Pending(id, nowNanos, deadlineTick, reply));
    }

    /** Completes the write of the applied entry {@code id}, and fails the writes that other entries have replaced. */
    public void applied(EntryId id, Outcome outcome, long nowNanos, @Nullable NodeId leader) {
        while (!pending.isEmpty() && pending.getFirst().id.index() <= id.index()) {
            Pending write = pending.removeFirst();
            if (write.id.equals(id)) {
                succeeded(write, outcome, nowNanos);
            } else {
                notApplied(write, leader, id.term());
            }
        }
    }

    /** Completes the writes of committed entries whose outcomes are known before they are applied. */
    void completeEarly(Map<EntryId, Outcome> outcomes, long nowNanos) {
        pending.removeIf(write -> {
            Outcome outcome = outcomes.get(write.id);
            if (outcome != null) {
                succeeded(write, outcome, nowNanos);
            }
            return outcome != null;
        });
    }

    private void succeeded(Pending write, Outcome outcome, long nowNanos) {
        observer.applied(nowNanos - write.proposedAtNanos);
        write.reply.accept(new WriteResult.Applied(outcome, write.id.index(), write.id.term()));
    }

    /**
     * Called when a new leader's no-op entry is applied. Fails the pending writes at or before its index, because their
     * log entries were overwritten.
     */
    public void noOpApplied(EntryId noOp, @Nullable NodeId leader) {
        while (!pending.isEmpty() && pending.getFirst().id.index() <= noOp.index()) {
            notApplied(pending.removeFirst(), leader, noOp.term());
        }
    }

    /**
     * Completes the writes up to {@code index} with an unknown outcome, because a snapshot does not show which entries
     * it includes.
     */
    public void snapshotInstalled(long index, @Nullable NodeId leader, long term) {
        while (!pending.isEmpty() && pending.getFirst().id.index() <= index) {
            uncertain(pending.removeFirst(), Uncertainty.LEADER_CHANGED, leader, term);
        }
    }

    private void notApplied(Pending write, @Nullable NodeId leader, long term) {
        observer.writeRefused(Refusal.NOT_LEADER);
        write.reply.accept(new WriteResult.NotApplied(Refusal.NOT_LEADER, leader, term));
    }

    /**
     * Caps the deadlines of all pending writes. A former leader that does not learn their outcomes soon probably never
     * will.
     */
    public void leadershipLost(long deadlineTick) {
        for (Pending write : pending) {
            write.leaderChanged = true;
            write.deadlineTick = Math.min(write.deadlineTick, deadlineTick);
        }
    }

    public void expire(long tick, @Nullable NodeId leader, long term) {
        Iterator<Pending> iterator = pending.iterator();
        while (iterator.hasNext()) {
            Pending write = iterator.next();
            if (write.deadlineTick <= tick) {
                iterator.remove();
                Uncertainty reason = write.leaderChanged ? Uncertainty.LEADER_CHANGED : Uncertainty.COMMIT_TIMEOUT;
                uncertain(write, reason, leader, term);
            }
        }
    }

    public void stop(long term) {
        while (!pending.isEmpty()) {
            uncertain(pending.removeFirst(), Uncertainty.STOPPED, null, term);
        }
    }

    private void uncertain(Pending write, Uncertainty reason, @Nullable NodeId leader, long term) {
        observer.writeUncertain(reason);
        write.reply.accept(new WriteResult.Unknown(reason, leader, term));
    }
}
