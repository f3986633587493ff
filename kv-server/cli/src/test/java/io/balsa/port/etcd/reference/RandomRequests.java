package io.balsa.port.etcd.reference;

import com.google.protobuf.ByteString;
import io.balsa.etcd.proto.CompactionRequest;
import io.balsa.etcd.proto.Compare;
import io.balsa.etcd.proto.DeleteRangeRequest;
import io.balsa.etcd.proto.LeaseGrantRequest;
import io.balsa.etcd.proto.PutRequest;
import io.balsa.etcd.proto.RangeRequest;
import io.balsa.etcd.proto.RequestOp;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.etcd.proto.WatchCreateRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Generates seeded requests, valid and invalid. It avoids only the documented differences from etcd; each place where it does is
 * marked "Difference".
 */
final class RandomRequests {
    static final List<Long> LEASES = List.of(1L, 2L, 77L, -1L, -77L, 1L << 52, Long.MAX_VALUE, Long.MIN_VALUE);

    /** At most 12: beyond that, etcd's sort leaves equal elements in an unspecified order. */
    static final List<ByteString> KEYS = latin1(
            "\0",
            "a",
            "a\0",
            "a/1",
            "a/2",
            "a0",
            "b",
            "b/\377",
            "k".repeat(500),
            "\200",
            "\377\377",
            "k".repeat(4_096));

    private static final List<ByteString> OTHER_BOUNDS =
            latin1("a/", "b/", "d", "\377", "\377\377\377", "k".repeat(600), "k".repeat(5_000));
    private static final List<ByteString> VALUES =
            latin1("", "\0", "1", "10", "2", "v", "\200", "\377", "w".repeat(3_000));
    private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

    private record Interval(ByteString key, ByteString end) {
        boolean isBounded() {
            return end.isEmpty() || compare(key, end) < 0;
        }

        boolean touches(ByteString other) {
            return key.equals(other) || (compare(key, other) < 0 && (end.equals(NO_END) || compare(other, end) < 0));
        }

        private static int compare(ByteString one, ByteString other) {
            return ByteString.unsignedLexicographicalComparator().compare(one, other);
        }
    }

    /** The store's revision, which the caller keeps current. */
    long revision = 1;

    /** The revision of the last compaction, which the caller keeps current. */
    long compacted;

    private final Random random;

    /** The keys that the current transaction may put, and how many of them it has used. */
    private List<ByteString> writable = List.of();

    private int written;

    RandomRequests(Random random) {
        this.random = random;
    }

    private static List<ByteString> latin1(String... texts) {
        return Stream.of(texts)
                .map(text -> ByteString.copyFrom(text, StandardCharsets.ISO_8859_1))
                .toList();
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    long lease() {
        return oneIn(30) ? 0 : any(LEASES);
    }

    private ByteString bound() {
        return any(oneIn(5) ? OTHER_BOUNDS : KEYS);
    }

    private Interval interval() {
        return switch (random.nextInt(8)) {
            case 0, 1, 2 -> new Interval(bound(), ByteString.EMPTY);
            case 3 -> new Interval(NO_END, NO_END);
            case 4 -> new Interval(bound(), NO_END);
            case 5 -> new Interval(any(KEYS.subList(0, 4)), bound());
            default -> new Interval(bound(), bound());
        };
    }

    private long someRevision() {
        return Math.max(
                1,
                switch (random.nextInt(6)) {
                    case 0 -> compacted - 1 + random.nextInt(3);
                    case 1 -> revision - 1 + random.nextInt(3);
                    case 2 -> compacted + random.nextLong(revision - compacted + 1);
                    default -> revision - random.nextInt(25);
                });
    }

    private long filter() {
        return !oneIn(8) ? 0 : oneIn(10) ? -1 : someRevision();
    }

    RangeRequest range() {
        RangeRequest.Builder range = validRange();
        return (oneIn(50) ? range.clearKey() : oneIn(30) ? range.setRevision(-2) : range).build();
    }

    private RangeRequest.Builder validRange() {
        Interval interval = interval();
        RangeRequest.Builder range = RangeRequest.newBuilder()
                .setKey(interval.key())
                .setRangeEnd(interval.end())
                .setRevision(oneIn(3) ? someRevision() : 0)
                .setLimit(oneIn(2) ? random.nextInt(8) - 1 : 0)
                .setKeysOnly(oneIn(4))
                .setCountOnly(oneIn(8))
                .setMinModRevision(filter())
                .setMaxModRevision(filter())
                .setMinCreateRevision(filter())
                .setMaxCreateRevision(filter());
        if (oneIn(2)) {
            range.setSortTargetValue(random.nextInt(5)).setSortOrderValue(random.nextInt(3));
        }
        // Difference: given a sort target but no order, etcd sorts only the first limit + 1 keys.
        return range.getSortTargetValue() != 0 && range.getSortOrderValue() == 0 ? range.clearLimit() : range;
    }

    PutRequest putRequest() {
        return (oneIn(30) ? invalidPut() : validPut(any(KEYS))).build();
    }

    private PutRequest.Builder validPut(ByteString key) {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(key).setPrevKv(oneIn(2));
        put.setIgnoreValue(oneIn(10)).setIgnoreLease(oneIn(10));
        return put.setValue(put.getIgnoreValue() ? ByteString.EMPTY : any(VALUES))
                .setLease(put.getIgnoreLease() || !oneIn(3) ? 0 : lease());
    }

    private PutRequest.Builder invalidPut() {
        PutRequest.Builder put = validPut(any(KEYS));
        return switch (random.nextInt(3)) {
            case 0 -> put.clearKey();
            case 1 -> put.setIgnoreValue(true).setValue(NO_END);
            default -> put.setIgnoreLease(true).setLease(1);
        };
    }

    DeleteRangeRequest delete() {
        DeleteRangeRequest.Builder delete = delete(deletion());
        return (oneIn(30) ? delete.clearKey() : delete).build();
    }

    /** Mostly single keys, so that the store does not stay empty. */
    private Interval deletion() {
        return oneIn(3) ? interval() : new Interval(bound(), ByteString.EMPTY);
    }

    private DeleteRangeRequest.Builder delete(Interval interval) {
        return DeleteRangeRequest.newBuilder()
                .setKey(interval.key())
                .setRangeEnd(interval.end())
                .setPrevKv(oneIn(2));
    }

    TxnRequest txn() {
        if (oneIn(20)) {
            return invalidTxn();
        }
        List<ByteString> keys = new ArrayList<>(KEYS);
        Collections.shuffle(keys, random);
        writable = keys.subList(0, random.nextInt(7));
        written = 0;
        return txn(0).build();
    }

    private TxnRequest.Builder txn(int depth) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addCompare(compare());
        }
        int first = written;
        for (int i = random.nextInt(5); i > 0; i--) {
            txn.addSuccess(operation(depth));
        }
        int afterSuccess = written;
        written = first; // The branches exclude each other, so they may put the same keys.
        for (int i = random.nextInt(4); i > 0; i--) {
            txn.addFailure(operation(depth));
        }
        written = Math.max(written, afterSuccess);
        return txn;
    }

    private RequestOp.Builder operation(int depth) {
        RequestOp.Builder operation = RequestOp.newBuilder();
        int kind = random.nextInt(10);
        if (kind < 4 && written < writable.size()) {
            return operation.setRequestPut(validPut(oneIn(20) ? any(writable) : writable.get(written++)));
        }
        if (kind == 4 || kind == 5) {
            Interval interval = deletion();
            // Difference: etcd checks a put against a delete reliably only if that is bounded and not nested.
            if ((depth == 0 && interval.isBounded()) || writable.stream().noneMatch(interval::touches)) {
                return operation.setRequestDeleteRange(delete(interval));
            }
        }
        // Difference: in a transaction, etcd treats a negative revision as compacted. validRange never generates one.
        return kind > 7 && depth < 3
                ? operation.setRequestTxn(txn(depth + 1))
                : operation.setRequestRange(validRange());
    }

    /**
     * Difference: if a request has several errors, Balsa and etcd may report different ones. So this has at most one.
     */
    private TxnRequest invalidTxn() {
        RequestOp.Builder read = RequestOp.newBuilder()
                .setRequestRange(validRange().clearRevision().setCountOnly(true));
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        switch (random.nextInt(6)) {
            case 0 -> txn.addCompare(compare().clearKey());
            case 1 -> txn.addFailure(RequestOp.newBuilder().setRequestPut(invalidPut()));
            case 2 ->
                txn.addSuccess(
                        RequestOp.newBuilder().setRequestRange(validRange().clearKey()));
            case 3 ->
                txn.addFailure(RequestOp.newBuilder()
                        .setRequestDeleteRange(delete(interval()).clearKey()));
            case 4 -> txn.addSuccess(RequestOp.getDefaultInstance());
            default -> txn.addAllSuccess(Collections.nCopies(127 + random.nextInt(3), read.build()));
        }
        return (oneIn(2)
                        ? txn
                        : TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder().setRequestTxn(txn)))
                .build();
    }

    private Compare.Builder compare() {
        Interval interval = oneIn(3) ? interval() : new Interval(any(KEYS), ByteString.EMPTY);
        Compare.Builder compare = Compare.newBuilder()
                .setKey(interval.key())
                .setRangeEnd(interval.end())
                .setResultValue(random.nextInt(4))
                .setTargetValue(random.nextInt(5));
        // Sometimes the operand does not belong to the target, and then counts as zero or empty.
        return switch (oneIn(15) ? random.nextInt(5) : compare.getTargetValue()) {
            case 0 -> compare.setVersion(random.nextInt(6) - 1);
            case 1 -> compare.setCreateRevision(oneIn(3) ? 0 : someRevision());
            case 2 -> compare.setModRevision(oneIn(3) ? 0 : someRevision());
            case 3 -> compare.setValue(any(VALUES));
            default -> compare.setLease(oneIn(2) ? 0 : lease());
        };
    }

    /** No lease of {@link #LEASES} expires during a run. The short ones have other IDs, and never get keys. */
    LeaseGrantRequest grant() {
        LeaseGrantRequest.Builder grant = LeaseGrantRequest.newBuilder();
        if (oneIn(10)) {
            return grant.setID(random.nextLong()).setTTL(random.nextInt(5) - 1).build();
        }
        // Difference: between 365 days and 9,000,000,000 s, only etcd grants a lease.
        return grant.setID(any(LEASES))
                .setTTL(oneIn(20) ? 9_000_000_001L : 100_000 + random.nextInt(1_000))
                .build();
    }

    CompactionRequest compaction() {
        return CompactionRequest.newBuilder()
                .setRevision(someRevision())
                .setPhysical(true)
                .build();
    }

    WatchCreateRequest watch() {
        Interval interval = interval();
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                .setKey(oneIn(20) ? ByteString.EMPTY : interval.key())
                .setRangeEnd(interval.end())
                .setStartRevision(oneIn(3) ? 0 : oneIn(8) ? revision + random.nextInt(4) : someRevision())
                .setWatchId(oneIn(3) ? random.nextInt(6) : 0)
                .setFragment(oneIn(4));
        for (int i = random.nextInt(8) - 5; i > 0; i--) {
            watch.addFiltersValue(random.nextInt(2));
        }
        return watch.setPrevKv(oneIn(2)).build();
    }
}
