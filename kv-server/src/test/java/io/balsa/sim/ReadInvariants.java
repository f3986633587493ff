package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.raft.Envelope;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Checks that a leader gives a follower a current read index, and only on evidence from a majority. */
final class ReadInvariants implements Checks {
    private record Request(long sentMicros, long committedIndex) {}

    private record Contact(String fromDirectoryId, NodeId to, long term) {}

    private final Simulation simulation;
    private final Map<Long, Request> requests = new HashMap<>();
    private final Map<Contact, Long> lastContactMicros = new HashMap<>();
    private final Map<NodeId, Membership> membershipBeforeTurn = new HashMap<>();

    ReadInvariants(Simulation simulation) {
        this.simulation = simulation;
    }

    @Override
    public void received(SimulatedServer server, Envelope envelope) {
        Message message = envelope.message();
        if (message instanceof Message.ReadIndex || message instanceof Message.AppendEntriesReply) {
            lastContactMicros.put(
                    new Contact(envelope.directoryId(), server.id, message.term()), simulation.scheduler.nowMicros());
        }
    }

    @Override
    public void turnEnded(SimulatedServer server, SimulatedServer.Incarnation process, boolean completed) {
        membershipBeforeTurn.put(server.id, process.raft.membership());
    }

    @Override
    public void sending(SimulatedServer server, Envelope envelope) {
        if (envelope.message() instanceof Message.ReadIndex request) {
            requests.put(request.id(), new Request(simulation.scheduler.nowMicros(), simulation.committed.lastIndex()));
        } else if (envelope.message() instanceof Message.ReadIndexReply reply) {
            Request request = Objects.requireNonNull(requests.get(reply.id()));
            require(
                    request.committedIndex() <= reply.readIndex()
                            && reply.readIndex() <= simulation.committed.lastIndex(),
                    "ReadIndexIsFresh",
                    "%s, but %d entries were committed when it was requested",
                    envelope,
                    request.committedIndex());
            Raft raft = Objects.requireNonNull(server.process()).raft;
            // The membership may have changed in this turn, and a new leader may have reverted that change.
            require(
                    raft.currentTerm() > reply.term()
                            || hasQuorum(raft.membership(), envelope, request)
                            || hasQuorum(
                                    membershipBeforeTurn.getOrDefault(server.id, Membership.NONE), envelope, request),
                    "ReadsHaveAQuorum",
                    "%s, but no majority of %s has been heard from since the request",
                    envelope,
                    raft.membership());
        }
    }

    private boolean hasQuorum(Membership membership, Envelope reply, Request request) {
        int heard = 0;
        for (Member member : membership.members()) {
            Contact contact = new Contact(
                    member.directoryId(), reply.from(), reply.message().term());
            if (member.isVoter()
                    && (member.id().equals(reply.from())
                            || lastContactMicros.getOrDefault(contact, -1L) >= request.sentMicros())) {
                heard++;
            }
        }
        return 2 * heard > membership.voters().size();
    }
}
