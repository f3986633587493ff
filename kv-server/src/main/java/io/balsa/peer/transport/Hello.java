package io.balsa.peer.transport;

import io.balsa.raft.Member;
import io.balsa.raft.NodeId;
import io.netty.buffer.ByteBuf;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The handshake: the first frame in each direction of a connection. It identifies the sender, and the response also
 * states whether the connection is accepted. The body is:
 *
 * <pre>
 *   magic | rejection reason | from | to | cluster ID | directory ID | Raft address | HTTP URL |
 *   expected directory ID | lastLogIndex | flags | cluster UUID (optional) | later fields
 *
 *   magic: "BALS"; from, to: int; lastLogIndex: long; strings: length (2 bytes) and UTF-8 without control characters
 *   flags (1 byte): dialsBack (0 or 1), plus 2 * commandVersion if that version is at least 2
 * </pre>
 *
 * <p>The first two fields are the same in every protocol version, so that servers of different versions can exchange a
 * rejection reason. The other fields may change with the frame's version byte. Anything after the cluster UUID is
 * ignored, so that a later release can append fields.
 *
 * <p>A hello without a rejection reason carries {@value #PROCESS_PREFIX} and a process ID in that field. A response has
 * a process ID only if the dialler sent one.
 *
 * @param from the sender
 * @param to the intended recipient
 * @param dataDirectoryId the random ID of the sender's data directory, which changes if its disk is wiped
 * @param raftAddress the sender's peer address, at which a server that does not know the sender dials back
 * @param httpUrl the URL of the sender's HTTP API
 * @param expectedDirectoryId what the sender's membership says about {@code to}; see {@link #expectedDirectoryIdOf}
 * @param lastLogIndex the sender's recent last log index, or 0 if its log is empty
 * @param dialsBack whether the sender connects only because {@code to} has connected to it; {@code to} must then not
 *     keep its own connection for the sender's sake
 * @param commandVersion the newest command version that the sender supports, from 1 to {@value #COMMAND_VERSION_MAX}
 * @param rejection the reason for rejecting the dialler; empty if it is accepted, and in the dialler's own hello
 * @param processId a random ID that changes with each start of the sender, or empty if it is not sent
 * @param clusterUuid the UUID of the sender's cluster; empty if the sender knows none, and null if the field is omitted
 */
record Hello(
        NodeId from,
        NodeId to,
        String clusterId,
        String dataDirectoryId,
        String raftAddress,
        String httpUrl,
        String expectedDirectoryId,
        long lastLogIndex,
        boolean dialsBack,
        int commandVersion,
        String rejection,
        String processId,
        @Nullable String clusterUuid) {
    static final int LENGTH_MAX = 4096;

    static final int TEXT_BYTES_MAX = 512;

    static final int COMMAND_VERSION_MAX = 127;

    static final String LEARNER_SUFFIX = "/learner";

    /** The cluster ID of an {@link #identityQuery}. */
    private static final String QUERY = "(none: this is a harmless identity query)";

    private static final int MAGIC = 0x42414c53;

    private static final String PROCESS_PREFIX = "process=";

    Hello {
        checkText("cluster id", clusterId);
        checkText("data-directory id", dataDirectoryId);
        checkText("address", raftAddress);
        checkText("HTTP URL", httpUrl);
        checkText("data-directory id", expectedDirectoryId);
    }

    private static void checkText(String what, String text) {
        if (text.getBytes(StandardCharsets.UTF_8).length > TEXT_BYTES_MAX || hasControls(text)) {
            throw new IllegalArgumentException("the " + what + " '" + text + "' is longer than " + TEXT_BYTES_MAX
                    + " bytes or has control characters");
        }
    }

    /**
     * Returns a member's data directory ID, or an empty string for a non-member. A learner's ID gets a suffix. An empty
     * server that received its exact ID from all peers would take itself for an initial member, and vote.
     */
    static String expectedDirectoryIdOf(@Nullable Member member) {
        return member == null ? "" : member.directoryId() + (member.isVoter() ? "" : LEARNER_SUFFIX);
    }

    /** Returns a hello that no server acts on, because it claims no cluster, log or member. */
    static Hello identityQuery(NodeId from) {
        return new Hello(from, from, QUERY, "", "", "", "", 0, false, 1, "", "", null);
    }

    boolean isIdentityQuery() {
        return equals(identityQuery(from));
    }

    /** Returns whether both hellos come from one server, which may have restarted in between. */
    boolean isSameServer(Hello other) {
        return from.equals(other.from)
                && dataDirectoryId.equals(other.dataDirectoryId)
                && raftAddress.equals(other.raftAddress);
    }

    /** Returns a copy of this hello that rejects {@code dialler}. */
    Hello rejecting(NodeId dialler, String reason) {
        return copy(dialler, reason, "", clusterUuid);
    }

    Hello withoutClusterUuid() {
        return copy(to, rejection, processId, null);
    }

    private Hello copy(NodeId recipient, String reason, String process, @Nullable String uuid) {
        return new Hello(
                from,
                recipient,
                clusterId,
                dataDirectoryId,
                raftAddress,
                httpUrl,
                expectedDirectoryId,
                lastLogIndex,
                dialsBack,
                commandVersion,
                reason,
                process,
                uuid);
    }

    String clusterUuidOrEmpty() {
        return clusterUuid == null ? "" : clusterUuid;
    }

    boolean isSameProcess(Hello other) {
        return processId.equals(other.processId);
    }

    PeerInfo peerInfo() {
        return new PeerInfo(from, clusterId, dataDirectoryId, raftAddress, httpUrl, expectedDirectoryId, lastLogIndex);
    }

    void encode(ByteBuf out) {
        int start = Frame.begin(out, Frame.HELLO);
        out.writeInt(MAGIC);
        writeText(out, processId.isEmpty() ? rejection : PROCESS_PREFIX + processId);
        out.writeInt(from.value()).writeInt(to.value());
        writeText(out, clusterId);
        writeText(out, dataDirectoryId);
        writeText(out, raftAddress);
        writeText(out, httpUrl);
        writeText(out, expectedDirectoryId);
        out.writeLong(lastLogIndex).writeByte((dialsBack ? 1 : 0) + (commandVersion > 1 ? 2 * commandVersion : 0));
        if (clusterUuid != null) {
            writeText(out, clusterUuid);
        }
        Frame.end(out, start);
    }

    /** Decodes a hello. Throws {@link HandshakeRejectedException} if the sender uses another protocol version. */
    static Hello decode(ByteBuffer frame) throws MalformedFrameException, HandshakeRejectedException {
        try {
            byte version = frame.get();
            byte kind = frame.get();
            if (kind != Frame.HELLO || frame.getInt() != MAGIC) {
                throw new MalformedFrameException("the first frame is not a Balsa handshake");
            }
            String note = readText(frame);
            boolean hasProcessId = note.startsWith(PROCESS_PREFIX) && note.length() > PROCESS_PREFIX.length();
            String rejection = hasProcessId ? "" : note;
            if (version != Frame.VERSION) {
                throw new HandshakeRejectedException(
                        "the peer uses protocol version " + version + ", but this server uses version " + Frame.VERSION
                                + (rejection.isEmpty() ? "" : "; the peer reports: " + rejection));
            }
            NodeId from = readNodeId(frame);
            NodeId to = readNodeId(frame);
            String clusterId = readText(frame);
            String dataDirectoryId = readText(frame);
            String raftAddress = readText(frame);
            String httpUrl = readText(frame);
            String expectedDirectoryId = readText(frame);
            long lastLogIndex = frame.getLong();
            int last = Byte.toUnsignedInt(frame.get());
            return new Hello(
                    from,
                    to,
                    clusterId,
                    dataDirectoryId,
                    raftAddress,
                    httpUrl,
                    expectedDirectoryId,
                    lastLogIndex,
                    last % 2 == 1,
                    Math.max(1, last / 2),
                    rejection,
                    hasProcessId ? note.substring(PROCESS_PREFIX.length()) : "",
                    frame.hasRemaining() ? readText(frame) : null);
        } catch (BufferUnderflowException tooShort) {
            throw new MalformedFrameException("the handshake is truncated");
        }
    }

    /**
     * Returns an error message if {@code other} is from another cluster or meant for another server, otherwise null.
     */
    @Nullable
    String mismatch(Hello other) {
        if (!other.clusterId.equals(clusterId)) {
            return other.from + " belongs to cluster '" + other.clusterId + "', " + from + " to cluster '" + clusterId
                    + "'";
        }
        if (!other.to.equals(from)) {
            return other.from + " expected " + other.to + " at this address but found " + from
                    + "; check the peer addresses";
        }
        return null;
    }

    private static NodeId readNodeId(ByteBuffer in) throws MalformedFrameException {
        int value = in.getInt();
        if (value <= 0) {
            throw new MalformedFrameException("invalid node id " + value);
        }
        return new NodeId(value);
    }

    private static void writeText(ByteBuf out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int length = Math.min(bytes.length, TEXT_BYTES_MAX);
        while (length < bytes.length && (bytes[length] & 0xc0) == 0x80) {
            length--;
        }
        out.writeShort(length).writeBytes(bytes, 0, length);
    }

    private static String readText(ByteBuffer in) throws MalformedFrameException {
        int length = Short.toUnsignedInt(in.getShort());
        if (length > TEXT_BYTES_MAX || length > in.remaining()) {
            throw new MalformedFrameException("invalid string length of " + length + " bytes in the handshake; "
                    + in.remaining() + " bytes remain and the maximum is " + TEXT_BYTES_MAX);
        }
        ByteBuffer bytes = in.slice(in.position(), length);
        in.position(in.position() + length);
        try {
            String text = StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
            if (!hasControls(text)) {
                return text;
            }
        } catch (CharacterCodingException notUtf8) {
            // Rejected below, like control characters, because neither may reach a log file.
        }
        throw new MalformedFrameException("a handshake string is not printable UTF-8");
    }

    private static boolean hasControls(String text) {
        return text.chars().anyMatch(Character::isISOControl);
    }
}
