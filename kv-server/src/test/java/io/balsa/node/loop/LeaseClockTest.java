package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Observer;
import io.balsa.node.Transport;
import io.balsa.node.VoterRecorder;
import io.balsa.node.WriteResult;
import io.balsa.node.write.LeaseHold;
import io.balsa.raft.Envelope;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How time passes for the leases of a server that leads alone, on a clock of the test's own. */
final class LeaseClockTest {
    private static final NodeId SELF = new NodeId(1);
    private static final int TURN_MILLIS = 50;

    private final MemoryLog log = new MemoryLog();
    private final KvStateMachine stateMachine = new KvStateMachine(new MemoryState());
    private long millis = 1_000;

    private final Transport transport = envelopes -> {};

    private final RaftLoop loop = TestLoop.of(
            stateMachine, log, VoterRecorder.NONE, transport, new Observer() {}, () -> millis * 1_000_000, SELF);

    @BeforeEach
    void lead() {
        while (!loop.status().isLeader()) {
            pass(TURN_MILLIS);
        }
        pass(1_000);
    }

    private void pass(long duration) {
        for (long passed = 0; passed < duration; passed += TURN_MILLIS) {
            millis += TURN_MILLIS;
            loop.turn(List.of(RaftLoop::tick));
        }
    }

    /** The process does nothing for so long. */
    private void stall(long duration) {
        millis += duration;
    }

    private Outcome write(Command command) {
        List<WriteResult> results = new ArrayList<>();
        loop.turn(List.of(loop -> loop.write(CommandCodec.encode(command), 1_000, results::add)));
        loop.turn(List.of());
        return ((WriteResult.Applied) results.get(0)).outcome();
    }

    private long grant(long ttl) {
        return ((Outcome.Granted) write(new LeaseCommand.Grant(ttl))).lease();
    }

    private boolean isAlive(long lease) {
        Command put = new Command.Put(Key.of("k"), ByteBuffer.allocate(0), Precondition.NONE, false);
        return write(new Command.WithLease(lease, 0, put)) instanceof Outcome.Written;
    }

    @Test
    void leaseExpiresShortlyAfterItsTtlAndNotBefore() {
        long lease = grant(5_000);
        pass(4_950);
        assertThat(isAlive(lease)).isTrue();
        pass(200);
        assertThat(isAlive(lease)).isFalse();
    }

    @Test
    void leaderStallDoesNotExpireLeases() {
        long lease = grant(5_000);
        pass(1_000);
        stall(60_000);
        assertThat(isAlive(lease)).isTrue();
        pass(8_000);
        assertThat(write(new LeaseCommand.KeepAlive(lease, 0))).isInstanceOf(Outcome.Granted.class);
    }

    @Test
    void timeWhilePausedIsNotCounted() {
        long lease = grant(1_000);
        loop.leaseClock.setPaused(true);
        pass(1_500);
        loop.leaseClock.setPaused(false);
        pass(900);
        assertThat(isAlive(lease)).isTrue();
        pass(200);
        assertThat(isAlive(lease)).isFalse();
    }

    @Test
    void leasesDoNotExpireWhileAnEventLoopLags() {
        long lease = grant(5_000);
        List<Runnable> queued = lag();
        pass(30_000);
        assertThat(isAlive(lease)).isTrue();
        assertThat(hold().currentMillis()).isBetween(29_000L, 30_000L);

        catchUp(queued);
        pass(4_000);
        assertThat(isAlive(lease)).isTrue();
        assertThat(hold().currentMillis()).isZero();
        pass(2_200);
        assertThat(isAlive(lease)).isFalse();
        assertThat(hold().totalSeconds()).isBetween(30.0, 31.0);
    }

    @Test
    void laggingFollowersHoldTheClockWithinTheSameBudget() {
        long lease = grant(5_000);
        hold().setFollowersLagging(true);
        pass(44_000);
        assertThat(isAlive(lease)).isTrue();
        pass(2_000);
        assertThat(isAlive(lease)).isFalse();
    }

    @Test
    void followerMeasuresItsLag() {
        grant(60_000);
        long term = loop.status().term() + 1;
        follow(term);
        List<Runnable> queued = lag();
        followFor(1_100, term);
        assertThat(hold().isLagging()).isTrue();
        catchUp(queued);
        followFor(1_100, term);
        assertThat(hold().isLagging()).isFalse();
    }

    private void followFor(long duration, long term) {
        for (long passed = 0; passed < duration; passed += TURN_MILLIS) {
            millis += TURN_MILLIS;
            follow(term);
        }
    }

    @Test
    void eventLoopsThatAreMerelyBusyDelayNoExpiry() {
        long lease = grant(4_500);
        List<Runnable> queued = lag();
        for (int i = 0; i < 10; i++) {
            pass(450);
            queued.forEach(Runnable::run);
            queued.clear();
        }
        pass(100);
        assertThat(isAlive(lease)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(longs = {1_000, 15_000, 600_000})
    void lastingLagDelaysExpiryByAtMostAMinute(long ttl) {
        long lease = grant(ttl);
        lag();
        pass(ttl + 39_000);
        assertThat(isAlive(lease)).isTrue();
        pass(21_000);
        assertThat(isAlive(lease)).isFalse();
    }

    @Test
    void onlyALongCalmPeriodAllowsAnotherLongHold() {
        grant(3_600_000);
        List<Runnable> queued = lag();
        pass(50_000);
        catchUp(queued);
        pass(10_000);
        long early = grant(2_000);
        queued = lag();
        pass(3_000);
        assertThat(isAlive(early)).isFalse();

        catchUp(queued);
        pass(1_800_000);
        long late = grant(2_000);
        lag();
        pass(40_000);
        assertThat(isAlive(late)).isTrue();
    }

    @Test
    void holdOfThePreviousLeaderUsesUpTheBudgetOfItsSuccessor() {
        long lease = grant(2_000);
        long term = loop.status().term() + 1;
        followFor(40_000, term);
        lag();
        while (!loop.status().isLeader()) {
            pass(TURN_MILLIS);
        }
        pass(2_500);
        assertThat(isAlive(lease)).isFalse();
    }

    /** A leader replicates no time for a lease that is alone and ends within a second. */
    @Test
    void shortLeasesDoNotUseUpTheBudgetOfAFollower() {
        long term = loop.status().term() + 1;
        for (int i = 0; i < 100; i++) {
            replicate(term, new LeaseCommand.Grant(2_000));
            long lease = stateMachine.revision();
            for (int passed = 0; passed < 500; passed += TURN_MILLIS) {
                millis += TURN_MILLIS;
                follow(term);
            }
            replicate(term, new LeaseCommand.Revoke(lease));
            assertThat(stateMachine.millisToNextExpiry()).isEqualTo(Long.MAX_VALUE);
        }
        lead();
        long lease = grant(2_000);
        lag();
        pass(30_000);
        assertThat(isAlive(lease)).isTrue();
    }

    @Test
    void followerRegainsItsBudgetWhileTheLeadersClockRuns() {
        grant(3_600_000);
        List<Runnable> queued = lag();
        pass(50_000);
        catchUp(queued);
        long term = loop.status().term() + 1;
        for (int i = 0; i < 1_600; i++) {
            millis += 500;
            replicate(term, new LeaseCommand.Elapsed(500));
        }
        lead();
        long lease = grant(2_000);
        lag();
        pass(18_000);
        assertThat(isAlive(lease)).isTrue();
        pass(6_000);
        assertThat(isAlive(lease)).isFalse();
    }

    @Test
    void longOutageLeavesTheBudgetForTheReconnections() {
        long lease = grant(1_000);
        receive(new Message.RequestVote(loop.status().term() + 1, log.last(), true));
        for (int passed = 0; passed < 60_000; passed += TURN_MILLIS) {
            millis += TURN_MILLIS;
            loop.turn(List.of());
        }
        assertThat(loop.status().leader()).isNull();
        lead();
        pass(4_500);
        assertThat(isAlive(lease)).isTrue();
        pass(1_000);
        assertThat(isAlive(lease)).isFalse();
    }

    @Test
    void clientsGetFiveSecondsToReconnectAfterAnOutage() {
        long lease = grant(1_000);
        loop.leaseClock.setPaused(true);
        pass(2_000);
        loop.leaseClock.setPaused(false);
        pass(5_900);
        assertThat(isAlive(lease)).isTrue();
        pass(200);
        assertThat(isAlive(lease)).isFalse();
    }

    @Test
    void outageWithoutLeasesDelaysNoLaterLease() {
        stall(60_000);
        long lease = grant(1_000);
        pass(1_100);
        assertThat(isAlive(lease)).isFalse();
    }

    @Test
    void holdAfterAnOutageCoversALeaseThatIsNotAppliedYet() {
        loop.leaseClock.setPaused(true);
        pass(2_000);
        loop.turn(List.of(node -> node.write(CommandCodec.encode(new LeaseCommand.Grant(1_000)), 100, result -> {})));
        assertThat(stateMachine.millisToNextExpiry()).isEqualTo(Long.MAX_VALUE);
        loop.leaseClock.setPaused(false);
        pass(5_500);
        assertThat(stateMachine.millisToNextExpiry()).isLessThan(Long.MAX_VALUE);
    }

    @Test
    void ordinaryElectionHoldsNothing() {
        long lease = grant(1_000);
        depose();
        while (!loop.status().isLeader()) {
            pass(TURN_MILLIS);
        }
        pass(1_200);
        assertThat(isAlive(lease)).isFalse();
    }

    /** Its pause was no outage, because another server took over. */
    @Test
    void leaderThatWasReplacedDuringAPauseHoldsNothingWhenItLeadsAgain() {
        long lease = grant(2_000);
        stall(10_000);
        depose();
        while (!loop.status().isLeader()) {
            loop.turn(List.of(RaftLoop::tick));
        }
        pass(2_200);
        assertThat(isAlive(lease)).isFalse();
    }

    private LeaseHold hold() {
        return loop.leaseClock.hold();
    }

    /** Blocks one of two event loops, and returns its queue. */
    private List<Runnable> lag() {
        List<Runnable> queued = new ArrayList<>();
        hold().watch(List.of(Runnable::run, queued::add));
        return queued;
    }

    private void catchUp(List<Runnable> queued) {
        hold().watch(List.of(Runnable::run));
        queued.forEach(Runnable::run);
    }

    private void depose() {
        follow(loop.status().term() + 1);
    }

    private void follow(long term) {
        receive(new Message.AppendEntries(term, log.last(), List.of(), 0, 0));
    }

    private void replicate(long term, Command command) {
        LogEntry entry = new LogEntry(log.last().index() + 1, term, CommandCodec.encode(command));
        receive(new Message.AppendEntries(term, log.last(), List.of(entry), entry.index(), 0));
        loop.turn(List.of());
    }

    private void receive(Message message) {
        loop.turn(List.of(node -> node.receive(List.of(new Envelope(new NodeId(2), SELF, message)))));
    }

    /** The leader in between may have counted the same period. */
    @Test
    void timeFromAnEarlierTermIsNotCounted() {
        long lease = grant(1_000);
        pass(900);
        depose();
        while (!loop.status().isLeader()) {
            loop.turn(List.of(RaftLoop::tick));
        }
        pass(500);

        assertThat(isAlive(lease)).isTrue();
    }

    @Test
    void timeElapsedBeforeAGrantDoesNotShortenTheLease() {
        grant(60_000);
        for (long i = 0; i < 20; i++) {
            pass(i * TURN_MILLIS);
            long lease = grant(1_000);
            pass(1_000);
            assertThat(isAlive(lease)).as("behind %s ms", i * TURN_MILLIS).isTrue();
        }
    }

    @Test
    void leaderAppendsLeaseClockEntriesToTheLogOnlyWhileLeasesExist() {
        long before = log.last().index();
        pass(60_000);
        assertThat(log.last().index()).isEqualTo(before);
        long lease = grant(3_600_000);
        before = log.last().index();
        pass(60_000);
        assertThat(log.last().index() - before).isBetween(55L, 60L);
        write(new LeaseCommand.Revoke(lease));
        before = log.last().index();
        pass(60_000);
        assertThat(log.last().index()).isEqualTo(before);
    }
}
