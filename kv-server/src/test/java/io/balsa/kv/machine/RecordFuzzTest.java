package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.TxnResult;
import io.balsa.kv.codec.OutcomeCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Records of the state: outcomes, leases and numbers. What can be read is written as something that reads the same. */
final class RecordFuzzTest implements FuzzTest {
    private static final KeyValue PREVIOUS =
            new KeyValue(Key.of("key"), ByteBuffer.wrap(new byte[] {1, -1}), 3, 4, 5, 6);

    @Override
    public List<byte[]> examples() {
        List<TxnResult> results = List.of(
                new TxnResult.Written(1, 16),
                new TxnResult.Found(PREVIOUS),
                new TxnResult.Found(null),
                new TxnResult.Deleted(1),
                new TxnResult.Incremented(-42, 3, 4));
        return List.of(
                bytes(new Outcome.Written(7, 3, 4, PREVIOUS)),
                bytes(new Outcome.Deleted(7, 1, null)),
                bytes(new Outcome.Transacted(16, true, results)),
                bytes(new Outcome.Invalid(12, "why")),
                bytes(new Outcome.NotANumber(13, Key.of("n"), true)),
                bytes(new Outcome.LockHeld(13, 12, ByteBuffer.wrap(new byte[] {1}))),
                bytes(new Outcome.LeasesFull(13, 12, true)),
                StoredLease.plain(5, 6, 7).toRecord(),
                StoredLease.forKey(Key.of("key"), 5, 6, 7).withKeys(2).toRecord(),
                StoredLease.forLock(
                                new StoredLease.QueueEntry(1, 2, Key.of("lock"), ByteBuffer.wrap(new byte[] {1})),
                                5,
                                6,
                                7)
                        .toRecord(),
                "-9223372036854775808".getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] bytes(Outcome outcome) {
        ByteBuffer bytes = ByteBuffer.allocate(OutcomeCodec.bytes(outcome));
        OutcomeCodec.encode(outcome, bytes);
        assertThat(bytes.hasRemaining()).isFalse();
        return bytes.array();
    }

    @Override
    public void check(byte[] input) {
        Outcome outcome = outcome(input);
        if (outcome != null) {
            assertThat(outcome(bytes(outcome))).isEqualTo(outcome);
        }
        StoredLease lease = lease(input);
        if (lease != null) {
            assertThat(lease(lease.toRecord())).isEqualTo(lease);
        }
        OptionalLong number = Counter.read(ByteBuffer.wrap(input));
        if (number.isPresent()) {
            assertThat(Counter.read(Counter.write(number.getAsLong()))).isEqualTo(number);
        }
    }

    /** Null: it is none, which stops a server. */
    private static @Nullable Outcome outcome(byte[] record) {
        try {
            return OutcomeCodec.decode(ByteBuffer.wrap(record));
        } catch (AssertionError broken) {
            return null;
        }
    }

    private static @Nullable StoredLease lease(byte[] record) {
        try {
            return StoredLease.read(5, record);
        } catch (AssertionError | RuntimeException broken) {
            return null;
        }
    }
}
