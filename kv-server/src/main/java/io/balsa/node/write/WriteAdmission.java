package io.balsa.node.write;

import io.balsa.kv.IdempotencyLookup;
import io.balsa.kv.Outcome;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.ChangeResult;
import io.balsa.node.Observer;
import io.balsa.node.Refusal;
import io.balsa.node.Timeouts;
import io.balsa.node.TurnBudget;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteResult;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.Proposal;
import io.balsa.raft.Raft;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits writes and membership changes to the leader's log, or rejects them. A write may first wait for flow control
 * ({@link WritePacer}), for a leader ({@link HeldWrites}) or for a duplicate check ({@link IdempotentWrites}), and a
 * change for the voters ({@link UnconfirmedChanges}). Once it is in the log, {@link PendingWrites} tracks it. Used only by the Raft thread.
 */
public final class WriteAdmission implements IdempotentWrites.Listener {
    public final WritePacer pacer;

    private final Raft raft;
    private final Proposals proposals;
    private final PendingWrites writes;
    private final HeldWrites heldWrites;
    private final IdempotentWrites idempotentWrites;
    private final UnconfirmedChanges changes;
    private final Observer observer;
    private final LongSupplier nanoClock;

    private long tick;

    /** Why all new requests are rejected, or null. */
    private @Nullable Refusal closedBecause;

    public WriteAdmission(
            Raft raft,
            Proposals proposals,
            PendingWrites writes,
            Observer observer,
            LongSupplier nanoClock,
            Timeouts timeouts,
            TurnBudget budget) {
        this.raft = raft;
        this.proposals = proposals;
        this.writes = writes;
        this.observer = observer;
        this.nanoClock = nanoClock;
        int electionTicks = timeouts.electionMillisMax() / Timeouts.TICK_MILLIS;
        this.heldWrites = new HeldWrites(proposals, electionTicks);
        this.idempotentWrites = new IdempotentWrites(proposals, electionTicks);
        this.changes = new UnconfirmedChanges(raft);
        this.pacer = new WritePacer(raft, budget.work(), this::propose);
    }

    public void add(ByteBuffer command, long since, int timeoutTicks, Consumer<WriteResult> reply) {
        if (closedBecause != null) {
            reject(closedBecause, reply);
        } else {
            pacer.add(new WritePacer.Write(command, since, tick + timeoutTicks, reply), tick);
        }
    }

    /** Proposes the waiting writes that can proceed. Called once per iteration of the Raft loop, after its inputs. */
    public void proposeWaiting(KvStateMachine stateMachine) {
        proposals.activateVersions();
        heldWrites.propose(this::decided);
        idempotentWrites.decide(raft, stateMachine, tick, this);
        changes.resume(tick, this::changeDecided);
    }

    public void advance(int ticks) {
        tick += ticks;
        pacer.listingWindow.advance(ticks);
    }

    public void expire() {
        writes.expire(tick, raft.leader(), raft.currentTerm());
        heldWrites.expire(tick, this::decided);
        pacer.takeExpired(tick).forEach(write -> reject(Refusal.BUSY, write.reply()));
    }

    public void rejectNew(Refusal reason) {
        closedBecause = reason;
        changes.drain().forEach(change -> rejectChange(reason, change.reply()));
    }

    /** Completes all outstanding writes and rejects later ones. */
    public void stop() {
        rejectNew(Refusal.STOPPING);
        pacer.takeExpired(Long.MAX_VALUE).forEach(write -> reject(Refusal.STOPPING, write.reply()));
        writes.stop(raft.currentTerm());
        heldWrites.drain().forEach(write -> reject(Refusal.STOPPING, write.reply()));
        idempotentWrites.drain().forEach(write -> reject(Refusal.STOPPING, write.reply()));
    }

    /** Returns the number of writes that are not in the log yet. */
    public int size() {
        return heldWrites.size() + idempotentWrites.size() + pacer.size() + changes.size();
    }

    private void propose(WritePacer.Write write) {
        int timeoutTicks = (int) (write.deadlineTick() - tick);
        if (write.since() >= 0) {
            idempotentWrites.add(write.command(), write.since(), tick, timeoutTicks, write.reply());
            return;
        }
        heldWrites.propose(this::decided); // Earlier writes go first.
        Proposal proposal = proposals.propose(write.command());
        if (HeldWrites.isAwaitingLeader(proposal)) {
            heldWrites.add(write.command(), tick, timeoutTicks, write.reply());
        } else {
            decided(proposal, write.deadlineTick(), write.reply());
        }
    }

    @Override
    public void proposed(IdempotentWrites.Attempt attempt, Proposal proposal) {
        decided(proposal, attempt.deadlineTick(), attempt.reply());
    }

    @Override
    public void foundEarlierAttempt(IdempotentWrites.Attempt attempt, IdempotencyLookup lookup) {
        Outcome outcome = lookup.outcome();
        if (outcome == null) {
            unknown(Uncertainty.KEY_FORGOTTEN, attempt.reply());
        } else {
            attempt.reply().accept(new WriteResult.Applied(outcome, 0, raft.currentTerm()));
        }
    }

    @Override
    public void timedOut(IdempotentWrites.Attempt attempt) {
        unknown(Uncertainty.COMMIT_TIMEOUT, attempt.reply());
    }

    private void unknown(Uncertainty reason, Consumer<WriteResult> reply) {
        observer.writeUncertain(reason);
        reply.accept(new WriteResult.Unknown(reason, raft.leader(), raft.currentTerm()));
    }

    private void decided(HeldWrites.Held write, Proposal proposal) {
        decided(proposal, write.deadlineTick(), write.reply());
    }

    private void decided(Proposal proposal, long deadlineTick, Consumer<WriteResult> reply) {
        if (proposal instanceof Proposal.Accepted accepted) {
            writes.add(accepted.id(), nanoClock.getAsLong(), deadlineTick, reply);
        } else {
            reject(refusal(proposal), reply);
        }
    }

    private void reject(Refusal reason, Consumer<WriteResult> reply) {
        observer.writeRefused(reason);
        reply.accept(new WriteResult.NotApplied(reason, raft.leader(), raft.currentTerm()));
    }

    private static Refusal refusal(Proposal proposal) {
        return switch (proposal) {
            case Proposal.NotLeader notLeader -> notLeader.leader() == null ? Refusal.NO_LEADER : Refusal.NOT_LEADER;
            case Proposal.UnsupportedByMember _ -> Refusal.NOT_KNOWN_TO_ALL;
            case Proposal.Transferring _ -> Refusal.TRANSFERRING;
            case Proposal.Accepted _, Proposal.Busy _, Proposal.Unconfirmed _, Proposal.Rejected _ -> Refusal.BUSY;
        };
    }

    public void change(MembershipChange change, long expectedRevision, int timeoutTicks, Consumer<ChangeResult> reply) {
        if (closedBecause != null) {
            rejectChange(closedBecause, reply);
        } else {
            changeDecided(raft.changeMembership(change, expectedRevision), tick + timeoutTicks, reply);
        }
    }

    private void changeDecided(Proposal proposal, long deadlineTick, Consumer<ChangeResult> reply) {
        switch (proposal) {
            case Proposal.Accepted accepted ->
                writes.add(
                        accepted.id(),
                        nanoClock.getAsLong(),
                        deadlineTick,
                        result -> reply.accept(changeResult(result)));
            case Proposal.Unconfirmed unconfirmed -> changes.add(unconfirmed, deadlineTick, reply);
            case Proposal.Rejected rejected ->
                reply.accept(new ChangeResult.Rejected(rejected, raft.leader(), raft.currentTerm()));
            case Proposal.NotLeader _, Proposal.Transferring _, Proposal.Busy _, Proposal.UnsupportedByMember _ ->
                rejectChange(refusal(proposal), reply);
        }
    }

    private void rejectChange(Refusal reason, Consumer<ChangeResult> reply) {
        reply.accept(new ChangeResult.NotApplied(reason, raft.leader(), raft.currentTerm()));
    }

    private ChangeResult changeResult(WriteResult result) {
        if (result instanceof WriteResult.NotApplied refused) {
            return new ChangeResult.NotApplied(refused.reason(), refused.leader(), refused.term());
        }
        if (result instanceof WriteResult.Unknown unknown) {
            return new ChangeResult.Unknown(unknown.reason(), unknown.leader(), unknown.term());
        }
        return new ChangeResult.Changed(raft.membership(), raft.leader(), raft.currentTerm());
    }
}
