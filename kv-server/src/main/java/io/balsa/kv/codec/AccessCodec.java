package io.balsa.kv.codec;

import io.balsa.kv.Access;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.AccessEdit;
import io.balsa.kv.Credential;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Password;
import io.balsa.kv.Role;
import io.balsa.kv.TokenDetails;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes the body of an {@link AccessCommand} and the stored users, roles and tokens.
 *
 * <pre>
 *   kind:1 = 17  Switch       on:1 | credential
 *   kind:1 = 18  PutRole      name | role
 *   kind:1 = 19  DeleteRole   name
 *   kind:1 = 20  PutUser      name | names
 *   kind:1 = 21  DeleteUser   name
 *   kind:1 = 22  PutToken     credential | name
 *   kind:1 = 23  DeleteToken  id:8
 *   kind:1 = 24  Switch       as 17 | details
 *   kind:1 = 25  PutToken     as 22 | details
 *
 *   credential   kind:1 | length:1 | bytes     0 anonymous; 1 the SHA-256 of a token;
 *                                              2 the name in a certificate; 3 the server itself
 *   details      createdMillis:8 | expiresMillis:8 | length:1 | label, UTF-8
 *   name         length:1 | ASCII
 *   names        count:1 | name, repeated
 *   role         cluster:1 | count:1 | grant, repeated
 *   grant        rights:1 | prefixLength:2 | prefix     with bit 7 of rights, the grant covers only that key
 *   salt         random:16 | iterations:4
 * </pre>
 */
public final class AccessCodec {
    static final byte SWITCH = 17;
    private static final byte PUT_ROLE = 18;
    private static final byte DELETE_ROLE = 19;
    private static final byte PUT_USER = 20;
    private static final byte DELETE_USER = 21;
    private static final byte PUT_TOKEN = 22;
    private static final byte DELETE_TOKEN = 23;
    private static final byte DETAILED_SWITCH = 24;
    private static final byte DETAILED_PUT_TOKEN = 25;
    static final byte LAST_KIND = DETAILED_PUT_TOKEN;

    static final int SALT_BYTES = 20;

    private static final int EXACT = 0x80;

    private final byte[] head;

    /** Creates an encoder that writes {@code head}, the command version and any wrappers, before the body. */
    AccessCodec(byte[] head) {
        this.head = head;
    }

    private ByteBuffer begin(byte kind, int bytes) {
        return ByteBuffer.allocate(head.length + 1 + bytes).put(head).put(kind);
    }

    private ByteBuffer named(byte kind, String name, byte... rest) {
        ByteBuffer out = begin(kind, 1 + name.length() + rest.length);
        writeName(name, out);
        return out.put(rest);
    }

    /** Returns the head followed by the command's body, positioned at the end. */
    ByteBuffer write(AccessCommand command) {
        return switch (command) {
            case AccessCommand.SetAuthEnabled set -> setAuthEnabled(set);
            case AccessCommand.PutRole(Role role) -> named(PUT_ROLE, role.name(), record(role));
            case AccessCommand.DeleteRole(String name) -> named(DELETE_ROLE, name);
            case AccessCommand.PutUser(String name, List<String> roles) -> named(PUT_USER, name, record(roles));
            case AccessCommand.DeleteUser(String name) -> named(DELETE_USER, name);
            case AccessCommand.PutToken put -> putToken(put);
            case AccessCommand.DeleteToken(long id) -> begin(DELETE_TOKEN, 8).putLong(id);
            case AccessEdit edit -> AccessEditCodec.write(head, edit);
        };
    }

    private ByteBuffer setAuthEnabled(AccessCommand.SetAuthEnabled command) {
        byte[] details = record(command.details());
        ByteBuffer out = begin(
                details.length == 0 ? SWITCH : DETAILED_SWITCH,
                1 + command.token().encodedBytes() + details.length);
        command.token().writeTo(out.put((byte) (command.on() ? 1 : 0)));
        return out.put(details);
    }

    private ByteBuffer putToken(AccessCommand.PutToken command) {
        byte[] details = record(command.details());
        ByteBuffer out = begin(
                details.length == 0 ? PUT_TOKEN : DETAILED_PUT_TOKEN,
                command.token().encodedBytes() + 1 + command.user().length() + details.length);
        command.token().writeTo(out);
        writeName(command.user(), out);
        return out.put(details);
    }

    /** Decodes a command whose {@code kind} byte has already been read from {@code in}. */
    static AccessCommand read(byte kind, ByteBuffer in) throws MalformedCommandException {
        return switch (kind) {
            case SWITCH, DETAILED_SWITCH -> {
                boolean on = CommandCodec.readFlag(in, "on");
                yield new AccessCommand.SetAuthEnabled(
                        on, Credential.read(in), kind == SWITCH ? TokenDetails.NONE : readDetails(in));
            }
            case PUT_ROLE -> {
                String name = readName(in);
                yield new AccessCommand.PutRole(readRole(name, in));
            }
            case DELETE_ROLE -> new AccessCommand.DeleteRole(readName(in));
            case PUT_USER -> {
                String name = readName(in);
                yield new AccessCommand.PutUser(name, readNames(in));
            }
            case DELETE_USER -> new AccessCommand.DeleteUser(readName(in));
            case PUT_TOKEN, DETAILED_PUT_TOKEN -> {
                Credential token = Credential.read(in);
                yield new AccessCommand.PutToken(
                        token, readName(in), kind == PUT_TOKEN ? TokenDetails.NONE : readDetails(in));
            }
            case DELETE_TOKEN -> new AccessCommand.DeleteToken(in.getLong());
            default -> throw new MalformedCommandException("unknown command type " + kind);
        };
    }

    /** Encodes a role without its name. */
    public static byte[] record(Role role) {
        int bytes = 2;
        for (Role.Grant grant : role.grants()) {
            bytes += 3 + grant.keys().start().length;
        }
        ByteBuffer out = ByteBuffer.allocate(bytes);
        out.put(role.cluster().number).put((byte) role.grants().size());
        role.grants().forEach(grant -> writeGrant(grant, out));
        return out.array();
    }

    static void writeGrant(Role.Grant grant, ByteBuffer out) {
        byte[] prefix = grant.keys().start();
        out.put((byte) (grant.permissions() | (grant.isExact() ? EXACT : 0)))
                .putShort((short) prefix.length)
                .put(prefix);
    }

    static Role.Grant readGrant(ByteBuffer in) {
        int rights = Byte.toUnsignedInt(in.get());
        byte[] prefix = new byte[Math.min(Short.toUnsignedInt(in.getShort()), Key.SHORT_BYTES_MAX + 1)];
        in.get(prefix);
        return (rights & EXACT) == 0
                ? new Role.Grant(prefix, rights)
                : new Role.Grant(KeyRange.of(Key.wrap(prefix)), rights & ~EXACT);
    }

    static void writeSalt(Password.Salt salt, ByteBuffer out) {
        out.putLong(salt.high()).putLong(salt.low()).putInt(salt.iterations());
    }

    static Password.Salt readSalt(ByteBuffer in) {
        return new Password.Salt(in.getLong(), in.getLong(), in.getInt());
    }

    public static Role readRole(String name, ByteBuffer in) throws MalformedCommandException {
        byte number = in.get();
        Role.ClusterPermission cluster = Role.ClusterPermission.fromNumber(number);
        if (cluster == null) {
            throw new MalformedCommandException("unknown cluster permission " + number);
        }
        List<Role.Grant> grants = new ArrayList<>();
        for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
            grants.add(readGrant(in));
        }
        return new Role(name, grants, cluster);
    }

    /** Encodes the role names of a user. */
    public static byte[] record(List<String> names) {
        ByteBuffer out = ByteBuffer.allocate(
                1 + names.stream().mapToInt(name -> 1 + name.length()).sum());
        out.put((byte) names.size());
        names.forEach(name -> writeName(name, out));
        return out.array();
    }

    public static List<String> readNames(ByteBuffer in) {
        List<String> names = new ArrayList<>();
        for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
            names.add(readName(in));
        }
        return names;
    }

    /** Encodes a token's details; the result is empty for {@link TokenDetails#NONE}. */
    private static byte[] record(TokenDetails details) {
        if (details.equals(TokenDetails.NONE)) {
            return new byte[0];
        }
        byte[] label = details.label().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(17 + label.length)
                .putLong(details.createdMillis())
                .putLong(details.expiresMillis())
                .put((byte) label.length)
                .put(label)
                .array();
    }

    /** Decodes a token's details. Throws IllegalArgumentException for a non-canonical encoding. */
    private static TokenDetails readDetails(ByteBuffer in) {
        long created = in.getLong();
        long expires = in.getLong();
        byte[] label = new byte[Byte.toUnsignedInt(in.get())];
        in.get(label);
        TokenDetails details = new TokenDetails(new String(label, StandardCharsets.UTF_8), created, expires);
        if (details.equals(TokenDetails.NONE)
                || !Arrays.equals(label, details.label().getBytes(StandardCharsets.UTF_8))) {
            throw new IllegalArgumentException("the details of a token are empty or not UTF-8");
        }
        return details;
    }

    public static byte[] record(Access.Token token) {
        byte[] user = token.user().getBytes(StandardCharsets.US_ASCII);
        byte[] details = record(token.details());
        if (details.length == 0) {
            return user;
        }
        Password.Salt salt = token.salt();
        ByteBuffer out = ByteBuffer.allocate(user.length + 1 + details.length + (salt == null ? 0 : SALT_BYTES))
                .put(user)
                .put((byte) 0)
                .put(details);
        if (salt != null) {
            writeSalt(salt, out);
        }
        return out.array();
    }

    public static Access.Token readToken(byte[] record) {
        String text = new String(record, StandardCharsets.US_ASCII);
        int end = text.indexOf(0);
        if (end < 0) {
            return new Access.Token(text, TokenDetails.NONE);
        }
        ByteBuffer in = ByteBuffer.wrap(record).position(end + 1);
        return new Access.Token(text.substring(0, end), readDetails(in), in.hasRemaining() ? readSalt(in) : null);
    }

    static void writeName(String name, ByteBuffer out) {
        out.put((byte) name.length()).put(name.getBytes(StandardCharsets.US_ASCII));
    }

    /** Reads a user or role name without validating it. The constructor that receives the name does that. */
    static String readName(ByteBuffer in) {
        byte[] name = new byte[Byte.toUnsignedInt(in.get())];
        in.get(name);
        return new String(name, StandardCharsets.US_ASCII);
    }
}
