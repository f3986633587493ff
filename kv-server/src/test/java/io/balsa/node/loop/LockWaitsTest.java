package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.LockWait;
import io.balsa.node.Observer;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.Timeouts;
import io.balsa.node.Transport;
import io.balsa.node.VoterRecorder;
import io.balsa.node.WriteResult;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who is told that a lock is his, and when, on a server that leads alone. */
final class LockWaitsTest {
    private static final Key JOB = Key.of("job");

    private final KvStateMachine stateMachine = new KvStateMachine(new MemoryState());
    private long millis = 1_000;

    private final Transport transport = envelopes -> {};

    private final RaftLoop loop = TestLoop.of(
            stateMachine,
            new MemoryLog(),
            VoterRecorder.NONE,
            transport,
            new Observer() {},
            () -> millis * 1_000_000,
            new NodeId(1));

    @BeforeEach
    void lead() {
        while (!loop.status().isLeader()) {
            tick();
        }
        tick(); // It commits an entry of its own first.
        tick();
    }

    private void tick() {
        millis += Timeouts.TICK_MILLIS;
        loop.turn(List.of(RaftLoop::tick));
    }

    private Outcome write(Command command) {
        List<WriteResult> results = new ArrayList<>();
        loop.turn(List.of(loop -> loop.write(CommandCodec.encode(command), 1_000, results::add)));
        loop.turn(List.of());
        return ((WriteResult.Applied) results.get(0)).outcome();
    }

    private long acquire() {
        return acquire('-');
    }

    private long acquire(char value) {
        Outcome outcome =
                write(new LeaseCommand.Acquire(JOB, 10_000, 10_000, ByteBuffer.wrap(new byte[] {(byte) value})));
        return outcome instanceof Outcome.Waiting waiting ? waiting.lease() : ((Outcome.Granted) outcome).lease();
    }

    private List<ReadResult> await(long lease, int ticks) {
        return await(lease, LockWait.SERVER_RENEWED, ticks);
    }

    private List<ReadResult> await(long lease, LockWait kind, int ticks) {
        List<ReadResult> told = new ArrayList<>();
        loop.turn(List.of(loop -> loop.awaitLock(lease, kind, ticks, told::add)));
        return told;
    }

    private static QueryResult.QueueEntry place(List<ReadResult> told) {
        assertThat(told).hasSize(1);
        return (QueryResult.QueueEntry) ((ReadResult.Served) told.get(0)).result();
    }

    @Test
    void releaseWakesOnlyTheNextWaiter() {
        long first = acquire();
        List<ReadResult> second = await(acquire(), 1_000);
        List<ReadResult> third = await(acquire(), 1_000);
        assertThat(loop.status().pending().locks()).isEqualTo(2);
        write(new LeaseCommand.Revoke(first));
        assertThat(place(second).holds()).isTrue();
        assertThat(third).isEmpty();
    }

    @Test
    void sharedWaitsEndTogetherUpToTheNextOtherValue() {
        long writer = acquire('w');
        List<ReadResult> first = await(acquire('r'), LockWait.SHARED, 1_000);
        List<ReadResult> exclusive = await(acquire('r'), LockWait.CLIENT_RENEWED, 1_000);
        List<ReadResult> third = await(acquire('r'), LockWait.SHARED, 1_000);
        long slow = acquire('r');
        acquire('w');
        List<ReadResult> late = await(acquire('r'), LockWait.SHARED, 1_000);
        assertThat(third).isEmpty();

        write(new LeaseCommand.Revoke(writer));

        assertThat(List.of(first, third, await(slow, LockWait.SHARED, 1_000)))
                .allMatch(told -> place(told).holds());
        assertThat(exclusive).isEmpty();
        assertThat(late).isEmpty();
    }

    @Test
    void waitOfTheCurrentHolderCompletesImmediately() {
        assertThat(place(await(acquire(), 1_000)).holds()).isTrue();
    }

    @Test
    void lockWaitEndsWithoutTheLockWhenTheWaitersLeaseIsRevoked() {
        long first = acquire();
        long second = acquire();
        List<ReadResult> told = await(second, 1_000);
        write(new LeaseCommand.Revoke(second));
        assertThat(place(told).ttlMillis()).isZero();
        assertThat(place(await(second, 1_000)).holds()).isFalse();
        write(new LeaseCommand.Revoke(first));
    }

    @Test
    void waitTimesOutButKeepsItsQueueEntry() {
        long first = acquire();
        List<ReadResult> told = await(acquire(), 20);
        for (int i = 0; i < 30; i++) {
            tick();
        }
        assertThat(place(told).waits()).isTrue();
        assertThat(place(told).holder()).matches(holder -> holder.fence() == first);
        assertThat(loop.status().pending().locks()).isZero();
    }

    @Test
    void repeatedLockWaitsRenewTheWaitersLease() {
        long first = acquire();
        long second = acquire();
        for (int i = 0; i < 10; i++) {
            write(new LeaseCommand.KeepAlive(first, 0));
            await(second, 1_000);
            for (int tick = 0; tick < 500; tick++) {
                tick();
            }
        }
        write(new LeaseCommand.Revoke(first));
        assertThat(place(await(second, 1_000)).holds()).isTrue();
    }

    @Test
    void secondWaitOnTheSameQueueEntryEndsTheFirstWait() {
        acquire();
        long second = acquire();
        List<ReadResult> told = await(second, 1_000);
        List<ReadResult> again = await(second, 1_000);
        assertThat(place(told).waits()).isTrue();
        assertThat(again).isEmpty();
    }

    @Test
    void shutdownRejectsPendingWaits() {
        acquire();
        List<ReadResult> told = await(acquire(), 1_000);
        loop.stop();
        assertThat(((ReadResult.Refused) told.get(0)).reason()).isEqualTo(Refusal.STOPPING);
    }

    private boolean exists(long lease) {
        return ((QueryResult.QueueEntry) stateMachine.query(new Query.QueueEntry(lease))).ttlMillis() > 0;
    }

    private void pass(int ticks) {
        for (int i = 0; i < ticks; i++) {
            tick();
        }
    }

    @Test
    void onlyAnEntryThatNoClientCanLearnOfIsRemoved() {
        ByteBuffer value = ByteBuffer.allocate(0);
        long first = acquire();
        long holder = acquire();
        long abandoned = acquire();
        long awaited = acquire();
        await(awaited, 1_000);
        Outcome.Waiting queued = (Outcome.Waiting)
                write(new LeaseCommand.Acquire(JOB, 10_000, LeaseCommand.QUEUE_ONLY_WAIT_MILLIS, value));
        Outcome.Waiting keyed = (Outcome.Waiting) write(new Command.Idempotent(
                new IdempotencyKey("retry"), new LeaseCommand.Acquire(JOB, 10_000, 10_000, value)));
        write(new LeaseCommand.Revoke(first));
        pass(AbandonedWaiters.GRACE_TICKS - 10);
        assertThat(exists(abandoned)).isTrue();
        pass(20);
        assertThat(exists(abandoned)).isFalse();
        assertThat(List.of(holder, awaited, queued.lease(), keyed.lease())).allMatch(this::exists);
    }

    @Test
    void entryIsKeptIfItAcquiresTheLockBeforeItsRemovalIsApplied() {
        long first = acquire();
        long second = acquire();
        pass(AbandonedWaiters.GRACE_TICKS - 10);
        loop.turn(List.of(loop -> {
            loop.write(CommandCodec.encode(new LeaseCommand.Revoke(first)), 1_000, result -> {});
            for (int i = 0; i < 20; i++) {
                loop.tick();
            }
        }));
        pass(20);
        assertThat(place(await(second, 1_000)).holds()).isTrue();
    }
}
