package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Consistency;
import io.balsa.node.Observer;
import io.balsa.node.ReadResult;
import io.balsa.node.StorageException;
import io.balsa.node.VoterRecorder;
import io.balsa.node.WriteResult;
import io.balsa.raft.EntryId;
import io.balsa.raft.Envelope;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Membership;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What one of three voters does while its log is flushed in the background. */
final class BackgroundFlushTest {
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId PEER = new NodeId(2);
    private static final NodeId THIRD = new NodeId(3);
    private static final Key KEY = Key.of("key");
    private static final ByteBuffer PUT =
            CommandCodec.encode(new Command.Put(KEY, ByteBuffer.allocate(1), Precondition.NONE, false));

    private final MemoryLog log = new MemoryLog();
    private final List<String> events = new ArrayList<>();
    private final List<Envelope> responses = new ArrayList<>();
    private final VoterRecorder voters = new VoterRecorder() {
        @Override
        public void recordVoters(Membership membership) {}

        @Override
        public void awaitRecorded() {
            events.add("stored " + log.last().index());
        }
    };
    private long nowMillis;
    private boolean isThirdDown;
    private boolean hasThirdLostItsLog;
    private final RaftLoop loop = TestLoop.of(
            new KvStateMachine(new MemoryState()),
            log,
            voters,
            sent -> sent.forEach(this::sent),
            Observer.NONE,
            () -> nowMillis * 1_000_000,
            SELF,
            PEER,
            THIRD);

    /** Records a message, and responds to it as a peer with an instant disk. */
    private void sent(Envelope envelope) {
        Message message = envelope.message();
        switch (message) {
            case Message.LogLost _ -> events.add("reported the loss");
            case Message.AppendEntries append
            when hasThirdLostItsLog && envelope.to().equals(THIRD) ->
                respond(
                        envelope,
                        new Message.AppendEntriesReply(
                                append.term(), false, 0, append.prevLog().index(), EntryId.NONE, append.round()));
            case Message.AppendEntriesReply reply ->
                events.add("acknowledged " + reply.matchIndex() + " in round " + reply.round());
            case Message.AppendEntries append -> {
                long last = append.prevLog().index() + append.entries().size();
                if (!append.entries().isEmpty() && envelope.to().equals(PEER)) {
                    events.add("sent " + last);
                }
                respond(
                        envelope,
                        new Message.AppendEntriesReply(append.term(), true, last, 0, EntryId.NONE, append.round()));
            }
            case Message.ReadIndex read -> respond(envelope, new Message.ReadIndexReply(read.term(), read.id(), 1));
            case Message.PreVote _ -> respond(envelope, new Message.PreVoteReply(message.term(), true));
            default -> respond(envelope, new Message.RequestVoteReply(message.term(), true));
        }
    }

    private void respond(Envelope request, Message response) {
        if (!(isThirdDown && request.to().equals(THIRD))) {
            responses.add(new Envelope(request.to(), SELF, response));
        }
    }

    /** Runs the loop until it is idle, and returns what it did. */
    private List<String> run(Input... inputs) {
        events.clear();
        boolean more = loop.turn(List.of(inputs));
        while (more || !responses.isEmpty()) {
            List<Envelope> received = List.copyOf(responses);
            responses.clear();
            more = loop.turn(List.of(node -> node.receive(received)));
        }
        return List.copyOf(events);
    }

    private List<String> endFlush() {
        log.isFlushDone = true;
        return run();
    }

    private void lead() {
        while (!loop.status().isLeader()) {
            run(RaftLoop::tick);
        }
        log.defersAppends = true;
    }

    private void follow() {
        run(append(1, 1, 0));
        log.defersAppends = true;
    }

    private static Input append(long term, long index, long round) {
        Message message = new Message.AppendEntries(
                term,
                new EntryId(index - 1, index == 1 ? 0 : 1),
                List.of(new LogEntry(index, term, PUT.duplicate())),
                1,
                round);
        return node -> node.receive(List.of(new Envelope(PEER, SELF, message)));
    }

    private Input put() {
        return put(1);
    }

    private Input put(int valueBytes) {
        Command put = new Command.Put(KEY, ByteBuffer.allocate(valueBytes), Precondition.NONE, false);
        return node -> node.write(
                CommandCodec.encode(put),
                1_000,
                result -> events.add("applied " + ((WriteResult.Applied) result).index()));
    }

    private Input get(Consistency consistency) {
        return node -> node.read(
                new Query.Get(KEY),
                consistency,
                1_000,
                result -> events.add(
                        "read revision " + ((ReadResult.Served) result).result().revision()));
    }

    @Test
    void leaderAppliesWhatBothFollowersHaveFlushed() {
        lead();
        assertThat(run(put())).containsExactly("sent 2", "applied 2");
        assertThat(run(put())).containsExactly("sent 3", "applied 3");
        for (Consistency consistency : Consistency.values()) {
            assertThat(run(get(consistency))).containsExactly("read revision 2");
        }
        assertThat(endFlush()).containsExactly("stored 2");
        assertThat(endFlush()).containsExactly("stored 3");
    }

    @Test
    void commitsWaitForALeaderWhoseDiskIsFarBehind() {
        lead();
        run(put());
        assertThat(run(put(600 << 10))).containsExactly("sent 3", "applied 3");
        assertThat(run(put(600 << 10))).containsExactly("sent 4");
        assertThat(endFlush()).containsExactly("stored 2");
        assertThat(endFlush()).containsExactly("stored 4", "applied 4");
        assertThat(run(put())).containsExactly("sent 5", "applied 5");
    }

    @Test
    void leaderThatIsAheadOfItsDiskWaitsForItAfterAnElectionTimeout() {
        lead();
        run(put());
        nowMillis += 149;
        assertThat(run(put())).containsExactly("sent 3", "applied 3");
        nowMillis++;
        assertThat(run()).containsExactly("stored 2");
    }

    @Test
    void failedFlushEndsTheLoopOfALeaderThatDidNotNeedIt() {
        lead();
        assertThat(run(put())).contains("applied 2");
        log.failure = new StorageException("I/O error");
        assertThatThrownBy(this::endFlush).isSameAs(log.failure);
    }

    @Test
    void leaderStoresWhatItHasAppliedWhenItStepsDown() {
        lead();
        run(put());
        run(put());
        while (loop.status().isLeader()) {
            loop.turn(List.of(RaftLoop::tick)); // Delivers no responses.
        }
        assertThat(log.last().index()).isEqualTo(3);
    }

    @Test
    void leaderStoresItsCopyBeforeAFollowerGivesUpItsStore() {
        lead();
        run(put());
        run(put());
        hasThirdLostItsLog = true;
        List<String> all = IntStream.range(0, 3 * loop.heartbeatTicks)
                .boxed()
                .flatMap(tick -> run(RaftLoop::tick).stream())
                .toList();
        assertThat(all).startsWith("stored 2", "stored 3", "reported the loss");
    }

    @Test
    void leaderWithOneFollowerServesReadsButCommitsOnlyAfterItsFlush() {
        lead();
        isThirdDown = true;
        assertThat(run(put())).containsExactly("sent 2");
        assertThat(run(put())).containsExactly("sent 3");
        for (Consistency consistency : Consistency.values()) {
            assertThat(run(get(consistency))).containsExactly("read revision 0");
        }
        assertThat(endFlush()).containsExactly("stored 2", "applied 2");
        assertThat(run(get(Consistency.LINEARIZABLE))).containsExactly("read revision 1");
        assertThat(endFlush()).containsExactly("stored 3", "applied 3");
    }

    @Test
    void followerAcknowledgesOnlyWhatEachFlushCovers() {
        follow();
        assertThat(run(append(1, 2, 0))).isEmpty();
        assertThat(run(append(1, 3, 1))).containsExactly("acknowledged 1 in round 1");
        assertThat(run(get(Consistency.LINEARIZABLE))).containsExactly("read revision 1");
        assertThat(endFlush()).containsExactly("stored 2", "acknowledged 2 in round 1");
        assertThat(endFlush()).containsExactly("stored 3", "acknowledged 3 in round 1");
    }

    @Test
    void followerRespondsOncePerHeartbeatIntervalWithoutANewRound() {
        follow();
        run(append(1, 2, 0));
        IntStream.range(0, loop.heartbeatTicks).forEach(tick -> run(RaftLoop::tick));
        assertThat(run(append(1, 3, 0), append(1, 4, 0))).containsExactly("acknowledged 1 in round 0");
    }

    @Test
    void newTermWaitsForTheFlushAndDropsItsAcknowledgement() {
        follow();
        run(append(1, 2, 5));
        assertThat(run(append(2, 3, 0))).containsExactly("stored 2", "stored 3", "acknowledged 3 in round 0");
    }

    @Test
    void entryThatReplacesAFlushingOneIsWrittenAfterIt() {
        follow();
        run(append(1, 2, 0));
        assertThat(run(append(2, 2, 0))).containsExactly("stored 2", "stored 2", "acknowledged 2 in round 0");
        assertThat(log.last()).isEqualTo(new EntryId(2, 2));
    }

    /** The heartbeat interval is 50 ms, and the election timeout 150 ms. */
    @ParameterizedTest
    @CsvSource({"2, 100", "60, 120", "5000, 150"})
    void loopWaitsForAnOverdueFlush(long previousMillis, long overdueMillis) {
        lead();
        isThirdDown = true;
        run(put());
        log.flushNanos = previousMillis * 1_000_000;
        endFlush();
        run(put());
        nowMillis += overdueMillis - 1;
        assertThat(run()).isEmpty();
        nowMillis++;
        assertThat(run()).containsExactly("stored 3", "applied 3");
    }

    @Test
    void failedFlushEndsTheLoopWithoutAnAcknowledgement() {
        follow();
        run(append(1, 2, 0));
        log.failure = new StorageException("I/O error");
        assertThatThrownBy(this::endFlush).isSameAs(log.failure);
        assertThat(events).isEmpty();
    }
}
