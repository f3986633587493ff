package io.balsa.peer.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.Holder;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Consistency;
import io.balsa.node.LockWait;
import io.balsa.node.PeerLink;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.StallGuard;
import io.balsa.node.Timeouts;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import io.balsa.raft.NodeId;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Both ends of forwarding, on one thread whose timers the test drives. */
@Timeout(120)
final class ForwardingNodeTest {
    private static final long PATIENT = 600_000;
    private static final WriteResult APPLIED = new WriteResult.Applied(new Outcome.Written(5, 1, 5, null), 9, 7);
    private static final ByteBuffer SMALL = put(1, false);
    private static final ByteBuffer LARGE = put(1 << 20, false);
    private static final ByteBuffer RENEWAL = CommandCodec.encode(new LeaseCommand.KeepAlive(4, 0));
    private static final ByteBuffer COMBINED_RENEWAL = CommandCodec.withCaller(
            Credential.ofToken(new byte[32]), CommandCodec.encode(new LeaseCommand.KeepAliveAll(List.of(4L, 5L))));
    private static final QueryResult HELD = new QueryResult.QueueEntry(
            9,
            4,
            3_000,
            2_000,
            new Holder(Key.of(new byte[] {'j'}), 4, ByteBuffer.wrap(new byte[] {1}), 3_000, 2_000, List.of(), null));

    private final EmbeddedChannel thread = new EmbeddedChannel();
    private final StubNode follower = new StubNode(1);
    private final StubNode leader = new StubNode(2);
    private final StubNode successor = new StubNode(3);
    private final TestLink link = new TestLink(leader, thread.eventLoop());
    private final Map<NodeId, PeerLink> links =
            new HashMap<>(Map.of(leader.id, link, successor.id, new TestLink(successor, thread.eventLoop())));
    private final AtomicBoolean hasMemory = new AtomicBoolean(true);
    private final StallGuard guard = new StallGuard(Timeouts.STANDARD);
    private final ForwardingNode node =
            new ForwardingNode(follower, thread.eventLoop(), guard, links::get, hasMemory::get);
    private final List<WriteResult> results = new ArrayList<>();

    private static ByteBuffer put(int bytes, boolean returnsPrevious) {
        return CommandCodec.encode(new Command.Put(
                Key.of(new byte[] {'k'}), ByteBuffer.allocate(bytes), Precondition.NONE, returnsPrevious));
    }

    private void write(int count, ByteBuffer command) {
        for (int i = 0; i < count; i++) {
            node.write(command, PATIENT, results::add);
        }
        ticks(1);
    }

    private void ticks(int count) {
        thread.freezeTime();
        for (int i = 0; i < count; i++) {
            thread.advanceTimeBy(10, TimeUnit.MILLISECONDS);
            thread.runPendingTasks();
        }
    }

    @Test
    void writesOfOneLoopIterationShareOneRequestFrameAndOneResultFrame() {
        leader.result = APPLIED;
        node.write(new WriteRequest(SMALL, 57, PATIENT), results::add);
        write(999, SMALL);
        assertThat(results).hasSize(1_000).containsOnly(APPLIED);
        assertThat(List.of(link.requestFrames, link.resultFrames)).containsOnly(1);
        assertThat(leader.writes.get(0).since()).isEqualTo(57);
        assertThat(leader.writes).extracting(StubNode.Write::command).containsOnly(SMALL);
        ticks(2);
        assertThat(thread.runScheduledPendingTasks()).as("no timer while idle").isEqualTo(-1);
    }

    @Test
    void writesThatAreSubmittedTogetherShareAFrameEvenIfTheLoopRunsMeanwhile() {
        leader.result = APPLIED;
        node.submitTogether(() -> {
            write(1, SMALL);
            write(1, SMALL);
        });
        ticks(1);
        assertThat(results).containsExactly(APPLIED, APPLIED);
        assertThat(link.requestFrames).isEqualTo(1);
    }

    @Test
    void inFlightBytesAreBoundedAndSmallWritesBypassLargeOnes() {
        write(70, LARGE);
        assertThat(leader.writes).hasSize(2);
        assertThat(results).hasSize(6).containsOnly(new WriteResult.NotApplied(Refusal.BUSY, leader.id, 7));
        write(1, SMALL);
        assertThat(leader.writes).hasSize(3);
        leader.writes.get(0).reply().accept(APPLIED);
        ticks(1);
        assertThat(leader.writes).hasSize(4);
    }

    @Test
    void writeIsForwardedOnlyAfterMemoryForItsResponseIsReserved() {
        hasMemory.set(false);
        write(100, put(1, true));
        assertThat(leader.writes).isEmpty();
        hasMemory.set(true);
        ticks(1);
        assertThat(leader.writes).hasSize(11); // 16 MiB, at 1.5 MiB for each previous value.
    }

    @Test
    void leaseRenewalBypassesTheInFlightLimit() {
        write(9_000, SMALL);
        assertThat(leader.writes).hasSize(8_192);
        write(1, RENEWAL);
        assertThat(leader.writes).hasSize(8_193);
    }

    @Test
    void afterALostConnectionOnlyUnsentWritesAreRetried() {
        write(3, LARGE);
        link.state = PeerLink.State.CLOSED;
        follower.leader = successor.id;
        ticks(5);
        assertThat(results).hasSize(2).hasOnlyElementsOfType(WriteResult.Unknown.class);
        assertThat(successor.writes).hasSize(1);
    }

    @Test
    void afterALeaderChangeRejectedWritesAreRetriedAndUnansweredOnesHaveUnknownOutcome() {
        write(2, SMALL);
        follower.leader = successor.id;
        successor.result = APPLIED;
        WriteResult rejection = new WriteResult.NotApplied(Refusal.NOT_LEADER, successor.id, 8);
        leader.writes.get(0).reply().accept(rejection);
        ticks(60);
        leader.writes.get(1).reply().accept(rejection);
        ticks(5);
        assertThat(results)
                .containsExactly(APPLIED, new WriteResult.Unknown(Uncertainty.LEADER_CHANGED, successor.id, 7));
        assertThat(successor.writes).hasSize(1);
    }

    @Test
    void renewalsAreForwardedAgainAfterTheLeaderDies() {
        write(1, RENEWAL);
        write(1, COMBINED_RENEWAL);
        link.state = PeerLink.State.CLOSED;
        links.remove(leader.id);
        ticks(20);
        follower.leader = successor.id;
        successor.result = APPLIED;
        ticks(3);
        assertThat(results).containsExactly(APPLIED, APPLIED);
    }

    @Test
    void renewalDoesNotWaitForALeaderThatHangsAndIsReplaced() {
        write(1, RENEWAL);
        write(1, SMALL);
        follower.leader = successor.id;
        successor.result = APPLIED;
        ticks(4);
        assertThat(results).containsExactly(APPLIED);
        leader.writes.get(0).reply().accept(new WriteResult.NotApplied(Refusal.NOT_LEADER, successor.id, 8));
        ticks(60);
        assertThat(results).hasSize(2).last().isInstanceOf(WriteResult.Unknown.class);
        assertThat(successor.writes).extracting(StubNode.Write::command).containsExactly(RENEWAL);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER_CHANGED", "STOPPED"})
    void renewalIsForwardedAgainIfTheLeaderDoesNotKnowItsOutcome(Uncertainty reason) {
        WriteResult unknown = new WriteResult.Unknown(reason, null, 8);
        leader.result = unknown;
        write(1, RENEWAL);
        write(1, SMALL);
        leader.result = APPLIED;
        ticks(3);
        assertThat(results).containsExactly(unknown, APPLIED);
    }

    @Test
    void formerLeaderForwardsItsOwnRenewalOnlyIfItHasASuccessor() {
        follower.leader = follower.id;
        write(2, RENEWAL);
        WriteResult unknown = new WriteResult.Unknown(Uncertainty.LEADER_CHANGED, null, 8);
        follower.leader = null;
        follower.writes.get(0).reply().accept(unknown);
        follower.leader = successor.id;
        successor.result = APPLIED;
        follower.writes.get(1).reply().accept(unknown);
        ticks(3);
        assertThat(results).containsExactly(unknown, APPLIED);
    }

    @Test
    void renewalThatWasSentIsNeverReportedAsNotApplied() {
        write(1, RENEWAL);
        link.state = PeerLink.State.CLOSED;
        links.clear();
        ticks(300);
        assertThat(results).containsExactly(new WriteResult.Unknown(Uncertainty.LEADER_CHANGED, null, 7));
    }

    @Test
    void writeFailsAsNotAppliedWhenThereIsNoConnectionToTheLeader() {
        links.clear();
        write(1, SMALL);
        ticks(300);
        assertThat(results).containsExactly(new WriteResult.NotApplied(Refusal.NO_LEADER, null, 7));
    }

    @Test
    void timedOutWriteHasUnknownOutcomeOnlyIfItWasSent() throws InterruptedException {
        for (int i = 0; i < 3; i++) {
            node.write(LARGE, 1, results::add);
        }
        while (results.size() < 3) {
            ticks(10);
            Thread.sleep(20);
        }
        WriteResult unknown = new WriteResult.Unknown(Uncertainty.COMMIT_TIMEOUT, leader.id, 7);
        assertThat(results).containsExactly(new WriteResult.NotApplied(Refusal.BUSY, leader.id, 7), unknown, unknown);
        write(1, LARGE);
        assertThat(leader.writes).as("the window stays closed").hasSize(2);
    }

    @Test
    void closeFailsUnsentWritesAsNotAppliedAndForwardedOnesWithUnknownOutcome() {
        write(3, LARGE);
        node.close();
        write(1, SMALL);
        WriteResult stopping = new WriteResult.NotApplied(Refusal.STOPPING, leader.id, 7);
        WriteResult stopped = new WriteResult.Unknown(Uncertainty.STOPPED, leader.id, 7);
        assertThat(results).containsExactly(stopping, stopping, stopped, stopped);
    }

    @Test
    void writesWaitUntilTheLeaderAcceptsTheLink() {
        link.state = PeerLink.State.NEGOTIATING;
        leader.result = APPLIED;
        write(20, SMALL);
        ticks(1);
        assertThat(link.requestFrames).isZero();
        link.state = PeerLink.State.OPEN;
        ticks(2);
        assertThat(results).hasSize(20).containsOnly(APPLIED);
    }

    /** An outcome without an encoding would halt the leader. */
    @Test
    void everyKindOfOutcomeReachesTheFollower() throws ReflectiveOperationException {
        Map<Class<?>, Object> samples = Map.of(
                long.class,
                5L,
                int.class,
                3,
                boolean.class,
                true,
                String.class,
                "why",
                List.class,
                List.of(),
                Key.class,
                Key.of(new byte[] {'k'}),
                ByteBuffer.class,
                ByteBuffer.allocate(1),
                Outcome.AccessChanged.Result.class,
                Outcome.AccessChanged.Result.CREATED,
                HistoryStatus.class,
                new HistoryStatus(true, 1, 2, 3, 4, 5, 6, 7));
        for (Class<?> kind : Outcome.class.getPermittedSubclasses()) {
            if (kind != Outcome.MembershipRecorded.class) { // Not the outcome of a command.
                Constructor<?> constructor = kind.getConstructors()[0];
                Object[] fields = Arrays.stream(constructor.getParameterTypes())
                        .map(samples::get)
                        .toArray();
                leader.result = new WriteResult.Applied((Outcome) constructor.newInstance(fields), 9, 7);
                write(1, SMALL);
                assertThat(results).last().isEqualTo(leader.result);
            }
        }
    }

    @Test
    void lockWaitIsForwarded() {
        List<ReadResult> waits = new ArrayList<>();
        leader.found = HELD;
        node.awaitLock(4, LockWait.CLIENT_RENEWED, 0, waits::add);
        ticks(1);
        assertThat(waits).containsExactly(new ReadResult.Served(HELD, Consistency.LINEARIZABLE, leader.id, 7));
    }

    @Test
    void forwardedWriteWithAnInvalidLengthIsRejectedBeforeItReachesTheLeadersRaftNode() {
        for (int length : List.of(-1, 0, 1 << 30)) {
            ByteBuffer frame = ByteBuffer.allocate(25).put(8, Call.WRITE).putInt(21, length);
            assertThatThrownBy(() -> link.send(frame)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThat(leader.writes).isEmpty();
    }

    @Test
    void stalledFollowerRejectsUnsentWritesAndEndsSentOnesAtTheirDeadline() {
        write(1, SMALL);
        node.write(SMALL, PATIENT, results::add);
        long now = System.nanoTime();
        while (!guard.rejectsRequests()) {
            now += TimeUnit.MILLISECONDS.toNanos(StallGuard.CHECK_MILLIS);
            guard.check(now, follower.status());
        }
        assertThat(results).containsExactly(new WriteResult.NotApplied(Refusal.NO_LEADER, null, 7));
        guard.check(now + TimeUnit.MILLISECONDS.toNanos(PATIENT), follower.status());
        leader.writes.get(0).reply().accept(APPLIED);
        ticks(2);
        assertThat(results).hasSize(2).endsWith(new WriteResult.Unknown(Uncertainty.COMMIT_TIMEOUT, null, 7));
        assertThat(leader.writes).hasSize(1);
    }
}
