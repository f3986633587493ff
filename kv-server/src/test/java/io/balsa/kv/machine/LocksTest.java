package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** What locks promise: one holder at each entry of the log, first come, first served, and fences that only grow. */
class LocksTest {
    private static final Key JOB = Key.of("job");

    private final MemoryState state = new MemoryState();
    private final KvStateMachine machine = new KvStateMachine(state);

    @Test
    void lockIsGrantedInFifoOrder() {
        long first = acquire(0);
        long second = acquire(5_000);
        long third = acquire(5_000);
        assertThat(holder()).isEqualTo(first);
        end(first);
        assertThat(holder()).isEqualTo(second);
        end(second);
        assertThat(holder()).isEqualTo(third);
        end(third);
        assertThat(holder()).isZero();
    }

    @Test
    void acquireWithoutWaitingReturnsTheCurrentHolder() {
        long holder = acquire(0);
        assertThat(apply(new LeaseCommand.Acquire(JOB, 1_000, 0, text("n2"))))
                .isEqualTo(new Outcome.LockHeld(holder, holder, text("n1")));
    }

    @Test
    void departedWaitersAreRemovedFromTheQueue() {
        long holder = acquire(0);
        long leaving = acquire(5_000);
        long last = acquire(5_000);
        end(leaving);
        end(last);
        long next = acquire(5_000);
        end(holder);
        assertThat(holder()).isEqualTo(next);
    }

    @Test
    void fencedWriteOfAFormerHolderIsRejected() {
        long old = acquire(0);
        long next = acquire(5_000);
        assertThat(apply(fencedPut(old))).isInstanceOf(Outcome.Written.class);
        pass(1_010);
        assertThat(apply(fencedPut(old))).isEqualTo(new Outcome.FenceLost(machine.revision(), next));
        assertThat(apply(fencedPut(next))).isInstanceOf(Outcome.Written.class);
        assertThat(apply(fencedPut(next + 1))).isEqualTo(new Outcome.FenceLost(machine.revision(), next));
        assertThat(machine.leases().fencesRejected()).isEqualTo(2);
        assertThat(machine.leases().expired()).isEqualTo(1);
    }

    @Test
    void lateReleaseDoesNotFreeANewerHoldersLock() {
        long old = acquire(0);
        pass(1_010);
        long next = acquire(0);
        assertThat(next).isGreaterThan(old);
        assertThat(apply(new LeaseCommand.Revoke(old))).isInstanceOf(Outcome.LeaseNotFound.class);
        assertThat(holder()).isEqualTo(next);
    }

    @Test
    void waitersLeaseDeadlineIsResetToOneTtlWhenItAcquiresTheLock() {
        long first = acquire(0);
        long second = acquire(60_000);
        pass(900);
        end(first);
        pass(1_000);
        assertThat(holder()).isEqualTo(second);
        pass(10);
        assertThat(holder()).as("it did not keep its long deadline").isZero();
    }

    @Test
    void lockGrantedToACrashedWaiterPassesOnAtThatWaitersOriginalLeaseDeadline() {
        long first = acquire(0);
        long gone = acquire(1); // Its place was to be kept alive.
        long next = acquire(60_000);
        pass(900);
        end(first);
        assertThat(holder()).isEqualTo(gone);
        pass(120);
        assertThat(holder()).isEqualTo(next);
    }

    @Test
    void expiredWaiterIsNeverGrantedTheLock() {
        long holder = acquire(0);
        apply(new LeaseCommand.KeepAlive(holder, 60_000));
        long gone = acquire(100);
        long waiting = acquire(60_000);
        pass(1_200);
        assertThat(holder()).isEqualTo(holder);
        end(holder);
        assertThat(apply(new LeaseCommand.KeepAlive(gone, 0))).isInstanceOf(Outcome.LeaseNotFound.class);
        assertThat(holder()).isEqualTo(waiting);
    }

    @Test
    void noLockOrLeaseRecordsRemainAfterTheHolderAndAllWaitersLeave() {
        long holder = acquire(0);
        long waiting = acquire(100);
        assertThat(rowsOfLeasesAndLocks()).isEqualTo(3);
        end(waiting);
        end(holder);
        assertThat(rowsOfLeasesAndLocks()).isZero();
    }

    private int rowsOfLeasesAndLocks() {
        int[] rows = {0};
        state.scan(Tables.leasesFrom(), null, false, (key, value) -> ++rows[0] > 0);
        return rows[0];
    }

    private static Command fencedPut(long fence) {
        return new Command.Fenced(JOB, fence, new Command.Put(Key.of("k"), text("v"), Precondition.NONE, false));
    }

    private long acquire(long wait) {
        Outcome outcome = apply(new LeaseCommand.Acquire(JOB, 1_000, wait, text("n1")));
        return outcome instanceof Outcome.Waiting waiting ? waiting.lease() : ((Outcome.Granted) outcome).lease();
    }

    private void end(long lease) {
        assertThat(apply(new LeaseCommand.Revoke(lease))).isInstanceOf(Outcome.Ended.class);
    }

    private void pass(int millis) {
        apply(new LeaseCommand.Elapsed(millis));
    }

    /** Asked by a fence that nobody has. */
    private long holder() {
        Command probe = new Command.Fenced(JOB, Long.MAX_VALUE, new Command.Delete(JOB, Precondition.NONE, false));
        return ((Outcome.FenceLost) apply(probe)).holder();
    }

    private static ByteBuffer text(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)).asReadOnlyBuffer();
    }

    private Outcome apply(Command command) {
        return machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
    }
}
