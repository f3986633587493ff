package io.balsa.kv.codec;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.TxnResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the conditions, operations and results of a {@link Command.Txn}; stateless.
 *
 * <pre>
 *   transaction    conditions | operations of "then" | operations of "else", each list preceded by its length:1
 *
 *   condition      keyLength:2 | key | kind:1 = 1  modRevision     expected:8
 *                                      kind:1 = 2  createRevision  expected:8
 *                                      kind:1 = 3  version         expected:8
 *                                      kind:1 = 4  value           valueLength:4 | value
 *                                      kind:1 = 5  exists          0 or 1:1
 *
 *   operation      keyLength:2 | key | kind:1 = 1  Put             valueLength:4 | value
 *                                      kind:1 = 2  Delete
 *                                      kind:1 = 7  Get
 *                                      kind:1 = 8  Increment       by:8
 *                                      kind:1 = 10 Put             lease:8 | valueLength:4 | value
 *
 *   result         kind:1 = 1  Written         version:8 | createRevision:8
 *                  kind:1 = 2  Deleted         deleted:8
 *                  kind:1 = 7  Found           0:1, or 1:1 | version:8 | createRevision:8 | modRevision:8
 *                                              | keyLength:2 | key | valueLength:4 | value
 *                                              or 2:1 | lease:8 | as with 1
 *                  kind:1 = 8  Incremented     value:8 | version:8 | createRevision:8
 *                  kind:1 = 11 Updated         as Found
 *                  kind:1 = 12 Range           count:8 | more:1 | items:4 | each as Found
 *                  kind:1 = 13 Nested          succeeded:1 | results
 * </pre>
 *
 * <p>{@link RangeCodec} encodes the conditions and operations of command versions 6 and 11.
 */
final class TxnCodec {
    private static final byte MOD_REVISION = 1;
    private static final byte CREATE_REVISION = 2;
    private static final byte VERSION = 3;
    private static final byte VALUE = 4;
    private static final byte EXISTS = 5;

    private static final byte PUT = 1;
    private static final byte DELETE = 2;
    private static final byte GET = 7;
    private static final byte INCREMENT = 8;
    private static final byte PUT_WITH_LEASE = 10;
    private static final byte UPDATED = 11;
    private static final byte RANGE = 12;
    private static final byte NESTED = 13;

    private TxnCodec() {}

    static long bytes(Command.Txn txn) {
        long bytes = 3;
        for (TxnCondition condition : txn.conditions()) {
            bytes += condition instanceof TxnCondition.SingleKey singleKey
                    ? conditionBytes(singleKey)
                    : RangeCodec.bytes(condition);
        }
        return bytes + operationBytes(txn.then()) + operationBytes(txn.otherwise());
    }

    private static long conditionBytes(TxnCondition.SingleKey condition) {
        return headBytes(condition.key())
                + switch (condition) {
                    case TxnCondition.FieldIs _ -> 8;
                    case TxnCondition.ValueIs value -> 4 + value.expected().remaining();
                    case TxnCondition.Exists _ -> 1;
                };
    }

    private static long operationBytes(List<TxnOperation> operations) {
        long bytes = 0;
        for (TxnOperation operation : operations) {
            bytes += switch (operation) {
                case TxnOperation.Put(Key key, ByteBuffer value, long lease) ->
                    headBytes(key) + (lease == 0 ? 4 : 12) + value.remaining();
                case TxnOperation.Delete(Key key) -> headBytes(key);
                case TxnOperation.Get(Key key) -> headBytes(key);
                case TxnOperation.Increment increment -> headBytes(increment.key()) + 8;
                case TxnOperation.Update update -> RangeCodec.bytes(update);
                case TxnOperation.Append append -> RangeCodec.bytes(append);
                case TxnOperation.Unlock unlock -> RangeCodec.bytes(unlock);
                case TxnOperation.GetRange get -> RangeCodec.bytes(get.read());
                case TxnOperation.DeleteRange delete -> RangeCodec.bytes(delete);
                case TxnOperation.Nested nested -> RangeCodec.bytes(nested);
            };
        }
        return bytes;
    }

    /** Returns the size of the key and the kind, with which a condition or an operation begins. */
    private static long headBytes(Key key) {
        return 2L + key.length() + 1;
    }

    static void write(Command.Txn txn, ByteBuffer out) {
        out.put((byte) txn.conditions().size());
        for (TxnCondition condition : txn.conditions()) {
            if (!(condition instanceof TxnCondition.SingleKey singleKey)) {
                RangeCodec.write(condition, out);
                continue;
            }
            writeKey(singleKey.key(), out);
            switch (singleKey) {
                case TxnCondition.FieldIs number ->
                    out.put(kind(number.field())).putLong(number.expected());
                case TxnCondition.ValueIs value -> writeValue(value.expected(), out.put(VALUE));
                case TxnCondition.Exists exists -> out.put(EXISTS).put((byte) (exists.expected() ? 1 : 0));
            }
        }
        write(txn.then(), out);
        write(txn.otherwise(), out);
    }

    private static byte kind(TxnCondition.Field field) {
        return switch (field) {
            case MOD_REVISION -> MOD_REVISION;
            case CREATE_REVISION -> CREATE_REVISION;
            case VERSION -> VERSION;
        };
    }

    private static void write(List<TxnOperation> operations, ByteBuffer out) {
        out.put((byte) operations.size());
        for (TxnOperation operation : operations) {
            switch (operation) {
                case TxnOperation.Put(Key key, ByteBuffer value, long lease) ->
                    writeValue(
                            value,
                            lease == 0
                                    ? begin(key, PUT, out)
                                    : begin(key, PUT_WITH_LEASE, out).putLong(lease));
                case TxnOperation.Delete(Key key) -> begin(key, DELETE, out);
                case TxnOperation.Get(Key key) -> begin(key, GET, out);
                case TxnOperation.Increment(Key key, long by) ->
                    begin(key, INCREMENT, out).putLong(by);
                case TxnOperation.Update update -> RangeCodec.write(update, out);
                case TxnOperation.Append append -> RangeCodec.write(append, out);
                case TxnOperation.Unlock unlock -> RangeCodec.write(unlock, out);
                case TxnOperation.GetRange get -> RangeCodec.write(get.read(), out);
                case TxnOperation.DeleteRange delete -> RangeCodec.write(delete, out);
                case TxnOperation.Nested nested -> RangeCodec.write(nested, out);
            }
        }
    }

    private static ByteBuffer begin(Key key, byte kind, ByteBuffer out) {
        writeKey(key, out);
        return out.put(kind);
    }

    /** Decodes a transaction; {@code depth} is 1 for the outermost one. */
    static Command.Txn read(ByteBuffer in, int depth) throws MalformedCommandException {
        int conditionCount = count(in);
        List<TxnCondition> conditions = new ArrayList<>(conditionCount);
        for (int i = 0; i < conditionCount; i++) {
            conditions.add(
                    RangeCodec.consumeMarker(in)
                            ? RangeCodec.readCondition(in)
                            : readCondition(CommandCodec.readKey(in), in.get(), in));
        }
        return new Command.Txn(conditions, readOperations(in, depth), readOperations(in, depth));
    }

    private static int count(ByteBuffer in) throws MalformedCommandException {
        int count = Byte.toUnsignedInt(in.get());
        if (count > Command.Txn.ENTRIES_MAX) {
            throw new MalformedCommandException("each list in a transaction can have at most " + Command.Txn.ENTRIES_MAX
                    + " entries, got " + count);
        }
        return count;
    }

    private static TxnCondition readCondition(Key key, byte kind, ByteBuffer in) throws MalformedCommandException {
        return switch (kind) {
            case MOD_REVISION -> new TxnCondition.FieldIs(key, TxnCondition.Field.MOD_REVISION, in.getLong());
            case CREATE_REVISION -> new TxnCondition.FieldIs(key, TxnCondition.Field.CREATE_REVISION, in.getLong());
            case VERSION -> new TxnCondition.FieldIs(key, TxnCondition.Field.VERSION, in.getLong());
            case VALUE -> new TxnCondition.ValueIs(key, CommandCodec.readValue(in));
            case EXISTS -> new TxnCondition.Exists(key, CommandCodec.readFlag(in, "exists"));
            default -> throw new MalformedCommandException("unknown transaction condition type " + kind);
        };
    }

    private static List<TxnOperation> readOperations(ByteBuffer in, int depth) throws MalformedCommandException {
        int count = count(in);
        List<TxnOperation> operations = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            if (RangeCodec.consumeMarker(in)) {
                operations.add(RangeCodec.readOperation(in, depth));
                continue;
            }
            Key key = CommandCodec.readKey(in);
            byte kind = in.get();
            operations.add(
                    switch (kind) {
                        case PUT -> new TxnOperation.Put(key, CommandCodec.readValue(in));
                        case PUT_WITH_LEASE -> readLeased(key, in.getLong(), in);
                        case DELETE -> new TxnOperation.Delete(key);
                        case GET -> new TxnOperation.Get(key);
                        case INCREMENT -> new TxnOperation.Increment(key, in.getLong());
                        default -> throw new MalformedCommandException("unknown transaction operation type " + kind);
                    });
        }
        return operations;
    }

    private static TxnOperation readLeased(Key key, long lease, ByteBuffer in) throws MalformedCommandException {
        if (lease == 0) {
            throw new MalformedCommandException("a put has an invalid lease ID");
        }
        return new TxnOperation.Put(key, CommandCodec.readValue(in), lease);
    }

    static int resultBytes(List<TxnResult> results) {
        int bytes = 1;
        for (TxnResult result : results) {
            bytes += switch (result) {
                case TxnResult.Written _ -> 17;
                case TxnResult.Deleted _ -> 9;
                case TxnResult.Found found -> 1 + foundBytes(found.keyValue());
                case TxnResult.Incremented _ -> 25;
                case TxnResult.Updated updated -> 1 + foundBytes(updated.previous());
                case TxnResult.Range range ->
                    14 + range.items().stream().mapToInt(TxnCodec::foundBytes).sum();
                case TxnResult.Nested nested -> 2 + resultBytes(nested.results());
            };
        }
        return bytes;
    }

    private static int foundBytes(@Nullable KeyValue found) {
        return found == null
                ? 1
                : (found.lease() == 0 ? 25 : 33)
                        + 2
                        + found.key().length()
                        + 4
                        + found.value().remaining();
    }

    static void writeResults(List<TxnResult> results, ByteBuffer out) {
        out.put((byte) results.size());
        for (TxnResult result : results) {
            switch (result) {
                case TxnResult.Written written ->
                    out.put(PUT).putLong(written.version()).putLong(written.createRevision());
                case TxnResult.Deleted deleted -> out.put(DELETE).putLong(deleted.deleted());
                case TxnResult.Found found -> writeFound(found.keyValue(), out.put(GET));
                case TxnResult.Incremented incremented -> {
                    out.put(INCREMENT).putLong(incremented.value());
                    out.putLong(incremented.version()).putLong(incremented.createRevision());
                }
                case TxnResult.Updated updated -> writeFound(updated.previous(), out.put(UPDATED));
                case TxnResult.Range range -> {
                    out.put(RANGE).putLong(range.count()).put((byte) (range.more() ? 1 : 0));
                    out.putInt(range.items().size());
                    range.items().forEach(item -> writeFound(item, out));
                }
                case TxnResult.Nested nested ->
                    writeResults(nested.results(), out.put(NESTED).put((byte) (nested.succeeded() ? 1 : 0)));
            }
        }
    }

    private static void writeFound(@Nullable KeyValue found, ByteBuffer out) {
        if (found == null) {
            out.put((byte) 0);
            return;
        }
        if (found.lease() == 0) {
            out.put((byte) 1);
        } else {
            out.put((byte) 2).putLong(found.lease());
        }
        out.putLong(found.version()).putLong(found.createRevision()).putLong(found.modRevision());
        writeKey(found.key(), out);
        writeValue(found.value(), out);
    }

    /** Decodes results that a server has encoded. Invalid bytes indicate a bug and throw AssertionError. */
    static List<TxnResult> readResults(ByteBuffer in) {
        List<TxnResult> results = new ArrayList<>();
        try {
            for (int left = count(in); left > 0; left--) {
                byte kind = in.get();
                results.add(
                        switch (kind) {
                            case PUT -> new TxnResult.Written(in.getLong(), in.getLong());
                            case DELETE -> new TxnResult.Deleted(in.getLong());
                            case GET -> new TxnResult.Found(readFound(in.get(), in));
                            case INCREMENT -> new TxnResult.Incremented(in.getLong(), in.getLong(), in.getLong());
                            case UPDATED -> new TxnResult.Updated(readFound(in.get(), in));
                            case RANGE -> new TxnResult.Range(in.getLong(), in.get() == 1, readItems(in));
                            case NESTED -> new TxnResult.Nested(in.get() == 1, readResults(in));
                            default -> throw new AssertionError("unknown stored result type " + kind);
                        });
            }
        } catch (MalformedCommandException broken) {
            throw new AssertionError("a stored result is corrupt", broken);
        }
        return List.copyOf(results);
    }

    private static List<KeyValue> readItems(ByteBuffer in) throws MalformedCommandException {
        List<KeyValue> items = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            KeyValue item = readFound(in.get(), in);
            if (item == null) {
                throw new MalformedCommandException("a range contains a missing key");
            }
            items.add(item);
        }
        return List.copyOf(items);
    }

    private static @Nullable KeyValue readFound(byte tag, ByteBuffer in) throws MalformedCommandException {
        if (tag == 0) {
            return null;
        }
        long lease = tag == 1 ? 0 : in.getLong();
        long version = in.getLong();
        long createRevision = in.getLong();
        long modRevision = in.getLong();
        Key key = CommandCodec.readKey(in);
        return new KeyValue(key, CommandCodec.readValue(in), version, createRevision, modRevision, lease);
    }

    static void writeKey(Key key, ByteBuffer out) {
        out.putShort((short) key.length()).put(key.sharedBytes());
    }

    static ByteBuffer writeValue(ByteBuffer value, ByteBuffer out) {
        return out.putInt(value.remaining()).put(value.duplicate());
    }
}
