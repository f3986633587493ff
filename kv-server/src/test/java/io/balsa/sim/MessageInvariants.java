package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.raft.EntryId;
import io.balsa.raft.Envelope;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Member;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.balsa.raft.RaftConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks that outgoing messages rely only on durable state, and that their size and number are bounded. */
final class MessageInvariants implements Checks {
    private static final int EVENTS_PENDING_MAX = 20_000;

    /** The appends that a leader has sent to a follower since that follower's last response. */
    private static final class InFlight {
        long term;
        String directoryId = "";
        long messages;
        long sinceMicros;
    }

    private record Link(NodeId from, NodeId to) {}

    private record Vote(String directoryId, long term) {}

    private final Simulation simulation;
    private final Map<Vote, NodeId> votes = new HashMap<>();
    private final Map<Link, InFlight> inFlight = new HashMap<>();

    MessageInvariants(Simulation simulation) {
        this.simulation = simulation;
    }

    @Override
    public void sending(SimulatedServer server, Envelope envelope) {
        Message message = envelope.message();
        HardState durable = server.disk.hardState();
        if (message instanceof Message.RequestVote request) {
            checkRequestVote(server, request);
        } else if (!(message instanceof Message.PreVote) && !(message instanceof Message.PreVoteReply)) {
            require(
                    message.term() <= durable.currentTerm(),
                    "DurableBeforeSend",
                    "%s, but the disk has %s",
                    envelope,
                    durable);
        }
        switch (message) {
            case Message.RequestVoteReply reply
            when reply.voteGranted() -> checkVote(server, reply.term(), envelope.to());
            case Message.AppendEntries request -> {
                checkVote(server, request.term(), server.id);
                checkAppendEntries(server, envelope, request);
            }
            case Message.AppendEntriesReply reply
            when reply.success() -> checkAcknowledgement(server, envelope, reply.matchIndex());
            case Message.InstallSnapshot request -> {
                checkVote(server, request.term(), server.id);
                simulation.committed.checkSnapshot(server.id.toString(), request.lastIncluded());
                checkSnapshotIsNeeded(server, envelope);
            }
            case Message.InstallSnapshotReply reply
            when reply.matchIndex() > 0 -> checkAcknowledgement(server, envelope, reply.matchIndex());
            default -> {}
        }
    }

    /**
     * Checks that the advertised log is durable. The candidate's own vote need not be durable until it becomes leader.
     * A queued request is obsolete if the server has since stored entries of that term or a later one.
     */
    private static void checkRequestVote(SimulatedServer server, Message.RequestVote request) {
        require(
                request.lastLog().equals(server.disk.last())
                        || server.disk.last().term() >= request.term(),
                "DurableBeforeSend",
                "%s advertises a log up to %s, but the disk ends at %s",
                server.id,
                request.lastLog(),
                server.disk.last());
    }

    private void checkVote(SimulatedServer server, long term, NodeId candidate) {
        HardState durable = server.disk.hardState();
        // A durable later term also prevents a second vote in this one.
        require(
                durable.currentTerm() > term || (durable.currentTerm() == term && candidate.equals(durable.votedFor())),
                "DurableBeforeSend",
                "%s votes for %s in term %d, but its disk has %s",
                server.id,
                candidate,
                term,
                durable);
        NodeId first = votes.putIfAbsent(new Vote(server.directoryId, term), candidate);
        require(
                first == null || first.equals(candidate),
                "OneVotePerTerm",
                "%s votes for %s and %s in term %d",
                server.id,
                first,
                candidate,
                term);
    }

    private void checkAppendEntries(SimulatedServer server, Envelope envelope, Message.AppendEntries request) {
        require(
                request.leaderCommit() <= simulation.committed.lastIndex(),
                "CommittedIsOnAMajority",
                "%s has a commit index above the %d committed entries",
                envelope,
                simulation.committed.lastIndex());
        RaftConfig config = simulation.faults.config;
        long bytes = request.entries().stream().mapToLong(LogEntry::sizeBytes).sum();
        require(
                bytes <= config.messageBytesMax() || request.entries().size() == 1,
                "MessagesAreBounded",
                "%s sends %d bytes in %d entries",
                server.id,
                bytes,
                request.entries().size());
        long expected = request.prevLog().index() + 1;
        for (LogEntry entry : request.entries()) {
            require(entry.index() == expected++, "NoHoleInTheLog", "%s", envelope);
        }
    }

    private void checkAcknowledgement(SimulatedServer server, Envelope envelope, long matchIndex) {
        long term = envelope.message().term();
        if (server.disk.hardState().currentTerm() > term) {
            return; // A newer leader may have replaced these entries in the same turn.
        }
        require(
                matchIndex <= server.disk.last().index(),
                "DurableBeforeSend",
                "%s, but the disk ends at %s",
                envelope,
                server.disk.last());
        SimulatedServer.Incarnation leader = simulation.server(envelope.to()).process();
        if (matchIndex > 0
                && matchIndex >= server.disk.lastCompacted().index()
                && leader != null
                && leader.raft.isLeader()
                && leader.raft.currentTerm() == term) {
            EntryId acked = server.disk.idAt(matchIndex);
            require(
                    leader.raft.contains(acked),
                    "AcknowledgementMatchesLeader",
                    "%s acknowledges %s, which is not in the log of leader %s",
                    server.id,
                    acked,
                    envelope.to());
        }
    }

    private static void checkSnapshotIsNeeded(SimulatedServer server, Envelope envelope) {
        SimulatedServer.Incarnation process = server.process();
        require(
                process != null
                        && process.raft.replication().matchIndexOf(envelope.to())
                                < process.raft.lastCompacted().index(),
                "SnapshotOnlyWhereNeeded",
                "%s, but the receiver already has all compacted entries",
                envelope);
    }

    /** Detects message storms, which show as an ever-growing event queue. */
    @Override
    public void sent(SimulatedServer server, List<Envelope> envelopes) {
        require(
                simulation.scheduler.pending() < EVENTS_PENDING_MAX,
                "MessagesDoNotMultiply",
                "%d events are pending",
                simulation.scheduler.pending());
        for (Envelope envelope : envelopes) {
            if (envelope.message() instanceof Message.AppendEntries request
                    && !request.entries().isEmpty()) {
                checkWindow(server, envelope.to(), request.term());
            }
        }
    }

    /** Checks that an unresponsive follower is sent at most one window of appends, plus one probe per heartbeat. */
    private void checkWindow(SimulatedServer server, NodeId peer, long term) {
        InFlight inFlight = inFlight(server.id, peer);
        long now = simulation.scheduler.nowMicros();
        SimulatedServer.Incarnation process = server.process();
        Member member = process == null ? null : process.raft.membership().member(peer);
        String directoryId = member == null ? "" : member.directoryId();
        // Also reset the count after a wipe, because messages to the old disk never get a response.
        if (inFlight.term != term || !inFlight.directoryId.equals(directoryId) || inFlight.messages == 0) {
            inFlight.term = term;
            inFlight.directoryId = directoryId;
            inFlight.messages = 0;
            inFlight.sinceMicros = now;
        }
        inFlight.messages++;
        long heartbeats = (now - inFlight.sinceMicros) / server.heartbeatMicros();
        require(
                inFlight.messages <= simulation.faults.config.windowMessagesMax() + heartbeats + 2,
                "WindowsAreBounded",
                "%s has sent %d messages with entries to %s in %d us without a response",
                server.id,
                inFlight.messages,
                peer,
                now - inFlight.sinceMicros);
    }

    private InFlight inFlight(NodeId leader, NodeId peer) {
        return inFlight.computeIfAbsent(new Link(leader, peer), link -> new InFlight());
    }

    @Override
    public void received(SimulatedServer server, Envelope envelope) {
        if (envelope.message() instanceof Message.AppendEntriesReply
                || envelope.message() instanceof Message.InstallSnapshotReply) {
            inFlight(server.id, envelope.from()).messages = 0;
        }
    }
}
