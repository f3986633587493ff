package io.balsa.kv.codec;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import java.nio.ByteBuffer;

/**
 * Encodes the transaction conditions and operations that command versions 6 and 11 added, for {@link TxnCodec}; stateless. Each
 * begins with a key length of 0 as a marker, which is invalid in the older formats. Enums are written as ordinals.
 *
 * <pre>
 *   condition   0:2 | kind:1 = 1  CompareNumber  range | relation:1 | target:1 | operand:8
 *                     kind:1 = 2  CompareValue   range | relation:1 | valueLength:4 | value
 *                     kind:1 = 3  CompareCount   range | relation:1 | operand:8 | hasValue:1 [ | valueLength:4 | value ]
 *                     kind:1 = 4  HolderIs       nameLength:2 | name | fence:8
 *                     kind:1 = 5  QueueValuesAre nameLength:2 | name | fence:8 | valueLength:4 | value
 *
 *   operation   0:2 | kind:1 = 1  Update         keyLength:2 | key | returnPrevious:1
 *                                                | hasValue:1 [ | valueLength:4 | value ]
 *                                                | hasLease:1 [ | lease:8 ]
 *                     kind:1 = 2  DeleteRange    range | returnPrevious:1
 *                     kind:1 = 3  GetRange       range | revision:8 | limit:8 | content:1 | order:1 | descending:1
 *                                                | modified min:8 | max:8 | created min:8 | max:8
 *                     kind:1 = 4  Nested         transaction
 *                     kind:1 = 5  Append         prefixLength:2 | prefix | valueLength:4 | value
 *                                                | lease:8 | ttlMillis:8 | isGranted:1
 *                     kind:1 = 6  Unlock         nameLength:2 | name | fence:8
 *
 *   range       startLength:2 | start | hasEnd:1 [ | endLength:2 | end ]
 * </pre>
 */
final class RangeCodec {
    private static final byte COMPARE_NUMBER = 1;
    private static final byte COMPARE_VALUE = 2;
    private static final byte COMPARE_COUNT = 3;
    private static final byte HOLDER_IS = 4;
    private static final byte QUEUE_VALUES_ARE = 5;

    private static final byte UPDATE = 1;
    private static final byte DELETE_RANGE = 2;
    private static final byte GET_RANGE = 3;
    private static final byte NESTED = 4;
    private static final byte APPEND = 5;
    private static final byte UNLOCK = 6;

    private static final int HEAD_BYTES = 3;

    private RangeCodec() {}

    /** Returns whether the next condition or operation is in this codec's format, and if so consumes its marker. */
    static boolean consumeMarker(ByteBuffer in) {
        if (in.remaining() >= Short.BYTES && in.getShort(in.position()) == 0) {
            in.position(in.position() + Short.BYTES);
            return true;
        }
        return false;
    }

    static long bytes(TxnCondition condition) {
        return HEAD_BYTES
                + switch (condition) {
                    case TxnCondition.CompareNumber number -> CommandCodec.rangeBytes(number.range()) + 10L;
                    case TxnCondition.CompareValue value ->
                        CommandCodec.rangeBytes(value.range())
                                + 5L
                                + value.operand().remaining();
                    case TxnCondition.CompareCount count ->
                        CommandCodec.rangeBytes(count.range())
                                + (count.value() == null
                                        ? 10L
                                        : 14L + count.value().remaining());
                    case TxnCondition.HolderIs holder -> 10L + holder.name().length();
                    case TxnCondition.QueueValuesAre queue ->
                        14L + queue.name().length() + queue.value().remaining();
                    case TxnCondition.SingleKey _ -> throw new AssertionError("TxnCodec encodes this condition");
                };
    }

    static void write(TxnCondition condition, ByteBuffer out) {
        switch (condition) {
            case TxnCondition.CompareNumber number -> {
                CommandCodec.writeRange(number.range(), begin(COMPARE_NUMBER, out));
                out.put(ordinal(number.relation()))
                        .put(ordinal(number.target()))
                        .putLong(number.operand());
            }
            case TxnCondition.CompareValue value -> {
                CommandCodec.writeRange(value.range(), begin(COMPARE_VALUE, out));
                TxnCodec.writeValue(value.operand(), out.put(ordinal(value.relation())));
            }
            case TxnCondition.CompareCount count -> {
                CommandCodec.writeRange(count.range(), begin(COMPARE_COUNT, out));
                out.put(ordinal(count.relation())).putLong(count.operand()).put(flag(count.value() != null));
                if (count.value() != null) {
                    TxnCodec.writeValue(count.value(), out);
                }
            }
            case TxnCondition.HolderIs holder -> {
                TxnCodec.writeKey(holder.name(), begin(HOLDER_IS, out));
                out.putLong(holder.fence());
            }
            case TxnCondition.QueueValuesAre queue -> {
                TxnCodec.writeKey(queue.name(), begin(QUEUE_VALUES_ARE, out));
                TxnCodec.writeValue(queue.value(), out.putLong(queue.fence()));
            }
            case TxnCondition.SingleKey _ -> throw new AssertionError("TxnCodec encodes this condition");
        }
    }

    static TxnCondition readCondition(ByteBuffer in) throws MalformedCommandException {
        byte kind = in.get();
        if (kind == HOLDER_IS) {
            return new TxnCondition.HolderIs(CommandCodec.readKey(in), in.getLong());
        }
        if (kind == QUEUE_VALUES_ARE) {
            return new TxnCondition.QueueValuesAre(CommandCodec.readKey(in), in.getLong(), CommandCodec.readValue(in));
        }
        KeyRange range = CommandCodec.readRange(in);
        TxnCondition.Relation relation = constant(TxnCondition.Relation.values(), in);
        return switch (kind) {
            case COMPARE_NUMBER ->
                new TxnCondition.CompareNumber(
                        range, constant(TxnCondition.Target.values(), in), relation, in.getLong());
            case COMPARE_VALUE -> new TxnCondition.CompareValue(range, relation, CommandCodec.readValue(in));
            case COMPARE_COUNT ->
                new TxnCondition.CompareCount(
                        range,
                        relation,
                        in.getLong(),
                        CommandCodec.readFlag(in, "hasValue") ? CommandCodec.readValue(in) : null);
            default -> throw new MalformedCommandException("unknown comparison type " + kind);
        };
    }

    static long bytes(TxnOperation.Update update) {
        ByteBuffer value = update.value();
        return HEAD_BYTES
                + 5L
                + update.key().length()
                + (value == null ? 0 : 4L + value.remaining())
                + (update.lease() == null ? 0 : 8);
    }

    static long bytes(TxnOperation.Append append) {
        return HEAD_BYTES
                + 23L
                + append.append().prefix().length()
                + append.append().value().remaining();
    }

    static long bytes(TxnOperation.Unlock unlock) {
        return HEAD_BYTES + 10L + unlock.name().length();
    }

    static long bytes(TxnOperation.DeleteRange delete) {
        return HEAD_BYTES + CommandCodec.rangeBytes(delete.range()) + 1;
    }

    static long bytes(RangeRead read) {
        return HEAD_BYTES + CommandCodec.rangeBytes(read.range()) + 3 + 6 * Long.BYTES;
    }

    static long bytes(TxnOperation.Nested nested) {
        return HEAD_BYTES + TxnCodec.bytes(nested.txn());
    }

    static void write(TxnOperation.Update update, ByteBuffer out) {
        TxnCodec.writeKey(update.key(), begin(UPDATE, out));
        ByteBuffer value = update.value();
        out.put(flag(update.returnPrevious())).put(flag(value != null));
        if (value != null) {
            TxnCodec.writeValue(value, out);
        }
        Long lease = update.lease();
        out.put(flag(lease != null));
        if (lease != null) {
            out.putLong(lease);
        }
    }

    static void write(TxnOperation.Append append, ByteBuffer out) {
        TxnCodec.writeKey(append.append().prefix(), begin(APPEND, out));
        TxnCodec.writeValue(append.append().value(), out);
        out.putLong(append.lease()).putLong(append.ttlMillis()).put(flag(append.isGranted()));
    }

    static void write(TxnOperation.Unlock unlock, ByteBuffer out) {
        TxnCodec.writeKey(unlock.name(), begin(UNLOCK, out));
        out.putLong(unlock.fence());
    }

    static void write(TxnOperation.DeleteRange delete, ByteBuffer out) {
        CommandCodec.writeRange(delete.range(), begin(DELETE_RANGE, out));
        out.put(flag(delete.returnPrevious()));
    }

    static void write(RangeRead read, ByteBuffer out) {
        CommandCodec.writeRange(read.range(), begin(GET_RANGE, out));
        out.putLong(read.revision()).putLong(read.limit());
        out.put(ordinal(read.content())).put(ordinal(read.order())).put(flag(read.descending()));
        out.putLong(read.modified().min()).putLong(read.modified().max());
        out.putLong(read.created().min()).putLong(read.created().max());
    }

    static void write(TxnOperation.Nested nested, ByteBuffer out) {
        TxnCodec.write(nested.txn(), begin(NESTED, out));
    }

    /** Decodes an operation of a transaction that is nested {@code depth} levels deep. */
    static TxnOperation readOperation(ByteBuffer in, int depth) throws MalformedCommandException {
        byte kind = in.get();
        return switch (kind) {
            case UPDATE -> {
                Key key = CommandCodec.readKey(in);
                boolean returnPrevious = CommandCodec.readFlag(in, "returnPrevious");
                ByteBuffer value = CommandCodec.readFlag(in, "hasValue") ? CommandCodec.readValue(in) : null;
                Long lease = CommandCodec.readFlag(in, "hasLease") ? in.getLong() : null;
                yield new TxnOperation.Update(key, value, lease, returnPrevious);
            }
            case DELETE_RANGE ->
                new TxnOperation.DeleteRange(CommandCodec.readRange(in), CommandCodec.readFlag(in, "returnPrevious"));
            case GET_RANGE ->
                new TxnOperation.GetRange(new RangeRead(
                        CommandCodec.readRange(in),
                        in.getLong(),
                        in.getLong(),
                        constant(RangeRead.Content.values(), in),
                        constant(RangeRead.Order.values(), in),
                        CommandCodec.readFlag(in, "descending"),
                        new RangeRead.Revisions(in.getLong(), in.getLong()),
                        new RangeRead.Revisions(in.getLong(), in.getLong())));
            case APPEND ->
                new TxnOperation.Append(
                        new Command.Append(CommandCodec.readKey(in), CommandCodec.readValue(in)),
                        in.getLong(),
                        in.getLong(),
                        CommandCodec.readFlag(in, "isGranted"));
            case UNLOCK -> new TxnOperation.Unlock(CommandCodec.readKey(in), in.getLong());
            case NESTED -> {
                if (depth >= Command.Txn.DEPTH_MAX) {
                    throw new MalformedCommandException("transactions are nested too deeply");
                }
                yield new TxnOperation.Nested(TxnCodec.read(in, depth + 1));
            }
            default -> throw new MalformedCommandException("unknown range operation type " + kind);
        };
    }

    private static ByteBuffer begin(byte kind, ByteBuffer out) {
        return out.putShort((short) 0).put(kind);
    }

    private static byte flag(boolean value) {
        return (byte) (value ? 1 : 0);
    }

    @SuppressWarnings("EnumOrdinal") // The enums document that their ordinals are stored.
    private static byte ordinal(Enum<?> constant) {
        return (byte) constant.ordinal();
    }

    private static <E> E constant(E[] constants, ByteBuffer in) throws MalformedCommandException {
        int ordinal = Byte.toUnsignedInt(in.get());
        if (ordinal >= constants.length) {
            throw new MalformedCommandException("unknown option " + ordinal + " in a transaction");
        }
        return constants[ordinal];
    }
}
