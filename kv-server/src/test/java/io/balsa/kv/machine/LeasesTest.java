package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What leases promise to those who hold one. */
class LeasesTest {
    private static final Key KEY = Key.of("k");

    private final MemoryState state = new MemoryState();
    private final KvStateMachine machine = new KvStateMachine(state);

    @Test
    void keysAreDeletedWhenTheirLeaseExpires() {
        long lease = grant(10_000);
        put("a", lease);
        put("b", lease);
        put("c", 0);
        pass(10_000);
        assertThat(find("a")).as("the leader may report up to 10 ms too much").isNotNull();
        assertThat(pass(10)).isEqualTo(new Outcome.Ended(5, 1, 2));
        assertThat(find("a")).isNull();
        assertThat(find("b")).isNull();
        assertThat(find("c")).isNotNull();
    }

    @Test
    void keepAliveRestoresTheFullTtl() {
        long lease = grant(2_000);
        for (int i = 0; i < 10; i++) {
            pass(1_900);
            assertThat(apply(new LeaseCommand.KeepAlive(lease, 0))).isEqualTo(new Outcome.Granted(lease, lease, 2_000));
        }
        pass(2_010);
        assertThat(apply(new LeaseCommand.KeepAlive(lease, 0))).isEqualTo(new Outcome.LeaseNotFound(2, lease));
    }

    @Test
    void restartDoesNotResetTheRemainingTtl() {
        long lease = grant(10_000);
        put("a", lease);
        pass(6_000);
        state.checkpoint();
        KvStateMachine restarted = new KvStateMachine(state.crash());
        restarted.apply(restarted.lastApplied() + 1, CommandCodec.encode(new LeaseCommand.Elapsed(4_010)));
        assertThat(restarted.query(new Query.Get(Key.of("a")))).isEqualTo(new QueryResult.One(3, null));
    }

    @Test
    void putWithoutALeaseDetachesTheKey() {
        long lease = grant(1_000);
        put("k", lease);
        put("k", 0);
        pass(1_010);
        assertThat(find("k")).isNotNull();
    }

    @Test
    void putWithATtlCreatesADedicatedLease() {
        Outcome written = apply(new Command.WithLease(0, 1_000, put(KEY)));
        assertThat(leaseOf("k")).isEqualTo(written.revision());
        apply(new LeaseCommand.KeepAlive(written.revision(), 500));
        pass(1_400);
        assertThat(find("k")).isNotNull();
        pass(200);
        assertThat(find("k")).isNull();
    }

    @Test
    void deletingAKeyWithATtlRevokesItsLease() {
        long lease = apply(new Command.WithLease(0, 1_000, put(KEY))).revision();
        apply(new Command.Delete(KEY, Precondition.NONE, false));
        assertThat(apply(new LeaseCommand.KeepAlive(lease, 0))).isInstanceOf(Outcome.LeaseNotFound.class);
        apply(put(KEY));
        pass(2_000);
        assertThat(find("k")).as("its successor has no lease").isNotNull();
    }

    @Test
    void transactionMovesALeaseFromOneKeyToAnother() {
        long lease = apply(new Command.WithLease(0, 1_000, put(KEY))).revision();
        ByteBuffer value = ByteBuffer.allocate(0);
        for (String next : new String[] {"a", "z"}) {
            apply(new Command.Txn(
                    List.of(),
                    List.of(
                            new TxnOperation.Delete(Key.of(next.equals("a") ? "k" : "a")),
                            new TxnOperation.Put(Key.of(next), value, lease)),
                    List.of()));
            assertThat(leaseOf(next)).isEqualTo(lease);
        }
        pass(1_010);
        assertThat(find("z")).isNull();
    }

    @Test
    void expiredLeasesAreRemovedInBoundedBatchesInDeadlineOrder() {
        for (int i = 0; i < 1_500; i++) {
            apply(new Command.WithLease(0, 60_000 - i, put(Key.of("key" + i))));
        }
        assertThat(machine.millisToNextExpiry()).isEqualTo(60_000 - 1_499 + 10);
        assertThat(pass(60_000)).isEqualTo(new Outcome.Ended(2_500, 1_000, 1_000));
        assertThat(find("key499")).isNotNull();
        assertThat(find("key500")).isNull();
        assertThat(machine.millisToNextExpiry()).isZero();
        assertThat(pass(0)).isEqualTo(new Outcome.Ended(2_990, 490, 490));
        assertThat(machine.millisToNextExpiry()).isEqualTo(1);
    }

    /** Who takes a lock and frees it all day long leaves nothing behind. */
    @Test
    void revokedLeasesDoNotAffectLaterExpiry() {
        grant(60_000);
        for (int i = 0; i < 50_000; i++) {
            apply(new LeaseCommand.Revoke(grant(LeaseCommand.TTL_MILLIS_MAX)));
        }
        assertThat(machine.millisToNextExpiry()).isEqualTo(60_010);
        pass(60_000);
        assertThat(pass(10)).isEqualTo(new Outcome.Ended(100_002, 1, 0));
    }

    @Test
    void leaseAcceptsLongKeysUpToATotalLength() {
        long lease = grant(1_000);
        int fitting = attachLongKeys(lease);
        Command oneMore = new Command.WithLease(lease, 0, put(Key.of(longKey(lease, fitting))));
        assertThat(apply(oneMore)).isEqualTo(new Outcome.LeasesFull(machine.revision(), LeaseCommand.KEYS_MAX, true));

        put("short", lease);
        put(longKey(lease, 0), lease);
        put(longKey(lease, 0), 0);
        assertThat(apply(oneMore)).isInstanceOf(Outcome.Written.class);
    }

    @Test
    void leasesWithManyLongKeysExpireInSeparateEntries() {
        long first = grant(1_000);
        int keys = attachLongKeys(first);
        attachLongKeys(grant(1_000));

        assertThat(pass(2_000)).isEqualTo(new Outcome.Ended(machine.revision(), 1, keys));
        assertThat(pass(0)).isEqualTo(new Outcome.Ended(machine.revision(), 1, keys));
        assertThat(state.get(Tables.longKeyBytesRecord(first))).isNull();
    }

    @Test
    void restoredStateKeepsItsDataVersionButNoRecordOfALease() {
        long lease = grant(1_000);
        put("k".repeat(Key.SHORT_BYTES_MAX), lease);
        assertThat(state.get(Tables.VERSION_7_DATA)).isNull();
        put("k".repeat(Key.SHORT_BYTES_MAX + 1), lease);

        machine.resetForNewCluster(100, false, () -> {});
        assertThat(state.get(Tables.VERSION_7_DATA)).isNotNull();
        assertThat(state.get(Tables.longKeyBytesRecord(lease))).isNull();
    }

    @Test
    void restoreKeepsTheRemainingTtlOfKeysButLetsNoFormerHolderRenewThem() {
        long own = ((Outcome.Written) apply(new Command.WithLease(0, 10_000, put(KEY)))).revision();
        String attached = longKey(own, 1);
        put(attached, own);
        put("renewed", grant(60_000));
        apply(new LeaseCommand.GrantEtcd(101, 60_000));
        put("etcd", 101);
        pass(6_000);
        assertThat(machine.keysRemovedByReset()).isEqualTo(2);

        machine.resetForNewCluster(100, false, () -> {});
        assertThat(machine.stateHash()).isEqualTo(StateHash.of(state));
        assertThat(machine.leases().count()).isEqualTo(1);
        assertThat(find("renewed")).isNull();
        assertThat(find("etcd")).isNull();
        assertThat(List.of(leaseOf("k"), leaseOf(attached))).containsOnly(101L);
        assertThat(apply(new LeaseCommand.KeepAlive(own, 0))).isEqualTo(new Outcome.LeaseNotFound(102, own));
        assertThat(state.get(Tables.longKeyBytesRecord(own))).isNull();

        assertThat(pass(4_000)).isEqualTo(new Outcome.Ended(102, 0, 0));
        assertThat(pass(10)).isEqualTo(new Outcome.Ended(103, 1, 2));
        assertThat(machine.millisToNextExpiry()).isEqualTo(Long.MAX_VALUE);
        assertThat(state.get(Tables.longKeyBytesRecord(101))).isNull();
    }

    @CanIgnoreReturnValue
    private int attachLongKeys(long lease) {
        int fitting = LeaseCommand.LONG_KEY_BYTES_MAX / Key.BYTES_MAX;
        for (int i = 0; i < fitting; i++) {
            put(longKey(lease, i), lease);
        }
        return fitting;
    }

    private static String longKey(long lease, int number) {
        return String.format("%" + Key.BYTES_MAX + "s", lease + "/" + number);
    }

    private long grant(long ttl) {
        return ((Outcome.Granted) apply(new LeaseCommand.Grant(ttl))).lease();
    }

    private void put(String key, long lease) {
        Command.Put put = put(Key.of(key));
        assertThat(apply(lease == 0 ? put : new Command.WithLease(lease, 0, put)))
                .isInstanceOf(Outcome.Written.class);
    }

    private static Command.Put put(Key key) {
        return new Command.Put(key, ByteBuffer.allocate(0), Precondition.NONE, false);
    }

    private Outcome pass(int millis) {
        return apply(new LeaseCommand.Elapsed(millis));
    }

    private @Nullable KeyValue find(String key) {
        return ((QueryResult.One) machine.query(new Query.Get(Key.of(key)))).keyValue();
    }

    private long leaseOf(String key) {
        return Objects.requireNonNull(find(key)).lease();
    }

    private Outcome apply(Command command) {
        return machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
    }
}
