package io.balsa.benchmarks.elections;

import io.balsa.benchmarks.jmh.MemoryStorage;
import io.balsa.raft.Envelope;
import io.balsa.raft.Membership;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.Ready;
import io.balsa.raft.Transition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs the same Raft core as Balsa's servers. The core has no switch for disabling a {@link RaftExtension}, so this class
 * emulates the absence of one by altering incoming and outgoing messages.
 */
final class RaftElector implements Elector {
    private static final int TICK_MILLIS = 20;
    private static final RaftConfig CONFIG = RaftConfig.ofTicks(
            Timing.FAILURE_TIMEOUT / TICK_MILLIS,
            2 * Timing.FAILURE_TIMEOUT / TICK_MILLIS,
            Timing.HEARTBEAT / TICK_MILLIS);

    /** A Raft message in transit. */
    record Rpc(Message message, boolean isRoutine) implements Payload {
        @Override
        public String toString() {
            long term = message.term();
            return switch (message) {
                case Message.PreVote _ -> "pre-vote for term " + term + "?";
                case Message.RequestVote _ -> "vote in term " + term + "?";
                case Message.PreVoteReply reply -> reply.voteGranted() ? "pre-vote" : "denied";
                case Message.RequestVoteReply reply -> reply.voteGranted() ? "vote" : "no vote";
                case Message.AppendEntries _ -> "leader of term " + term;
                case Message.AppendEntriesReply _ -> "ok";
                case Message.InstallSnapshot _,
                        Message.InstallSnapshotReply _,
                        Message.ReadIndex _,
                        Message.ReadIndexReply _,
                        Message.TimeoutNow _,
                        Message.LogLost _ -> String.valueOf(message);
            };
        }
    }

    private final Machine machine;
    private final MemoryStorage disk;
    private final Set<RaftExtension> extensions;
    private final NodeId self;
    private final List<NodeId> others;
    private final Raft raft;

    /** Whether the message being handled is a heartbeat, which makes its response routine too. */
    private boolean answersHeartbeat;

    /** Whether the core has requested pre-votes that this class intercepted. */
    private boolean preVoteIntercepted;

    /** The nodes that this node has not yet informed of its leadership. */
    private final TreeSet<NodeId> uninformed = new TreeSet<>();

    /** Creates a process that recovers its state from {@code disk}. */
    RaftElector(Machine machine, MemoryStorage disk, Set<RaftExtension> extensions) {
        this.machine = machine;
        this.disk = disk;
        this.extensions = extensions;
        this.self = new NodeId(machine.id());
        List<NodeId> voters = new ArrayList<>();
        for (int id = 1; id <= machine.nodes(); id++) {
            voters.add(new NodeId(id));
        }
        this.others = voters.stream().filter(voter -> !voter.equals(self)).toList();
        this.raft = new Raft(
                self, "", Membership.of(voters), CONFIG, machine.random().split(), disk.hardState(), disk, 0);
    }

    @Override
    public void start() {
        tick();
    }

    private void tick() {
        raft.tick();
        if (!extensions.contains(RaftExtension.CHECK_QUORUM) && raft.isLeader()) {
            pretendContact();
        }
        turn();
        machine.after(TICK_MILLIS, this::tick);
    }

    /** Disables check-quorum by faking a response from every follower that has no effect other than showing contact. */
    private void pretendContact() {
        for (NodeId other : others) {
            raft.step(new Envelope(other, self, new Message.InstallSnapshotReply(raft.currentTerm(), 0, false, 0, 0)));
        }
    }

    @Override
    public void receive(int from, Payload payload) {
        Message message = ((Rpc) payload).message();
        NodeId sender = new NodeId(from);
        if (!extensions.contains(RaftExtension.STICKINESS)) {
            if (message instanceof Message.PreVote request) {
                machine.send(from, new Rpc(replyByLogOnly(request), false));
                return;
            }
            if (message instanceof Message.RequestVote request) {
                // Mark it as part of a leadership transfer, for which the core votes despite a live leader.
                message = new Message.RequestVote(request.term(), request.lastLog(), true);
            }
        }
        answersHeartbeat = ((Rpc) payload).isRoutine();
        raft.step(new Envelope(sender, self, message));
        turn();
        answersHeartbeat = false;
    }

    /** Responds to a pre-vote by term and log alone, as a node without leader stickiness would. */
    private Message replyByLogOnly(Message.PreVote request) {
        boolean granted =
                request.term() > raft.currentTerm() && request.lastLog().isAtLeastAsUpToDateAs(raft.lastLog());
        return new Message.PreVoteReply(granted ? request.term() : raft.currentTerm(), granted);
    }

    /** Processes the core's output until none is left. */
    private void turn() {
        while (raft.hasReady(true)) {
            Ready ready = raft.takeReady(Long.MAX_VALUE);
            ready.transitions().forEach(this::note);
            send(ready.messages());
            disk.write(ready.hardState(), ready.entries());
            send(ready.messagesAfterWrite());
            raft.written();
            if (preVoteIntercepted) {
                preVoteIntercepted = false;
                winPreVote();
            }
        }
    }

    private void note(Transition transition) {
        boolean isCandidate = transition.role().equals("candidate");
        if (isCandidate) {
            machine.callsElection();
            uninformed.addAll(others);
        }
        if (isCandidate || transition.role().equals("leader")) {
            machine.note(transition.role() + " of term " + transition.term());
        } else if (transition.trigger() == Transition.Trigger.NO_MAJORITY_CONTACT) {
            machine.note("loses quorum, steps down");
        }
    }

    private void send(List<Envelope> envelopes) {
        for (Envelope envelope : envelopes) {
            if (envelope.message() instanceof Message.PreVote && !extensions.contains(RaftExtension.PRE_VOTE)) {
                preVoteIntercepted = true;
            } else {
                machine.send(
                        envelope.to().value(),
                        new Rpc(envelope.message(), isRoutine(envelope.to(), envelope.message())));
            }
        }
    }

    /** Disables pre-vote by faking a grant from every other node, so that the election starts immediately. */
    private void winPreVote() {
        for (NodeId other : others) {
            raft.step(new Envelope(other, self, new Message.PreVoteReply(raft.currentTerm() + 1, true)));
        }
    }

    /** Returns whether a message is a heartbeat or its response. A new leader's first AppendEntries is not one. */
    private boolean isRoutine(NodeId to, Message message) {
        return message instanceof Message.AppendEntries
                ? !uninformed.remove(to)
                : message instanceof Message.AppendEntriesReply && answersHeartbeat;
    }

    @Override
    public boolean leads() {
        return raft.isLeader();
    }

    @Override
    public int leader() {
        NodeId leader = raft.leader();
        return leader == null ? 0 : leader.value();
    }

    @Override
    public long fence() {
        return raft.currentTerm();
    }
}
