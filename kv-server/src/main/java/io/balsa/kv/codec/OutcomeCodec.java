package io.balsa.kv.codec;

import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Encodes outcomes for idempotency records, write sessions and forwarded results; stateless.
 *
 * <pre>
 *   outcome    version:1 = 1 | kind:1 | revision:8 | ...
 *              kind 1  Written               version:8 | createRevision:8 | previous
 *              kind 2  Deleted               deleted:8 | previous
 *              kind 3  PreconditionFailed    modRevision:8
 *              kind 4  RangeTooLarge         keysMax:4
 *              kind 5  IdempotencyKeyReused
 *              kind 6  Invalid               reason, UTF-8, to the end
 *              kind 7  Transacted            succeeded:1 | results (TxnCodec)
 *              kind 8  NotANumber            overflows:1 | key, to the end
 *              kind 9  AnswerTooLarge        bytesMax:4
 *              kind 10 Granted               lease:8 | ttlMillis:8
 *              kind 11 Waiting               lease:8 | ttlMillis:8
 *              kind 12 Ended                 leases:8 | keys:8
 *              kind 13 LeaseNotFound         lease:8
 *              kind 14 LeasesFull            max:8 | isKeyLimit:1
 *              kind 15 LockHeld              fence:8 | value, to the end
 *              kind 16 FenceLost             holder:8
 *              kind 17 HistoryChanged        enabled:1 | the seven numbers of HistoryStatus, 8 each
 *              kind 18 FutureRevision
 *              kind 19 Compacted             oldest:8
 *              kind 20 LeaseExists           lease:8
 *              kind 21 Forgotten
 *              kind 22 Denied                (of an authenticated caller)
 *              kind 23 SteppingDown          lease:8
 *              kind 24 NoWaiter              fence:8
 *              kind 25 Renewed               count:2 | ttlMillis:8 for each
 *
 *   previous   0:1, or
 *              1:1 | version:8 | createRevision:8 | modRevision:8 | keyLength:2 | key | value, to the end, or
 *              2:1 | lease:8 | as with 1
 * </pre>
 */
public final class OutcomeCodec {
    private static final byte VERSION = 1;

    private static final byte WRITTEN = 1;
    private static final byte DELETED = 2;
    private static final byte PRECONDITION_FAILED = 3;
    private static final byte RANGE_TOO_LARGE = 4;
    private static final byte IDEMPOTENCY_KEY_REUSED = 5;
    private static final byte INVALID = 6;
    private static final byte TRANSACTED = 7;
    private static final byte NOT_A_NUMBER = 8;
    private static final byte ANSWER_TOO_LARGE = 9;
    private static final byte GRANTED = 10;
    private static final byte WAITING = 11;
    private static final byte ENDED = 12;
    private static final byte LEASE_NOT_FOUND = 13;
    private static final byte LEASES_FULL = 14;
    private static final byte LOCK_HELD = 15;
    private static final byte FENCE_LOST = 16;
    private static final byte HISTORY_CHANGED = 17;
    private static final byte FUTURE_REVISION = 18;
    private static final byte COMPACTED = 19;
    private static final byte LEASE_EXISTS = 20;
    private static final byte FORGOTTEN = 21;
    private static final byte FORBIDDEN = 22;
    private static final byte STEPPING_DOWN = 23;
    private static final byte NO_WAITER = 24;
    private static final byte RENEWED = 25;

    private static final int HEADER_BYTES = 10;

    private OutcomeCodec() {}

    public static byte[] toBytes(Outcome outcome) {
        ByteBuffer out = ByteBuffer.allocate(bytes(outcome));
        encode(outcome, out);
        return out.array();
    }

    public static int bytes(Outcome outcome) {
        return HEADER_BYTES
                + switch (outcome) {
                    case Outcome.Written written -> 16 + previousBytes(written.previous());
                    case Outcome.Deleted deleted -> 8 + previousBytes(deleted.previous());
                    case Outcome.Transacted transacted -> 1 + TxnCodec.resultBytes(transacted.results());
                    case Outcome.NotANumber notANumber -> 1 + notANumber.key().length();
                    case Outcome.Invalid invalid -> invalid.reason().getBytes(StandardCharsets.UTF_8).length;
                    case Outcome.HistoryChanged _ -> 1 + 7 * Long.BYTES;
                    case Outcome.LockHeld held -> 8 + held.value().remaining();
                    case Outcome.Renewed renewed -> LeaseCodec.numbersBytes(renewed.ttlMillis());
                    case Outcome.Granted _, Outcome.Waiting _, Outcome.Ended _ -> 16;
                    case Outcome.LeasesFull _ -> 9;
                    case Outcome.PreconditionFailed _,
                            Outcome.Compacted _,
                            Outcome.LeaseNotFound _,
                            Outcome.LeaseExists _,
                            Outcome.SteppingDown _,
                            Outcome.NoWaiter _,
                            Outcome.FenceLost _ -> 8;
                    case Outcome.RangeTooLarge _, Outcome.AnswerTooLarge _ -> 4;
                    case Outcome.IdempotencyKeyReused _,
                            Outcome.FutureRevision _,
                            Outcome.Forgotten _,
                            Outcome.Denied _,
                            Outcome.AccessChanged _,
                            Outcome.MembershipRecorded _ -> 0;
                };
    }

    /** Writes an outcome to {@code out}, which must have at least {@link #bytes} bytes remaining. */
    public static void encode(Outcome outcome, ByteBuffer out) {
        out.put(VERSION).put(kind(outcome)).putLong(outcome.revision());
        switch (outcome) {
            case Outcome.Written written ->
                writePrevious(written.previous(), out.putLong(written.version()).putLong(written.createRevision()));
            case Outcome.Deleted deleted -> writePrevious(deleted.previous(), out.putLong(deleted.deleted()));
            case Outcome.PreconditionFailed failed -> out.putLong(failed.modRevision());
            case Outcome.RangeTooLarge tooLarge -> out.putInt(tooLarge.keysMax());
            case Outcome.Invalid invalid -> out.put(invalid.reason().getBytes(StandardCharsets.UTF_8));
            case Outcome.Transacted transacted ->
                TxnCodec.writeResults(transacted.results(), out.put(flag(transacted.succeeded())));
            case Outcome.NotANumber number ->
                out.put(flag(number.overflows())).put(number.key().sharedBytes());
            case Outcome.AnswerTooLarge tooLarge -> out.putInt(tooLarge.bytesMax());
            case Outcome.Granted granted -> out.putLong(granted.lease()).putLong(granted.ttlMillis());
            case Outcome.Waiting waiting -> out.putLong(waiting.lease()).putLong(waiting.ttlMillis());
            case Outcome.Ended ended -> out.putLong(ended.leases()).putLong(ended.keys());
            case Outcome.LeaseNotFound notFound -> out.putLong(notFound.lease());
            case Outcome.LeasesFull full -> out.putLong(full.max()).put(flag(full.isKeyLimit()));
            case Outcome.LockHeld held ->
                out.putLong(held.fence()).put(held.value().duplicate());
            case Outcome.FenceLost lost -> out.putLong(lost.holder());
            case Outcome.HistoryChanged changed -> HistoryCodec.writeStatus(changed.status(), out);
            case Outcome.Compacted compacted -> out.putLong(compacted.oldest());
            case Outcome.LeaseExists exists -> out.putLong(exists.lease());
            case Outcome.SteppingDown asked -> out.putLong(asked.lease());
            case Outcome.NoWaiter alone -> out.putLong(alone.fence());
            case Outcome.Renewed renewed -> LeaseCodec.writeNumbers(renewed.ttlMillis(), out);
            case Outcome.IdempotencyKeyReused _,
                    Outcome.FutureRevision _,
                    Outcome.Forgotten _,
                    Outcome.Denied _,
                    Outcome.AccessChanged _,
                    Outcome.MembershipRecorded _ -> {}
        }
    }

    private static byte kind(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Written _ -> WRITTEN;
            case Outcome.Deleted _ -> DELETED;
            case Outcome.PreconditionFailed _ -> PRECONDITION_FAILED;
            case Outcome.RangeTooLarge _ -> RANGE_TOO_LARGE;
            case Outcome.IdempotencyKeyReused _ -> IDEMPOTENCY_KEY_REUSED;
            case Outcome.Invalid _ -> INVALID;
            case Outcome.Transacted _ -> TRANSACTED;
            case Outcome.NotANumber _ -> NOT_A_NUMBER;
            case Outcome.AnswerTooLarge _ -> ANSWER_TOO_LARGE;
            case Outcome.Granted _ -> GRANTED;
            case Outcome.Waiting _ -> WAITING;
            case Outcome.Ended _ -> ENDED;
            case Outcome.LeaseNotFound _ -> LEASE_NOT_FOUND;
            case Outcome.LeasesFull _ -> LEASES_FULL;
            case Outcome.LockHeld _ -> LOCK_HELD;
            case Outcome.FenceLost _ -> FENCE_LOST;
            case Outcome.HistoryChanged _ -> HISTORY_CHANGED;
            case Outcome.FutureRevision _ -> FUTURE_REVISION;
            case Outcome.Compacted _ -> COMPACTED;
            case Outcome.LeaseExists _ -> LEASE_EXISTS;
            case Outcome.Forgotten _ -> FORGOTTEN;
            case Outcome.SteppingDown _ -> STEPPING_DOWN;
            case Outcome.NoWaiter _ -> NO_WAITER;
            case Outcome.Renewed _ -> RENEWED;
            case Outcome.Denied denied when denied.authenticated() -> FORBIDDEN;
            case Outcome.Denied _, Outcome.AccessChanged _, Outcome.MembershipRecorded _ ->
                throw new AssertionError("no format for " + outcome);
        };
    }

    private static byte flag(boolean value) {
        return (byte) (value ? 1 : 0);
    }

    /**
     * Decodes the buffer's remaining bytes. A server wrote them and they were verified by a checksum, so invalid bytes
     * indicate a bug and throw AssertionError.
     */
    public static Outcome decode(ByteBuffer in) {
        try {
            byte version = in.get();
            if (version != VERSION) {
                throw new AssertionError("unknown stored outcome version " + version);
            }
            Outcome outcome = decodeKind(in.get(), in.getLong(), in);
            if (in.hasRemaining()) {
                throw new AssertionError("unexpected bytes after a stored outcome: " + in.remaining());
            }
            return outcome;
        } catch (BufferUnderflowException | IllegalArgumentException broken) {
            throw new AssertionError("a stored outcome is corrupt", broken);
        }
    }

    private static Outcome decodeKind(byte kind, long revision, ByteBuffer in) {
        return switch (kind) {
            case WRITTEN -> new Outcome.Written(revision, in.getLong(), in.getLong(), readPrevious(in));
            case DELETED -> new Outcome.Deleted(revision, in.getLong(), readPrevious(in));
            case PRECONDITION_FAILED -> new Outcome.PreconditionFailed(revision, in.getLong());
            case RANGE_TOO_LARGE -> new Outcome.RangeTooLarge(revision, in.getInt());
            case IDEMPOTENCY_KEY_REUSED -> new Outcome.IdempotencyKeyReused(revision);
            case INVALID -> new Outcome.Invalid(revision, new String(readRemaining(in), StandardCharsets.UTF_8));
            case TRANSACTED -> new Outcome.Transacted(revision, in.get() == 1, TxnCodec.readResults(in));
            case NOT_A_NUMBER -> {
                boolean overflows = in.get() == 1;
                yield new Outcome.NotANumber(revision, Key.wrap(readRemaining(in)), overflows);
            }
            case ANSWER_TOO_LARGE -> new Outcome.AnswerTooLarge(revision, in.getInt());
            case HISTORY_CHANGED -> new Outcome.HistoryChanged(revision, HistoryCodec.readStatus(in));
            case FUTURE_REVISION -> new Outcome.FutureRevision(revision);
            case COMPACTED -> new Outcome.Compacted(revision, in.getLong());
            case FORGOTTEN -> new Outcome.Forgotten(revision);
            case FORBIDDEN -> new Outcome.Denied(revision, true);
            case GRANTED -> new Outcome.Granted(revision, in.getLong(), in.getLong());
            case WAITING -> new Outcome.Waiting(revision, in.getLong(), in.getLong());
            case ENDED -> new Outcome.Ended(revision, in.getLong(), in.getLong());
            case LEASE_NOT_FOUND -> new Outcome.LeaseNotFound(revision, in.getLong());
            case LEASES_FULL -> new Outcome.LeasesFull(revision, (int) in.getLong(), in.get() == 1);
            case LOCK_HELD -> {
                long fence = in.getLong();
                yield new Outcome.LockHeld(
                        revision, fence, ByteBuffer.wrap(readRemaining(in)).asReadOnlyBuffer());
            }
            case FENCE_LOST -> new Outcome.FenceLost(revision, in.getLong());
            case LEASE_EXISTS -> new Outcome.LeaseExists(revision, in.getLong());
            case STEPPING_DOWN -> new Outcome.SteppingDown(revision, in.getLong());
            case NO_WAITER -> new Outcome.NoWaiter(revision, in.getLong());
            case RENEWED -> new Outcome.Renewed(revision, LeaseCodec.readNumbers(in));
            default -> throw new AssertionError("unknown stored outcome type " + kind);
        };
    }

    private static int previousBytes(@Nullable KeyValue previous) {
        return previous == null
                ? 1
                : (previous.lease() == 0 ? 1 : 9)
                        + 24
                        + 2
                        + previous.key().length()
                        + previous.value().remaining();
    }

    private static void writePrevious(@Nullable KeyValue previous, ByteBuffer out) {
        if (previous == null) {
            out.put((byte) 0);
            return;
        }
        if (previous.lease() == 0) {
            out.put((byte) 1);
        } else {
            out.put((byte) 2).putLong(previous.lease());
        }
        out.putLong(previous.version()).putLong(previous.createRevision());
        out.putLong(previous.modRevision()).putShort((short) previous.key().length());
        out.put(previous.key().sharedBytes()).put(previous.value().duplicate());
    }

    private static @Nullable KeyValue readPrevious(ByteBuffer in) {
        byte present = in.get();
        if (present == 0) {
            return null;
        }
        if (present != 1 && present != 2) {
            throw new AssertionError("invalid previous-value tag " + present + " in a stored outcome");
        }
        long lease = present == 1 ? 0 : in.getLong();
        long version = in.getLong();
        long createRevision = in.getLong();
        long modRevision = in.getLong();
        byte[] key = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(key);
        ByteBuffer value = ByteBuffer.wrap(readRemaining(in)).asReadOnlyBuffer();
        return new KeyValue(Key.wrap(key), value, version, createRevision, modRevision, lease);
    }

    public static byte[] readRemaining(ByteBuffer in) {
        byte[] bytes = new byte[in.remaining()];
        in.get(bytes);
        return bytes;
    }
}
