package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.MemoryState;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.ChangeResult;
import io.balsa.node.Observer;
import io.balsa.node.Refusal;
import io.balsa.raft.EntryId;
import io.balsa.raft.Envelope;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.balsa.raft.Proposal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The results of a removal of n3 that waits for n2's response. */
final class UnconfirmedChangesTest {
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);
    private static final int TIMEOUT_TICKS = 3;

    private final MemoryLog log = new MemoryLog();
    private final List<ChangeResult> results = new ArrayList<>();
    private final RaftLoop loop =
            TestLoop.of(new KvStateMachine(new MemoryState()), log, envelopes -> {}, new Observer() {}, SELF, N2, N3);

    private void receive(Message message) {
        loop.turn(List.of(loop -> loop.receive(List.of(new Envelope(N2, SELF, message)))));
    }

    private void acknowledge(long index, long round) {
        receive(new Message.AppendEntriesReply(1, true, index, 0, EntryId.NONE, round));
    }

    private void tick(int ticks) {
        for (int i = 0; i < ticks; i++) {
            loop.turn(List.of(RaftLoop::tick));
        }
    }

    @BeforeEach
    void leadAndRequestTheRemoval() {
        tick(200);
        receive(new Message.PreVoteReply(1, true));
        receive(new Message.RequestVoteReply(1, true));
        acknowledge(1, 0);
        MembershipChange removal = new MembershipChange.Remove(N3);
        loop.turn(List.of(loop -> loop.change(removal, MembershipChange.ANY_REVISION, TIMEOUT_TICKS, results::add)));
    }

    @Test
    void onlyAResponseToALaterHeartbeatConfirmsIt() {
        acknowledge(1, 0);
        assertThat(log.last().index()).isEqualTo(1);

        acknowledge(1, 1);
        acknowledge(2, 1);
        assertThat(results).singleElement().isInstanceOf(ChangeResult.Changed.class);
    }

    @Test
    void itIsRejectedForGoodAtItsTimeout() {
        tick(TIMEOUT_TICKS);
        acknowledge(1, 1);

        assertThat(results)
                .singleElement()
                .isInstanceOfSatisfying(
                        ChangeResult.Rejected.class,
                        rejected -> assertThat(rejected.proposal().reason())
                                .isEqualTo(Proposal.Reason.WOULD_COST_THE_QUORUM));
        assertThat(log.last().index()).isEqualTo(1);
    }

    @Test
    void itIsNotAppliedIfTheLeaderIsDeposed() {
        receive(new Message.AppendEntriesReply(2, false, 0, 1, EntryId.NONE, 1));

        assertThat(results).containsExactly(new ChangeResult.NotApplied(Refusal.NO_LEADER, null, 2));
    }

    @Test
    void itIsNotAppliedIfTheServerStops() {
        loop.stop();

        assertThat(results).containsExactly(new ChangeResult.NotApplied(Refusal.STOPPING, SELF, 1));
    }
}
