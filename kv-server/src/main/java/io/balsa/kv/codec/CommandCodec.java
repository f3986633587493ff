package io.balsa.kv.codec;

import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.Credential;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Precondition;
import io.balsa.kv.WriteId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encodes commands for the Raft log; stateless and thread-safe. Numbers are big-endian.
 *
 * <pre>
 *   command        version:1 | body
 *
 *   version        1: kinds 1 to 4
 *                  2: kinds 6 and 9
 *                  3: kinds 5 and 10 to 15, and a Txn that puts a key with a lease
 *                  4: kinds 16 to 23
 *                  5: kinds 24 and 25, and a role with the backup permission
 *                  6: kinds 26 to 33, and a Txn that uses RangeCodec
 *                  7: kinds 34 to 43, a DeleteRange with a keysMax above 10,000, a grant on one key, a user or role
 *                     name with a colon or space, and any key above 480 bytes or range bound above 481 bytes
 *                  8: kinds 44 to 47
 *                  9: kind 48
 *                  11: a Txn with an append or a release, or with a condition on a lock or a count
 *
 *   body           kind:1 = 1  Put          precondition | flags:1 | keyLength:2 | key | valueLength:4 | value
 *                  kind:1 = 2  Delete       precondition | flags:1 | keyLength:2 | key
 *                  kind:1 = 3  DeleteRange  keysMax:4 | startLength:2 | start | hasEnd:1 [ | endLength:2 | end ]
 *                  kind:1 = 4  Once         idLength:1 | id, UTF-8 | body of another kind
 *                  kind:1 = 5  Fenced       nameLength:2 | name | fence:8 | body of a kind that changes keys, or of 13
 *                  kind:1 = 6  Txn          conditions and operations (TxnCodec, which has kinds 7 and 8)
 *                  kind:1 = 9  Append       prefixLength:2 | prefix | valueLength:4 | value
 *                  kind:1 = 10 Attached     lease:8 | ttlMillis:8 | body of a Put or Append
 *                  kind:1 = 11 to 15        leases and locks (LeaseCodec)
 *                  kind:1 = 16 By           credential (AccessCodec) | body of another kind
 *                  kind:1 = 17 to 25        users, roles and tokens (AccessCodec)
 *                  kind:1 = 26 to 30        history (HistoryCodec)
 *                  kind:1 = 31 to 33        etcd leases (LeaseCodec)
 *                  kind:1 = 34 and 35       history (HistoryCodec)
 *                  kind:1 = 36 to 42        edits of users and roles (AccessEditCodec)
 *                  kind:1 = 43 and 44       history (HistoryCodec)
 *                  kind:1 = 45 to 47        edits of users and roles (AccessEditCodec)
 *                  kind:1 = 48 Sequenced    session:16 | sequence:8 | since:8 | command that changes keys, with its version
 *
 *   precondition   tag:1  0 none, 1 absent, 2 present, 3 modRevision [ | expected:8 ]
 *   flags          bit 0  return the previous value; the others are 0
 * </pre>
 *
 * <p>A command is never empty, because an empty entry is Raft's no-op. The encoding is canonical, so a request has the
 * same hash on every retry. Input is untrusted: decoding returns a command or throws {@link MalformedCommandException},
 * and checks each length before allocating.
 *
 * <p>A server would reject a command that it does not know, and diverge from the others. Each command therefore
 * carries the oldest version that supports it, and enters the log only after all servers support that version.
 */
public final class CommandCodec {
    /** The maximum size of an encoded command, comfortably above the value limit of 1 MiB. */
    public static final int COMMAND_BYTES_MAX = 2 << 20;

    private static final byte PUT = 1;
    private static final byte DELETE = 2;
    private static final byte DELETE_RANGE = 3;
    private static final byte IDEMPOTENT = 4;
    private static final byte FENCED = 5;
    private static final byte TXN = 6;
    private static final byte APPEND = 9;
    private static final byte WITH_LEASE = 10;
    private static final byte AUTHENTICATED = 16;
    private static final byte SEQUENCED = 48;

    private static final byte NONE = 0;
    private static final byte ABSENT = 1;
    private static final byte PRESENT = 2;
    private static final byte MOD_REVISION = 3;

    private static final byte RETURN_PREVIOUS = 1;

    private CommandCodec() {}

    /** Returns the version of an encoded command, which is its first byte. */
    public static int version(ByteBuffer command) {
        return command.get(command.position());
    }

    /** Returns a view of the idempotency key without decoding the whole command, or null if there is none. */
    public static @Nullable ByteBuffer idempotencyKey(ByteBuffer command) {
        int at = bodyOffset(command);
        if (at + 1 >= command.limit() || command.get(at) != IDEMPOTENT) {
            return null;
        }
        int length = Byte.toUnsignedInt(command.get(at + 1));
        return at + 2 + length > command.limit() ? null : command.slice(at + 2, length);
    }

    /** Returns whether the command {@linkplain Command#isRenewal renews leases}, with no wrapper but its caller. */
    public static boolean isRenewal(ByteBuffer command) {
        int at = bodyOffset(command);
        return at < command.limit() && LeaseCodec.isRenewal(command.get(at));
    }

    /** Returns whether the command is a {@link Command.Sequenced}, with or without a caller. */
    public static boolean hasWriteId(ByteBuffer command) {
        int at = bodyOffset(command);
        return at + 1 + WriteId.BYTES < command.limit() && command.get(at) == SEQUENCED;
    }

    /** Returns the version of the command inside a {@link Command.Sequenced}, or that of any other command. */
    public static int versionWithoutWriteId(ByteBuffer command) {
        return hasWriteId(command) ? command.get(offsetAfterWriteId(command)) : version(command);
    }

    /** Returns the offset of the command inside a {@link Command.Sequenced}. */
    public static int offsetAfterWriteId(ByteBuffer command) {
        return bodyOffset(command) + 1 + WriteId.BYTES;
    }

    /** Returns the offset of the body, after the version and any {@link Command.Authenticated} wrapper. */
    private static int bodyOffset(ByteBuffer command) {
        int at = command.position() + 1;
        return at + 2 < command.limit() && command.get(at) == AUTHENTICATED
                ? at + 3 + Byte.toUnsignedInt(command.get(at + 2))
                : at;
    }

    /**
     * Strips the version byte and the {@link Command.Authenticated} wrapper. A command without that wrapper is returned
     * unchanged.
     */
    public static ByteBuffer withoutCaller(ByteBuffer command) {
        int at = bodyOffset(command);
        return at == command.position() + 1 ? command : command.slice(at, command.limit() - at);
    }

    /**
     * Returns what {@link #withoutCaller} would return if the command had been sent the other way: anonymously if it
     * has a caller, or with a caller if it has none. The two forms differ only in the leading version byte. This lets
     * the idempotency check recognize a retry when only one of the two attempts was authenticated.
     */
    public static ByteBuffer otherForm(ByteBuffer command, Command decoded) {
        return bodyOffset(command) == command.position() + 1
                ? command.slice(command.position() + 1, command.remaining() - 1)
                : encode(decoded);
    }

    /** Wraps an encoded command in a {@link Command.Authenticated} without decoding it. */
    public static ByteBuffer withCaller(Credential caller, ByteBuffer encoded) {
        ByteBuffer body = encoded.duplicate();
        byte version = (byte) Math.max(caller.version(), body.get());
        ByteBuffer out = ByteBuffer.allocate(2 + caller.encodedBytes() + body.remaining());
        caller.writeTo(out.put(version).put(AUTHENTICATED));
        return out.put(body).flip().asReadOnlyBuffer();
    }

    /** Encodes a command into a read-only buffer. Throws IllegalArgumentException above {@link #COMMAND_BYTES_MAX}. */
    public static ByteBuffer encode(Command command) {
        return Encoder.BY_VERSION[command.version()].write(command).flip().asReadOnlyBuffer();
    }

    /** Decodes a command without moving the buffer's position. Values in it are views of the buffer, not copies. */
    public static Command decode(ByteBuffer bytes) throws MalformedCommandException {
        ByteBuffer in = bytes.duplicate();
        if (in.remaining() > COMMAND_BYTES_MAX) {
            throw new MalformedCommandException(
                    "a command must be at most " + COMMAND_BYTES_MAX + " bytes, got " + in.remaining());
        }
        try {
            byte version = in.get();
            if (version < CommandVersions.INITIAL || version > CommandVersions.NEWEST) {
                throw new MalformedCommandException("unsupported command version " + version
                        + "; this server supports versions 1 to " + CommandVersions.NEWEST);
            }
            Command command = checkVersion(version, readBody(in));
            if (in.hasRemaining()) {
                throw new MalformedCommandException("unexpected bytes after the command: " + in.remaining());
            }
            return command;
        } catch (BufferUnderflowException tooShort) {
            throw new MalformedCommandException("the command is truncated");
        } catch (IllegalArgumentException outOfBounds) { // Thrown by validating constructors.
            throw new MalformedCommandException(String.valueOf(outOfBounds.getMessage()));
        }
    }

    private static Command checkVersion(byte version, Command command) throws MalformedCommandException {
        if (command.version() != version) {
            throw new MalformedCommandException("the command is marked as version " + version
                    + ", but its content is version " + command.version());
        }
        return command;
    }

    /** Encodes a command's body after {@code head}, which holds the version and the enclosing wrappers. */
    private static final class Encoder {
        /** The encoders, indexed by command version. Index 0 is unused. */
        static final Encoder[] BY_VERSION = {
            of(0), of(1), of(2), of(3), of(4), of(5), of(6), of(7), of(8), of(9), of(10), of(11)
        };

        private final byte[] head;

        private Encoder(byte[] head) {
            this.head = head;
        }

        private static Encoder of(int version) {
            return new Encoder(new byte[] {(byte) version});
        }

        /** Returns the head followed by the command's body, positioned at the end. */
        ByteBuffer write(Command command) {
            return switch (command) {
                case Command.Put put -> put(put);
                case Command.Delete delete -> delete(delete);
                case Command.DeleteRange delete -> deleteRange(delete);
                case Command.Idempotent idempotent -> idempotent(idempotent);
                case Command.Sequenced sequenced -> sequenced(sequenced);
                case Command.Txn txn -> txn(txn);
                case Command.Append append -> append(append);
                case Command.Fenced fenced -> fenced(fenced);
                case Command.WithLease withLease -> withLease(withLease);
                case Command.Authenticated authenticated -> authenticated(authenticated);
                case LeaseCommand lease -> new LeaseCodec(head).write(lease);
                case AccessCommand access -> new AccessCodec(head).write(access);
                case HistoryCommand history -> HistoryCodec.write(head, history);
            };
        }

        /** Allocates a buffer for a body of {@code bytes} bytes, and writes the head and the kind. */
        private ByteBuffer begin(byte kind, long bytes) {
            long all = head.length + 1 + bytes;
            if (all > COMMAND_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "a command must be at most " + COMMAND_BYTES_MAX + " bytes, got " + all);
            }
            return ByteBuffer.allocate((int) all).put(head).put(kind);
        }

        private ByteBuffer put(Command.Put put) {
            int keyBytes = put.key().length();
            ByteBuffer value = put.value();
            int conditionBytes = preconditionBytes(put.precondition());
            ByteBuffer out = begin(PUT, conditionBytes + 1L + 2 + keyBytes + 4 + value.remaining());
            writePrecondition(put.precondition(), out);
            out.put(put.returnPrevious() ? RETURN_PREVIOUS : 0);
            writeBytes(put.key().sharedBytes(), keyBytes, out);
            return out.putInt(value.remaining()).put(value.duplicate());
        }

        private ByteBuffer delete(Command.Delete delete) {
            int keyBytes = delete.key().length();
            ByteBuffer out = begin(DELETE, preconditionBytes(delete.precondition()) + 1L + 2 + keyBytes);
            writePrecondition(delete.precondition(), out);
            out.put(delete.returnPrevious() ? RETURN_PREVIOUS : 0);
            writeBytes(delete.key().sharedBytes(), keyBytes, out);
            return out;
        }

        private ByteBuffer deleteRange(Command.DeleteRange delete) {
            ByteBuffer out = begin(DELETE_RANGE, 4 + rangeBytes(delete.range()));
            writeRange(delete.range(), out.putInt(delete.keysMax()));
            return out;
        }

        private ByteBuffer idempotent(Command.Idempotent idempotent) {
            byte[] id = idempotent.id().text().getBytes(StandardCharsets.UTF_8);
            ByteBuffer wrapperHead = ByteBuffer.wrap(extendedHead(2 + id.length));
            wrapperHead
                    .position(head.length)
                    .put(IDEMPOTENT)
                    .put((byte) id.length)
                    .put(id);
            return new Encoder(wrapperHead.array()).write(idempotent.command());
        }

        private ByteBuffer sequenced(Command.Sequenced sequenced) {
            ByteBuffer wrapperHead = ByteBuffer.wrap(extendedHead(2 + WriteId.BYTES));
            sequenced.id().writeTo(wrapperHead.position(head.length).put(SEQUENCED));
            wrapperHead.put((byte) sequenced.command().version());
            return new Encoder(wrapperHead.array()).write(sequenced.command());
        }

        private ByteBuffer txn(Command.Txn txn) {
            ByteBuffer out = begin(TXN, TxnCodec.bytes(txn));
            TxnCodec.write(txn, out);
            return out;
        }

        private ByteBuffer append(Command.Append append) {
            int prefixBytes = append.prefix().length();
            ByteBuffer value = append.value();
            ByteBuffer out = begin(APPEND, 2L + prefixBytes + 4 + value.remaining());
            writeBytes(append.prefix().sharedBytes(), prefixBytes, out);
            return out.putInt(value.remaining()).put(value.duplicate());
        }

        private ByteBuffer fenced(Command.Fenced fenced) {
            int nameBytes = fenced.name().length();
            ByteBuffer wrapperHead = ByteBuffer.wrap(extendedHead(3 + nameBytes + 8));
            writeBytes(
                    fenced.name().sharedBytes(),
                    nameBytes,
                    wrapperHead.position(head.length).put(FENCED));
            wrapperHead.putLong(fenced.fence());
            return new Encoder(wrapperHead.array()).write(fenced.command());
        }

        private ByteBuffer withLease(Command.WithLease withLease) {
            ByteBuffer wrapperHead = ByteBuffer.wrap(extendedHead(17));
            wrapperHead.position(head.length).put(WITH_LEASE);
            wrapperHead.putLong(withLease.lease()).putLong(withLease.ttlMillis());
            return new Encoder(wrapperHead.array()).write(withLease.command());
        }

        private ByteBuffer authenticated(Command.Authenticated authenticated) {
            ByteBuffer wrapperHead =
                    ByteBuffer.wrap(extendedHead(1 + authenticated.caller().encodedBytes()));
            authenticated.caller().writeTo(wrapperHead.position(head.length).put(AUTHENTICATED));
            return new Encoder(wrapperHead.array()).write(authenticated.command());
        }

        /** Returns a copy of the head, extended by {@code bytes} bytes for another wrapper. */
        private byte[] extendedHead(int bytes) {
            return Arrays.copyOf(head, head.length + bytes);
        }
    }

    private static Command readBody(ByteBuffer in) throws MalformedCommandException {
        byte kind = in.get();
        return switch (kind) {
            case PUT -> {
                Precondition precondition = readPrecondition(in);
                boolean returnPrevious = readFlag(in, "flags");
                Key key = readKey(in);
                yield new Command.Put(key, readValue(in), precondition, returnPrevious);
            }
            case DELETE -> {
                Precondition precondition = readPrecondition(in);
                boolean returnPrevious = readFlag(in, "flags");
                Key key = readKey(in);
                yield new Command.Delete(key, precondition, returnPrevious);
            }
            case DELETE_RANGE -> {
                int keysMax = in.getInt();
                yield new Command.DeleteRange(readRange(in), keysMax);
            }
            case IDEMPOTENT -> new Command.Idempotent(readId(in), readWrapped(IDEMPOTENT, in));
            case SEQUENCED ->
                new Command.Sequenced(WriteId.read(in), checkVersion(in.get(), readWrapped(SEQUENCED, in)));
            case FENCED -> new Command.Fenced(readKey(in), in.getLong(), readWrapped(FENCED, in));
            case TXN -> TxnCodec.read(in, 1);
            case APPEND -> new Command.Append(readKey(in), readValue(in));
            case WITH_LEASE -> new Command.WithLease(in.getLong(), in.getLong(), readWrapped(WITH_LEASE, in));
            case AUTHENTICATED -> new Command.Authenticated(Credential.read(in), readWrapped(AUTHENTICATED, in));
            case HistoryCodec.ENABLE,
                    HistoryCodec.DISABLE,
                    HistoryCodec.COMPACT,
                    HistoryCodec.TRIM,
                    HistoryCodec.ENABLE_FOR_ETCD,
                    HistoryCodec.ADVANCE_FOR_ETCD,
                    HistoryCodec.ADVANCE,
                    HistoryCodec.FREEZE,
                    HistoryCodec.STAMP -> HistoryCodec.read(kind, in);
            default ->
                kind > AUTHENTICATED && kind <= AccessCodec.LAST_KIND
                        ? AccessCodec.read(kind, in)
                        : AccessEditCodec.reads(kind) ? AccessEditCodec.read(kind, in) : LeaseCodec.read(kind, in);
        };
    }

    /** Reads a wrapped command. Checks the nesting first, so that malformed input cannot overflow the stack. */
    private static Command readWrapped(byte outer, ByteBuffer in) throws MalformedCommandException {
        byte inner = in.hasRemaining() ? in.get(in.position()) : 0;
        if (inner == AUTHENTICATED
                || (outer != AUTHENTICATED
                        && (inner == IDEMPOTENT
                                || inner == SEQUENCED
                                || (outer != IDEMPOTENT && outer != SEQUENCED && inner == FENCED)
                                || (outer == WITH_LEASE && inner == WITH_LEASE)))) {
            throw new MalformedCommandException("command type " + inner + " cannot be nested in type " + outer);
        }
        return readBody(in);
    }

    private static int preconditionBytes(Precondition precondition) {
        return precondition instanceof Precondition.ModRevision ? 9 : 1;
    }

    private static void writePrecondition(Precondition precondition, ByteBuffer out) {
        switch (precondition) {
            case Precondition.None _ -> out.put(NONE);
            case Precondition.Absent _ -> out.put(ABSENT);
            case Precondition.Present _ -> out.put(PRESENT);
            case Precondition.ModRevision(long expected) ->
                out.put(MOD_REVISION).putLong(expected);
        }
    }

    private static Precondition readPrecondition(ByteBuffer in) throws MalformedCommandException {
        byte tag = in.get();
        return switch (tag) {
            case NONE -> Precondition.NONE;
            case ABSENT -> Precondition.ABSENT;
            case PRESENT -> Precondition.PRESENT;
            case MOD_REVISION -> new Precondition.ModRevision(in.getLong());
            default -> throw new MalformedCommandException("unknown precondition tag " + tag);
        };
    }

    static boolean readFlag(ByteBuffer in, String field) throws MalformedCommandException {
        byte flag = in.get();
        if (flag != 0 && flag != 1) {
            throw new MalformedCommandException(field + " must be 0 or 1, got " + flag);
        }
        return flag == 1;
    }

    static ByteBuffer readValue(ByteBuffer in) throws MalformedCommandException {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new MalformedCommandException(
                    "invalid value length " + length + "; only " + in.remaining() + " bytes remain");
        }
        ByteBuffer value = in.slice(in.position(), length);
        in.position(in.position() + length);
        return value.isReadOnly() ? value : value.asReadOnlyBuffer();
    }

    private static IdempotencyKey readId(ByteBuffer in) throws MalformedCommandException {
        byte[] id = new byte[Byte.toUnsignedInt(in.get())];
        in.get(id);
        try {
            // Decodes strictly: new String() would replace invalid UTF-8, which could make two IDs equal.
            return new IdempotencyKey(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(id))
                    .toString());
        } catch (CharacterCodingException notText) {
            throw new MalformedCommandException("the Idempotency-Key is not UTF-8");
        }
    }

    static long rangeBytes(KeyRange range) {
        byte[] end = range.end();
        return boundBytes(range.start()) + 1L + (end == null ? 0 : boundBytes(end));
    }

    static void writeRange(KeyRange range, ByteBuffer out) {
        byte[] end = range.end();
        writeBound(range.start(), out);
        out.put((byte) (end == null ? 0 : 1));
        if (end != null) {
            writeBound(end, out);
        }
    }

    static KeyRange readRange(ByteBuffer in) throws MalformedCommandException {
        byte[] start = readBytes(in, KeyRange.BOUND_BYTES_MAX);
        return new KeyRange(start, readFlag(in, "hasEnd") ? readBytes(in, KeyRange.BOUND_BYTES_MAX) : null);
    }

    /** Returns the encoded size of a range bound, which is truncated to {@link KeyRange#BOUND_BYTES_MAX}. */
    private static int boundBytes(byte[] bound) {
        return 2 + Math.min(bound.length, KeyRange.BOUND_BYTES_MAX);
    }

    private static void writeBound(byte[] bound, ByteBuffer out) {
        writeBytes(bound, Math.min(bound.length, KeyRange.BOUND_BYTES_MAX), out);
    }

    private static void writeBytes(byte[] bytes, int length, ByteBuffer out) {
        out.putShort((short) length).put(bytes, 0, length);
    }

    static Key readKey(ByteBuffer in) throws MalformedCommandException {
        return Key.wrap(readBytes(in, Key.BYTES_MAX));
    }

    private static byte[] readBytes(ByteBuffer in, int bytesMax) throws MalformedCommandException {
        int length = Short.toUnsignedInt(in.getShort());
        if (length > bytesMax) {
            throw new MalformedCommandException("the field must be at most " + bytesMax + " bytes, got " + length);
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
