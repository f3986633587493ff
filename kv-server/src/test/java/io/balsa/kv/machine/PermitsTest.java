package io.balsa.kv.machine;

import static io.balsa.kv.LeaseCommand.PERMITS_NONE;
import static io.balsa.kv.LeaseCommand.PERMITS_UNLIMITED;
import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The claims of semaphores and read-write locks, which the state machine grants. */
class PermitsTest {
    private static final Key LOCK = Key.of("pool");
    private static final long TTL = 10_000;

    private final MemoryState state = new MemoryState();
    private KvStateMachine machine = new KvStateMachine(state);

    private long apply(Command command) {
        Outcome outcome = machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
        assertThat(outcome.revision()).isEqualTo(machine.revision());
        return outcome.revision();
    }

    private long claim(int permits) {
        Key value = Key.of(permits == PERMITS_NONE ? "writer" : "reader");
        return apply(new LeaseCommand.Acquire(LOCK, TTL, 1, value.toBuffer(), permits));
    }

    private long release(long lease) {
        return apply(new LeaseCommand.Revoke(lease));
    }

    private static Command.Put put(Key key, String value) {
        return new Command.Put(key, Key.of(value).toBuffer(), Precondition.NONE, false);
    }

    private @Nullable KeyValue permit(long lease) {
        return ((QueryResult.One) machine.query(new Query.Get(LeaseCommand.permitKey(LOCK, lease)))).keyValue();
    }

    private List<String> states(long... leases) {
        return Arrays.stream(leases)
                .mapToObj(lease -> (QueryResult.QueueEntry) machine.query(new Query.QueueEntry(lease)))
                .map(entry -> entry.holds() ? "holds" : entry.waits() ? "waits" : "gone")
                .toList();
    }

    @Test
    void aReleaseGrantsTheNextClaimAtItsOwnRevisionAlsoAfterARestart() {
        long[] claims = {claim(2), claim(2), claim(2), claim(2)};
        assertThat(states(claims)).containsExactly("holds", "holds", "waits", "waits");

        machine = new KvStateMachine(state);
        long released = release(claims[1]);

        assertThat(states(claims)).containsExactly("holds", "gone", "holds", "waits");
        Key key = Key.of("pool/00000000000000000003");
        assertThat(permit(claims[2]))
                .isEqualTo(new KeyValue(key, Key.of("2").toBuffer(), 1, released, released, claims[2]));
    }

    @Test
    void anExpiryOrADeleteFreesAPermit() {
        long first = claim(1);
        apply(new LeaseCommand.Elapsed(6_000));
        long second = claim(1);
        long third = claim(1);

        apply(new LeaseCommand.Elapsed(6_000));
        assertThat(states(first, second, third)).containsExactly("gone", "holds", "waits");
        apply(new Command.Delete(LeaseCommand.permitKey(LOCK, second), Precondition.NONE, false));
        assertThat(states(second, third)).containsExactly("gone", "holds");
    }

    @Test
    void aClaimCountsAppendedPermitsAndDoesNotOvertakeAnOrdinaryEntry() {
        Command append = new Command.Append(Key.of("pool/"), Key.of("1").toBuffer());
        long appended = apply(new Command.WithLease(0, TTL, append));
        long claim = claim(1);
        long ordinary = apply(new LeaseCommand.Acquire(LOCK, TTL, 1, ByteBuffer.allocate(0)));
        long last = claim(1);
        assertThat(states(claim, ordinary, last)).containsOnly("waits");

        release(appended);
        release(claim);
        assertThat(states(ordinary, last)).containsExactly("holds", "waits");
        release(ordinary);
        assertThat(states(last)).containsExactly("holds");
    }

    @Test
    void readersProceedTogetherAndAWriterWaitsForAllOfThem() {
        long[] claims = {
            claim(PERMITS_NONE),
            claim(PERMITS_UNLIMITED),
            claim(PERMITS_UNLIMITED),
            claim(PERMITS_NONE),
            claim(PERMITS_UNLIMITED)
        };
        assertThat(states(claims)).containsExactly("holds", "waits", "waits", "waits", "waits");
        release(claims[0]);
        assertThat(states(claims)).containsExactly("gone", "holds", "holds", "waits", "waits");
        release(claims[2]);
        assertThat(states(claims)).containsExactly("gone", "holds", "gone", "waits", "waits");
        release(claims[1]);
        assertThat(states(claims)).containsExactly("gone", "gone", "gone", "holds", "waits");
        assertThat(permit(claims[3])).isNull();
    }

    @Test
    void aReaderPassesAnEarlierReaderWithoutAClaimButNoWriter() {
        long[] entries = {
            claim(PERMITS_NONE), claim(0), claim(PERMITS_UNLIMITED), claim(PERMITS_NONE), claim(PERMITS_UNLIMITED)
        };
        release(entries[0]);
        assertThat(states(entries)).containsExactly("gone", "holds", "holds", "waits", "waits");
        release(entries[3]);
        assertThat(states(entries[4], claim(PERMITS_UNLIMITED))).containsOnly("holds");
    }

    @Test
    void aClaimWithAnotherLimitIsDismissedAndBlocksNoOther() {
        long[] claims = {claim(2), claim(5), claim(2)};
        assertThat(states(claims)).containsExactly("holds", "gone", "holds");
    }

    @Test
    void theKeysOfANestedNameAreNotCounted() {
        apply(put(Key.of("pool/0/00000000000000000001"), "1"));
        assertThat(states(claim(1), claim(1))).containsExactly("holds", "waits");
    }

    @Test
    void aGrantNeverRecreatesAKeyThatItsRevisionDeletes() {
        long first = claim(1);
        long second = claim(1);
        Key key = LeaseCommand.permitKey(LOCK, second);
        apply(put(key, "1"));

        List<TxnOperation> deletes =
                List.of(new TxnOperation.Delete(LeaseCommand.permitKey(LOCK, first)), new TxnOperation.Delete(key));
        apply(new Command.Txn(List.of(), deletes, List.of()));

        assertThat(permit(second)).isNull();
        assertThat(states(second)).containsExactly("gone");
    }
}
