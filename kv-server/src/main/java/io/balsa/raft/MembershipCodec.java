package io.balsa.raft;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a membership as the command of a log entry, whose index is the membership's revision. Numbers are big-endian,
 * and field sizes are in bytes. Format 2 is used only if the command version is above 1.
 *
 * <pre>
 *   format 1  version:1 = 1 | clusterId | members:4 | member, member, …
 *   format 2  version:1 = 2 | commandVersion:1 | clusterId | members:4 | member, member, …
 *   member    id:4 | role:1 (0 voter, 1 joining, 2 learner) | directoryId | address
 *   string    length:2 | UTF-8
 * </pre>
 */
public final class MembershipCodec {
    /** The maximum length of a string, in UTF-8 bytes. */
    public static final int TEXT_BYTES_MAX = 512;

    private static final byte VERSION = 1;
    private static final byte VERSION_WITH_COMMANDS = 2;

    private MembershipCodec() {}

    /** Encodes a membership without its revision. */
    public static ByteBuffer encode(Membership membership) {
        int bytes = 1 + 2 + utf8(membership.clusterId()).length + 4;
        for (Member member : membership.members()) {
            bytes += 4 + 1 + 4 + utf8(member.directoryId()).length + utf8(member.address()).length;
        }
        boolean withCommands = membership.commandVersion() > 1;
        ByteBuffer out = ByteBuffer.allocate(withCommands ? bytes + 1 : bytes);
        if (withCommands) {
            out.put(VERSION_WITH_COMMANDS).put((byte) membership.commandVersion());
        } else {
            out.put(VERSION);
        }
        writeText(out, membership.clusterId());
        out.putInt(membership.members().size());
        for (Member member : membership.members()) {
            out.putInt(member.id().value()).put(member.role().code);
            writeText(out, member.directoryId());
            writeText(out, member.address());
        }
        return out.flip().asReadOnlyBuffer();
    }

    /**
     * Decodes the output of {@link #encode} without changing the position of {@code in}.
     *
     * @throws IllegalArgumentException if the bytes are not a valid membership
     */
    public static Membership decode(long revision, ByteBuffer in) {
        ByteBuffer bytes = in.duplicate();
        try {
            byte version = bytes.get();
            if (version != VERSION && version != VERSION_WITH_COMMANDS) {
                throw new IllegalArgumentException("unsupported membership version " + version);
            }
            int commandVersion = version == VERSION ? 1 : bytes.get();
            if (commandVersion < 1) {
                throw new IllegalArgumentException("invalid command version " + commandVersion);
            }
            String clusterId = readText(bytes);
            int count = bytes.getInt();
            if (count < 0 || count > Membership.MEMBERS_MAX) {
                throw new IllegalArgumentException("invalid membership size of " + count + " servers");
            }
            List<Member> members = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                members.add(readMember(bytes, members));
            }
            if (bytes.hasRemaining()) {
                throw new IllegalArgumentException(bytes.remaining() + " bytes left over after a membership");
            }
            return new Membership(revision, clusterId, commandVersion, members);
        } catch (BufferUnderflowException tooShort) {
            throw new IllegalArgumentException("the membership record is truncated", tooShort);
        }
    }

    private static Member readMember(ByteBuffer in, List<Member> previousMembers) {
        int id = in.getInt();
        byte roleCode = in.get();
        Member.Role role = Member.Role.of(roleCode);
        if (id <= 0 || role == null) {
            throw new IllegalArgumentException("invalid member ID " + id + " or role " + roleCode);
        }
        NodeId node = new NodeId(id);
        if (previousMembers.stream().anyMatch(member -> member.id().equals(node))) {
            throw new IllegalArgumentException(node + " appears twice in the membership");
        }
        return new Member(node, role, readText(in), readText(in));
    }

    private static byte[] utf8(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        Check.that(bytes.length <= TEXT_BYTES_MAX, "a membership string is too long: %d bytes", bytes.length);
        return bytes;
    }

    private static void writeText(ByteBuffer out, String text) {
        byte[] bytes = utf8(text);
        out.putShort((short) bytes.length).put(bytes);
    }

    private static String readText(ByteBuffer in) {
        int length = Short.toUnsignedInt(in.getShort());
        if (length > TEXT_BYTES_MAX || length > in.remaining()) {
            throw new IllegalArgumentException("invalid string length of " + length + " bytes in the membership");
        }
        ByteBuffer bytes = in.slice(in.position(), length);
        in.position(in.position() + length);
        try {
            // Decode strictly. The String constructor would substitute replacement characters for invalid UTF-8, and
            // the result could exceed the length limit when it is encoded again.
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException notText) {
            throw new IllegalArgumentException("a membership string is not UTF-8", notText);
        }
    }
}
