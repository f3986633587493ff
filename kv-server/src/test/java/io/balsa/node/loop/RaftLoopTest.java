package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Consistency;
import io.balsa.node.Observer;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.Timeouts;
import io.balsa.node.Uncertainty;
import io.balsa.node.VoterRecorder;
import io.balsa.node.WriteResult;
import io.balsa.raft.EntryId;
import io.balsa.raft.Envelope;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Membership;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import io.balsa.raft.Vote;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** In which order a turn does what follows. */
final class RaftLoopTest {
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId LEADER = new NodeId(2);
    private static final ByteBuffer PUT = CommandCodec.encode(
            new Command.Put(Key.of("key"), ByteBuffer.wrap(new byte[] {1}), Precondition.NONE, false));

    /** What was done to disk and network, each with the entry up to which the state was then. */
    private final List<String> done = new ArrayList<>();

    private final KvStateMachine stateMachine = new KvStateMachine(new MemoryState());

    private final MemoryLog log = new MemoryLog() {
        @Override
        public void write(@Nullable HardState newHardState, List<LogEntry> newEntries) {
            super.write(newHardState, newEntries);
            note("written to " + last().index());
        }
    };

    private void note(String what) {
        done.add(what + ", applied to " + stateMachine.lastApplied());
    }

    private void sent(List<Envelope> envelopes) {
        for (Envelope envelope : envelopes) {
            if (envelope.message() instanceof Message.AppendEntriesReply reply) {
                note("acknowledged " + reply.matchIndex());
            }
        }
    }

    private RaftLoop loop(NodeId... voters) {
        return TestLoop.of(stateMachine, log, this::sent, new Observer() {}, voters);
    }

    /** What is done in a turn for these. */
    private List<String> turn(RaftLoop loop, Input... inputs) {
        done.clear();
        loop.turn(Arrays.asList(inputs));
        return List.copyOf(done);
    }

    private static Input appended(long index, long leaderCommit) {
        Message message = new Message.AppendEntries(
                1,
                new EntryId(index - 1, index == 1 ? 0 : 1),
                List.of(new LogEntry(index, 1, PUT.duplicate())),
                leaderCommit,
                1);
        return loop -> loop.receive(List.of(new Envelope(LEADER, SELF, message)));
    }

    /** The leader waits for the acknowledgement, and nobody for what a follower applies. */
    @Test
    void followerAcknowledgesAppendEntriesBeforeApplyingCommittedEntries() {
        RaftLoop follower = loop(SELF, LEADER, new NodeId(3));
        turn(follower, appended(1, 0));
        assertThat(turn(follower, appended(2, 1)))
                .containsExactly("written to 2, applied to 0", "acknowledged 2, applied to 0");
        assertThat(stateMachine.lastApplied()).isEqualTo(1);
    }

    /** A change of the voters that is committed without this server has a majority without it, so its old note does no harm. */
    @Test
    void followerPersistsTheVoterSetInParallelWithTheLogBeforeAcknowledging() {
        VoterRecorder notes = new VoterRecorder() {
            private boolean writing;

            @Override
            public void recordVoters(Membership membership) {
                writing = true;
                RaftLoopTest.this.note("begins to note " + membership.voters());
            }

            @Override
            public void awaitRecorded() {
                if (writing) {
                    RaftLoopTest.this.note("noted");
                }
                writing = false;
            }
        };
        RaftLoop follower = TestLoop.of(stateMachine, log, notes, this::sent, Observer.NONE, SELF, LEADER);
        assertThat(turn(follower, appended(1, 0)))
                .containsExactly(
                        "begins to note [n1, n2], applied to 0",
                        "written to 1, applied to 0",
                        "noted, applied to 0",
                        "acknowledged 1, applied to 0");
        assertThat(turn(follower, appended(2, 0)))
                .containsExactly("written to 2, applied to 0", "acknowledged 2, applied to 0");
    }

    /** Lest a reader wait for a flush, too. */
    @Test
    void followerWithPendingReadsAppliesCommittedEntriesBeforeWritingItsLog() {
        RaftLoop follower = loop(SELF, LEADER, new NodeId(3));
        turn(follower, appended(1, 0));
        assertThat(turn(
                        follower,
                        loop -> loop.read(new Query.Get(Key.of("key")), Consistency.LINEARIZABLE, 100, result -> {}),
                        appended(2, 1)))
                .containsExactly("written to 2, applied to 1", "acknowledged 2, applied to 1");
    }

    /** Its clients wait for what is applied. */
    @Test
    void leaderAppliesCommittedEntriesBeforeWritingItsLog() {
        RaftLoop leader = loop(SELF);
        while (!leader.status().isLeader()) {
            turn(leader, RaftLoop::tick);
        }
        while (stateMachine.lastApplied() == 0) {
            turn(leader); // Its no-op.
        }
        List<WriteResult> results = new ArrayList<>();
        long before = stateMachine.lastApplied();
        Input write = loop -> loop.write(PUT.duplicate(), 100, results::add);
        assertThat(turn(leader, write)).containsExactly("written to " + (before + 1) + ", applied to " + before);
        assertThat(turn(leader, write)).containsExactly("written to " + (before + 2) + ", applied to " + (before + 1));
        assertThat(results).hasSize(1);
    }

    private static Input leads(NodeId leader, long term) {
        Message heartbeat = new Message.AppendEntries(term, EntryId.NONE, List.of(), 0, 1);
        return loop -> loop.receive(List.of(new Envelope(leader, SELF, heartbeat)));
    }

    /** Who comes between two leaders is told who the next one is, as soon as that is known. */
    @Test
    void aWriteWaitsForTheNextLeader() {
        RaftLoop follower = loop(SELF, LEADER, new NodeId(3));
        List<WriteResult> results = new ArrayList<>();
        Input write = loop -> loop.write(PUT.duplicate(), 100, results::add);
        turn(follower, write);
        assertThat(results).isEmpty();
        assertThat(follower.status().pending().writes()).isEqualTo(1);
        turn(follower, leads(LEADER, 1));
        assertThat(results).containsExactly(new WriteResult.NotApplied(Refusal.NOT_LEADER, LEADER, 1));

        turn(follower, loop -> loop.connectionClosed(LEADER), write);
        assertThat(results).as("nobody is sent to a leader that is gone").hasSize(1);
        turn(follower, leads(new NodeId(3), 2));
        assertThat(results)
                .hasSize(2)
                .last()
                .isEqualTo(new WriteResult.NotApplied(Refusal.NOT_LEADER, new NodeId(3), 2));
        assertThat(follower.status().pending().writes()).isZero();
    }

    @Test
    void writeAwaitingALeaderIsProposedWhenItsServerBecomesLeader() {
        RaftLoop alone = loop(SELF);
        List<WriteResult> results = new ArrayList<>();
        turn(alone, loop -> loop.write(PUT.duplicate(), 1_000, results::add));
        while (results.isEmpty() && !alone.status().isLeader()) {
            turn(alone, RaftLoop::tick);
        }
        turn(alone);
        turn(alone);
        assertThat(results).singleElement().isInstanceOf(WriteResult.Applied.class);
    }

    /** An election takes as long as its timeout as a rule; then the client shall know, or sooner if it wants to. */
    @Test
    void writeAwaitingALeaderFailsAtTheEarlierOfDeadlineAndElectionTimeout() {
        RaftLoop cutOff = loop(SELF, LEADER, new NodeId(3));
        List<WriteResult> results = new ArrayList<>();
        turn(
                cutOff,
                loop -> loop.write(PUT.duplicate(), 1_000, results::add),
                loop -> loop.write(PUT.duplicate(), 10, results::add));
        List<Integer> answeredAtTick = new ArrayList<>();
        for (int tick = 1; results.size() < 2; tick++) {
            int before = results.size();
            turn(cutOff, RaftLoop::tick);
            if (results.size() > before) {
                answeredAtTick.add(tick);
            }
        }
        assertThat(answeredAtTick).containsExactly(10, Timeouts.LAN.electionMillisMax() / Timeouts.TICK_MILLIS);
        assertThat(results)
                .allSatisfy(result ->
                        assertThat(((WriteResult.NotApplied) result).reason()).isEqualTo(Refusal.NO_LEADER));
    }

    /** The log would take both, and if the first one's record was evicted between them, apply both. */
    @Test
    void retryOfAnInFlightIdempotentWriteSharesItsResultWithoutASecondLogEntry() {
        ByteBuffer once = CommandCodec.encode(new Command.Idempotent(
                new IdempotencyKey("order-7"),
                new Command.Put(Key.of("key"), ByteBuffer.wrap(new byte[] {1}), Precondition.NONE, false)));
        RaftLoop leader = loop(SELF);
        List<WriteResult> results = new ArrayList<>();
        Input attempt = loop -> loop.write(once.duplicate(), 0, 1_000, results::add);
        while (stateMachine.lastApplied() == 0) {
            turn(leader, RaftLoop::tick);
        }
        long before = log.last().index();
        turn(leader, attempt, attempt);
        assertThat(log.last().index()).isEqualTo(before + 1);
        while (results.size() < 2) {
            turn(leader, RaftLoop::tick);
        }
        assertThat(log.last().index()).isEqualTo(before + 1);
        assertThat(results)
                .extracting(result -> ((WriteResult.Applied) result).outcome())
                .containsOnly(new Outcome.Written(1, 1, 1, null));
    }

    /** Others lead by then, and nothing more can be learnt here. */
    @Test
    void writesAtAPartitionedLeaderSoonCompleteWithUnknownOutcome() {
        RaftLoop leader = loop(SELF, LEADER, new NodeId(3));
        while (!leader.status().role().equals("pre-candidate")) {
            turn(leader, RaftLoop::tick);
        }
        turn(leader, from(LEADER, new Message.PreVoteReply(1, true)));
        turn(leader, from(LEADER, new Message.RequestVoteReply(1, true)));
        assertThat(leader.status().isLeader()).isTrue();
        List<WriteResult> results = new ArrayList<>();
        turn(leader, loop -> loop.write(PUT.duplicate(), 1_000, results::add));
        int ticks = 0;
        for (; results.isEmpty(); ticks++) {
            turn(leader, RaftLoop::tick);
        }
        assertThat(results).containsExactly(new WriteResult.Unknown(Uncertainty.LEADER_CHANGED, null, 1));
        assertThat(ticks * Timeouts.TICK_MILLIS)
                .isBetween(Timeouts.LAN.electionMillisMin(), Timeouts.LAN.electionMillisMin() * 5 / 2);
    }

    private static Input from(NodeId sender, Message message) {
        return loop -> loop.receive(List.of(new Envelope(sender, SELF, message)));
    }

    @Test
    void writeAwaitingALeaderIsRejectedAtShutdown() {
        RaftLoop follower = loop(SELF, LEADER, new NodeId(3));
        List<WriteResult> results = new ArrayList<>();
        turn(follower, loop -> loop.write(PUT.duplicate(), 1_000, results::add));
        follower.stop();
        assertThat(results).containsExactly(new WriteResult.NotApplied(Refusal.STOPPING, null, 0));
    }

    @Test
    void missedTicksEndRequestsButStartNoElection() {
        RaftLoop follower = loop(SELF, LEADER, new NodeId(3));
        List<ReadResult> results = new ArrayList<>();
        turn(
                follower,
                appended(1, 0),
                loop -> loop.read(new Query.Get(Key.of("key")), Consistency.LINEARIZABLE, 100, results::add));
        turn(follower, loop -> loop.missedTicks(90), RaftLoop::tick);
        assertThat(results).isEmpty();
        turn(follower, loop -> loop.missedTicks(10), RaftLoop::tick);
        assertThat(results).containsExactly(new ReadResult.Refused(Refusal.TIMEOUT, LEADER, 1));
    }

    @Test
    void blockedLeaderReportsTrueAgesAndStepsDownAfterListeningInVain() {
        NodeId peer = new NodeId(2);
        RaftLoop leader = loop(SELF, peer);
        while (leader.status().role().equals("follower")) {
            turn(leader, RaftLoop::tick);
        }
        turn(leader, loop -> loop.receive(List.of(new Envelope(peer, SELF, new Message.PreVoteReply(1, true)))));
        turn(leader, loop -> loop.receive(List.of(new Envelope(peer, SELF, new Message.RequestVoteReply(1, true)))));
        for (int flushes = 1; flushes < 10; flushes++) {
            turn(leader, loop -> loop.missedTicks(39), RaftLoop::tick);
            assertThat(leader.status().members().get(1).sinceContactMillis()).isEqualTo(400L * flushes);
        }
        turn(leader, RaftLoop::tick);
        assertThat(leader.status().isLeader()).isFalse();
    }

    @Test
    void serverWhoseDiskIsNotInTheMembershipGivesThatAsItsReasonForRejectingVotes() {
        List<Vote.Verdict> verdicts = new ArrayList<>();
        Raft wiped = new Raft(
                SELF,
                "new",
                Membership.of(SELF, LEADER),
                Timeouts.LAN.toConfig(),
                new SplittableRandom(1),
                HardState.INITIAL,
                log,
                0);
        wiped.step(new Envelope(LEADER, SELF, new Message.PreVote(2, new EntryId(9, 1))));
        wiped.step(new Envelope(LEADER, SELF, new Message.RequestVote(2, new EntryId(9, 1), false)));
        wiped.takeReady(0).votes().forEach(vote -> verdicts.add(vote.verdict()));
        assertThat(verdicts).containsExactly(Vote.Verdict.DISK_REPLACED, Vote.Verdict.DISK_REPLACED);
    }

    @Test
    void fencedWriteBehindAnUnappliedReleaseIsRejected() {
        RaftLoop leader = loop(SELF);
        while (stateMachine.lastApplied() == 0) {
            turn(leader, RaftLoop::tick);
        }
        List<Outcome> outcomes = new ArrayList<>();
        Function<Command, Input> write = command -> loop -> loop.write(
                CommandCodec.encode(command), 100, result -> outcomes.add(((WriteResult.Applied) result).outcome()));
        Key lock = Key.of("lock");
        turn(leader, write.apply(new LeaseCommand.Acquire(lock, 600_000, 0, ByteBuffer.allocate(0))));
        turn(leader);
        long fence = outcomes.get(0).revision();

        turn(
                leader,
                write.apply(new LeaseCommand.Revoke(fence)),
                write.apply(
                        new Command.Fenced(lock, fence, new Command.Delete(Key.of("key"), Precondition.NONE, false))));
        turn(leader);

        assertThat(outcomes).last().isInstanceOf(Outcome.FenceLost.class);
    }
}
