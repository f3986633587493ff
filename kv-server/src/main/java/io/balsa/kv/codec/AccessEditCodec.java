package io.balsa.kv.codec;

import io.balsa.kv.AccessEdit;
import io.balsa.kv.Credential;
import io.balsa.kv.Key;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Password;
import io.balsa.kv.Role;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the body of an {@link AccessEdit}, with the fields of {@link AccessCodec}.
 *
 * <pre>
 *   kind:1 = 36  AddUser        name | password
 *   kind:1 = 37  SetPassword    name | password
 *   kind:1 = 38  SetUserRole    name of the user | name of the role | granted:1
 *   kind:1 = 39  AddRole        name
 *   kind:1 = 40  RemoveRole     name
 *   kind:1 = 41  SetGrant       name | grant | granted:1
 *   kind:1 = 42  EnableForRoot
 *   kind:1 = 45  SetGrantKeepingLock    name | grant
 *   kind:1 = 46  EnableWithoutOperator  sessionEpoch:4
 *   kind:1 = 47  RemoveOperator
 *
 *   password     present:1 [ | credential | salt ]
 * </pre>
 */
final class AccessEditCodec {
    private static final byte ADD_USER = 36;
    private static final byte SET_PASSWORD = 37;
    private static final byte SET_USER_ROLE = 38;
    private static final byte ADD_ROLE = 39;
    private static final byte REMOVE_ROLE = 40;
    private static final byte SET_GRANT = 41;
    private static final byte ENABLE_FOR_ROOT = 42;
    private static final byte SET_GRANT_KEEPING_LOCK = 45;
    private static final byte ENABLE_WITHOUT_OPERATOR = 46;
    private static final byte REMOVE_OPERATOR = 47;

    /** The size of the largest body, which is a {@code SetGrant}. */
    private static final int BODY_BYTES_MAX = 2 + Role.NAME_BYTES_MAX + 3 + Key.SHORT_BYTES_MAX + 1;

    private AccessEditCodec() {}

    static boolean reads(byte kind) {
        return (kind >= ADD_USER && kind <= ENABLE_FOR_ROOT)
                || (kind >= SET_GRANT_KEEPING_LOCK && kind <= REMOVE_OPERATOR);
    }

    /** Returns {@code head} and the body, positioned at the end. */
    static ByteBuffer write(byte[] head, AccessEdit edit) {
        ByteBuffer out = ByteBuffer.allocate(head.length + BODY_BYTES_MAX).put(head);
        switch (edit) {
            case AccessEdit.AddUser add -> writePassword(add.password(), named(ADD_USER, add.name(), out));
            case AccessEdit.SetPassword set -> writePassword(set.password(), named(SET_PASSWORD, set.user(), out));
            case AccessEdit.SetUserRole(String user, String role, boolean granted) -> {
                AccessCodec.writeName(role, named(SET_USER_ROLE, user, out));
                out.put((byte) (granted ? 1 : 0));
            }
            case AccessEdit.AddRole(String name) -> AccessCodec.writeName(name, out.put(ADD_ROLE));
            case AccessEdit.RemoveRole(String name) -> AccessCodec.writeName(name, out.put(REMOVE_ROLE));
            case AccessEdit.SetGrant(String role, Role.Grant grant, boolean granted) -> {
                AccessCodec.writeGrant(grant, named(SET_GRANT, role, out));
                out.put((byte) (granted ? 1 : 0));
            }
            case AccessEdit.SetGrantKeepingLock(String role, Role.Grant grant) ->
                AccessCodec.writeGrant(grant, named(SET_GRANT_KEEPING_LOCK, role, out));
            case AccessEdit.EnableWithoutOperator(int sessionEpoch) ->
                out.put(ENABLE_WITHOUT_OPERATOR).putInt(sessionEpoch);
            case AccessEdit.RemoveOperator _ -> out.put(REMOVE_OPERATOR);
            case AccessEdit.EnableForRoot _ -> out.put(ENABLE_FOR_ROOT);
        }
        return ByteBuffer.allocate(out.position()).put(out.flip());
    }

    private static ByteBuffer named(byte kind, String name, ByteBuffer out) {
        AccessCodec.writeName(name, out.put(kind));
        return out;
    }

    /** Decodes a command whose {@code kind} byte has already been read from {@code in}. */
    static AccessEdit read(byte kind, ByteBuffer in) throws MalformedCommandException {
        return switch (kind) {
            case ENABLE_FOR_ROOT -> new AccessEdit.EnableForRoot();
            case ENABLE_WITHOUT_OPERATOR -> new AccessEdit.EnableWithoutOperator(in.getInt());
            case REMOVE_OPERATOR -> new AccessEdit.RemoveOperator();
            default -> readNamed(kind, AccessCodec.readName(in), in);
        };
    }

    private static AccessEdit readNamed(byte kind, String name, ByteBuffer in) throws MalformedCommandException {
        return switch (kind) {
            case ADD_USER -> new AccessEdit.AddUser(name, readPassword(in));
            case SET_PASSWORD -> new AccessEdit.SetPassword(name, readPassword(in));
            case SET_USER_ROLE ->
                new AccessEdit.SetUserRole(name, AccessCodec.readName(in), CommandCodec.readFlag(in, "granted"));
            case ADD_ROLE -> new AccessEdit.AddRole(name);
            case REMOVE_ROLE -> new AccessEdit.RemoveRole(name);
            case SET_GRANT ->
                new AccessEdit.SetGrant(name, AccessCodec.readGrant(in), CommandCodec.readFlag(in, "granted"));
            case SET_GRANT_KEEPING_LOCK -> new AccessEdit.SetGrantKeepingLock(name, AccessCodec.readGrant(in));
            default -> throw new MalformedCommandException("unknown command type " + kind);
        };
    }

    private static void writePassword(@Nullable Password password, ByteBuffer out) {
        out.put((byte) (password == null ? 0 : 1));
        if (password != null) {
            password.token().writeTo(out);
            AccessCodec.writeSalt(password.salt(), out);
        }
    }

    private static @Nullable Password readPassword(ByteBuffer in) throws MalformedCommandException {
        return CommandCodec.readFlag(in, "present")
                ? new Password(Credential.read(in), AccessCodec.readSalt(in))
                : null;
    }
}
