package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Entries that touch very many records are applied in bounded slices. */
final class LongEntriesTest {
    private static final long SLICE_WORK = 1 << 20;
    private static final KeyRange ALL = KeyRange.ofPrefix(new byte[0]);
    private static final Command LARGE_DELETE = new Command.DeleteRange(ALL, Command.DeleteRange.LARGE_KEYS_MAX);

    private final ChangeLog ring = new ChangeLog(1 << 20);
    private final KvStateMachine machine = new KvStateMachine(new MemoryState(), ring);

    private Outcome apply(Command command) {
        return machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
    }

    private Outcome applyInSlices(Command command) {
        return applyInSlices(command, SLICE_WORK);
    }

    private Outcome applyInSlices(Command command, long scanWork) {
        ByteBuffer bytes = CommandCodec.encode(command);
        for (boolean prepared = false; !prepared; ) {
            long before = machine.work();
            prepared = machine.prepare(bytes, SLICE_WORK);
            assertThat(machine.work() - before).isLessThan(scanWork + SLICE_WORK);
        }
        long before = machine.work();
        Outcome outcome = machine.beginApply(machine.lastApplied() + 1, bytes);
        assertThat(machine.work() - before).isLessThan(scanWork);
        while (machine.isApplying()) {
            before = machine.work();
            machine.continueApply(SLICE_WORK);
            assertThat(machine.work() - before).isLessThan(2 * SLICE_WORK);
        }
        return outcome;
    }

    private void putKeys(int count, int keyBytes) {
        for (int i = 0; i < count; i++) {
            Key key = Key.of("k".repeat(keyBytes - 7) + (1_000_000 + i));
            apply(new Command.Put(key, ByteBuffer.allocate(150), Precondition.NONE, false));
        }
    }

    private long workOfDeleting(int count) {
        putKeys(count, 20);
        long revision = machine.revision();
        ring.publish(revision);
        ChangeReader reader = new ChangeReader(ring);
        reader.moveTo(ring.end());
        long before = machine.work();

        assertThat(applyInSlices(LARGE_DELETE)).isEqualTo(new Outcome.Deleted(revision + 1, count, null));

        long work = machine.work() - before;
        ring.publish(revision + 1);
        int events = 0;
        while (reader.next(ring.end())) {
            events += reader.revision() == revision + 1 && reader.change().previous() != null ? 1 : 0;
        }
        assertThat(events).isEqualTo(count);
        Query all = new Query.Count(ALL, 1_000_000);
        assertThat(machine.query(all)).isEqualTo(new QueryResult.Count(revision + 1, 0, false));
        assertThat(machine.query(new Query.At(revision, all)))
                .isEqualTo(new QueryResult.At(revision + 1, new QueryResult.Count(revision, count, false)));
        return work;
    }

    @Test
    @Tag("extended")
    void largeRangeDeleteIsOneRevisionInHistoryAndHasLinearCost() {
        apply(new HistoryCommand.Enable(0, 0));
        long small = workOfDeleting(10_000);
        assertThat(workOfDeleting(100_000)).isLessThan(12 * small);
    }

    @Test
    void oversizedRangeDeleteIsRejectedWithTheNumberOfKeysThatFit() {
        int fitting = Command.DeleteRange.LARGE_KEY_BYTES_MAX / Key.BYTES_MAX;
        putKeys(fitting + 1, Key.BYTES_MAX);

        assertThat(applyInSlices(LARGE_DELETE)).isEqualTo(new Outcome.RangeTooLarge(fitting + 1, fitting));
        assertThat(machine.query(new Query.Count(ALL, 1_000_000)))
                .isEqualTo(new QueryResult.Count(fitting + 1, fitting + 1, false));
    }

    @Test
    void transactionThatNamesOneLargeKeyManyTimesReadsItOnce() {
        Key key = Key.of("large");
        apply(new Command.Put(key, ByteBuffer.allocate(1 << 20), Precondition.NONE, false));
        TxnCondition exists = new TxnCondition.CompareNumber(
                KeyRange.of(key), TxnCondition.Target.VERSION, TxnCondition.Relation.EQUAL, 1);
        ByteBuffer txn = CommandCodec.encode(new Command.Txn(Collections.nCopies(128, exists), List.of(), List.of()));
        long before = machine.work();

        assertThat(machine.prepare(txn, 4 * SLICE_WORK)).isTrue();
        assertThat(machine.apply(2, txn)).isEqualTo(new Outcome.Transacted(1, true, List.of()));

        assertThat(machine.work() - before).isLessThan(2 << 20);
    }

    @Test
    void rangesOfATransactionAreLimitedByTheLengthOfTheirKeys() {
        int fitting = Command.DeleteRange.LARGE_KEY_BYTES_MAX / Key.BYTES_MAX;
        putKeys(fitting, Key.BYTES_MAX);
        Command count = new Command.Txn(
                List.of(),
                List.of(new TxnOperation.GetRange(new RangeRead(ALL, 0, RangeRead.Content.COUNT))),
                List.of());
        assertThat(apply(count)).isInstanceOf(Outcome.Transacted.class);

        putKeys(1, 8);
        assertThat(apply(count)).isEqualTo(new Outcome.RangeTooLarge(fitting + 1, fitting));
    }

    @Test
    void leaseGrantSkipsIdsUsedByEtcdLeasesInBoundedSteps() {
        int leases = 20_000;
        for (int id = 1; id <= leases; id++) {
            apply(new LeaseCommand.GrantEtcd(id, 60_000));
        }

        assertThat(applyInSlices(new LeaseCommand.Grant(60_000)))
                .isEqualTo(new Outcome.Granted(leases + 1, leases + 1, 60_000));
    }

    /** Acquires a lock, and attaches the most keys to its lease, of which as many as possible have the greatest length. */
    private long fillLease(int keyBytes, int longKeyBytes) {
        long lease = apply(new LeaseCommand.Acquire(Key.of("lock"), 10_000, 0, ByteBuffer.allocate(1)))
                .revision();
        for (int i = 0; i < LeaseCommand.KEYS_MAX; i++) {
            int length = i < LeaseCommand.LONG_KEY_BYTES_MAX / Key.BYTES_MAX ? longKeyBytes : keyBytes;
            Key key = Key.of((10_000 + i) + "k".repeat(length - 5));
            apply(new Command.WithLease(
                    lease, 0, new Command.Put(key, ByteBuffer.allocate(1), Precondition.NONE, false)));
        }
        return lease;
    }

    /** The hashes are those of release 0.2.0, which detaches all keys in one step. */
    @ParameterizedTest
    @CsvSource({"false, 3687521983202935283", "true, 2259231264957133002"})
    void leaseWithTheMostAndLongestKeysEndsInBoundedSteps(boolean expiresWithHistory, long releasedHash) {
        long lease = fillLease(Key.SHORT_BYTES_MAX, Key.BYTES_MAX);
        long revision = machine.revision();
        if (expiresWithHistory) {
            apply(new HistoryCommand.Enable(0, 0));
        }

        Outcome outcome =
                applyInSlices(expiresWithHistory ? new LeaseCommand.Elapsed(20_000) : new LeaseCommand.Revoke(lease));

        assertThat(outcome).isEqualTo(new Outcome.Ended(revision + 1, 1, LeaseCommand.KEYS_MAX));
        assertThat(machine.stateHash()).isEqualTo(releasedHash);
    }

    @Test
    void transactionFindsTheKeysOfARangeInOneStepAndDeletesThemInMany() {
        fillLease(20, 20);
        apply(new HistoryCommand.Enable(0, 0));
        long revision = machine.revision();
        Command delete = new Command.Txn(List.of(), List.of(new TxnOperation.DeleteRange(ALL, false)), List.of());

        assertThat(applyInSlices(delete, 7 * SLICE_WORK).revision()).isEqualTo(revision + 1);

        assertThat(machine.stateHash()).as("the hash of release 0.2.0").isEqualTo(-6175357385537236619L);
    }
}
