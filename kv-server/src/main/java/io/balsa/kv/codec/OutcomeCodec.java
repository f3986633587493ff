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
 *              kind 10 to 16, 20, 23 to 25   leases and locks (LeaseOutcomeCodec)
 *              kind 17 HistoryChanged        enabled:1 | the seven numbers of HistoryStatus, 8 each
 *              kind 18 FutureRevision
 *              kind 19 Compacted             oldest:8
 *              kind 21 Forgotten
 *              kind 22 Denied                (of an authenticated caller)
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
    private static final byte HISTORY_CHANGED = 17;
    private static final byte FUTURE_REVISION = 18;
    private static final byte COMPACTED = 19;
    private static final byte FORGOTTEN = 21;
    private static final byte FORBIDDEN = 22;

    private static final int HEADER_BYTES = 10;

    private OutcomeCodec() {}

    public static byte[] toBytes(Outcome outcome) {
        ByteBuffer out = ByteBuffer.allocate(bytes(outcome));
        encode(outcome, out);
        return out.array();
    }

    public static int bytes(Outcome outcome) {
        if (outcome instanceof Outcome.Written written) {
            return HEADER_BYTES + 16 + previousBytes(written.previous());
        }
        if (outcome instanceof Outcome.Deleted deleted) {
            return HEADER_BYTES + 8 + previousBytes(deleted.previous());
        }
        if (outcome instanceof Outcome.Invalid invalid) {
            return HEADER_BYTES + invalid.reason().getBytes(StandardCharsets.UTF_8).length;
        }
        if (outcome instanceof Outcome.PreconditionFailed || outcome instanceof Outcome.Compacted) {
            return HEADER_BYTES + 8;
        }
        if (outcome instanceof Outcome.Transacted transacted) {
            return HEADER_BYTES + 1 + TxnCodec.resultBytes(transacted.results());
        }
        if (outcome instanceof Outcome.NotANumber notANumber) {
            return HEADER_BYTES + 1 + notANumber.key().length();
        }
        if (outcome instanceof Outcome.RangeTooLarge || outcome instanceof Outcome.AnswerTooLarge) {
            return HEADER_BYTES + 4;
        }
        if (outcome instanceof Outcome.HistoryChanged) {
            return HEADER_BYTES + 1 + 7 * Long.BYTES;
        }
        return HEADER_BYTES + LeaseOutcomeCodec.bytes(outcome);
    }

    /** Writes an outcome to {@code out}, which must have at least {@link #bytes} bytes remaining. */
    public static void encode(Outcome outcome, ByteBuffer out) {
        out.put(VERSION);
        if (outcome instanceof Outcome.Written written) {
            out.put(WRITTEN).putLong(written.revision()).putLong(written.version());
            out.putLong(written.createRevision());
            writePrevious(written.previous(), out);
        } else if (outcome instanceof Outcome.Deleted deleted) {
            out.put(DELETED).putLong(deleted.revision()).putLong(deleted.deleted());
            writePrevious(deleted.previous(), out);
        } else if (outcome instanceof Outcome.PreconditionFailed failed) {
            out.put(PRECONDITION_FAILED).putLong(failed.revision()).putLong(failed.modRevision());
        } else if (outcome instanceof Outcome.RangeTooLarge tooLarge) {
            out.put(RANGE_TOO_LARGE).putLong(tooLarge.revision()).putInt(tooLarge.keysMax());
        } else if (outcome instanceof Outcome.IdempotencyKeyReused reused) {
            out.put(IDEMPOTENCY_KEY_REUSED).putLong(reused.revision());
        } else if (outcome instanceof Outcome.Transacted transacted) {
            out.put(TRANSACTED).putLong(transacted.revision()).put((byte) (transacted.succeeded() ? 1 : 0));
            TxnCodec.writeResults(transacted.results(), out);
        } else if (outcome instanceof Outcome.NotANumber notANumber) {
            out.put(NOT_A_NUMBER).putLong(notANumber.revision()).put((byte) (notANumber.overflows() ? 1 : 0));
            out.put(notANumber.key().sharedBytes());
        } else if (outcome instanceof Outcome.AnswerTooLarge tooLarge) {
            out.put(ANSWER_TOO_LARGE).putLong(tooLarge.revision()).putInt(tooLarge.bytesMax());
        } else if (outcome instanceof Outcome.Invalid invalid) {
            out.put(INVALID).putLong(invalid.revision());
            out.put(invalid.reason().getBytes(StandardCharsets.UTF_8));
        } else if (outcome instanceof Outcome.HistoryChanged changed) {
            HistoryCodec.writeStatus(changed.status(), out.put(HISTORY_CHANGED).putLong(changed.revision()));
        } else if (outcome instanceof Outcome.FutureRevision future) {
            out.put(FUTURE_REVISION).putLong(future.revision());
        } else if (outcome instanceof Outcome.Compacted compacted) {
            out.put(COMPACTED).putLong(compacted.revision()).putLong(compacted.oldest());
        } else if (outcome instanceof Outcome.Forgotten) {
            out.put(FORGOTTEN).putLong(outcome.revision());
        } else if (outcome instanceof Outcome.Denied denied && denied.authenticated()) {
            out.put(FORBIDDEN).putLong(outcome.revision());
        } else {
            LeaseOutcomeCodec.encode(outcome, out);
        }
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
            default -> LeaseOutcomeCodec.decode(kind, revision, in);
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
