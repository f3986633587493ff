package io.balsa.peer.transport;

import io.balsa.raft.Check;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The frame format of all traffic between servers. Numbers are big-endian.
 *
 * <pre>
 *   0               4               8       9       10
 *   +---------------+---------------+-------+-------+----- - - -----+
 *   | length        | CRC32C        |version| kind  | body          |
 *   +---------------+---------------+-------+-------+----- - - -----+
 *                                   |&lt;----------- length ---------->|
 * </pre>
 *
 * <p>The checksum covers the length and everything after the checksum. This layout is the same in every protocol
 * version; the version determines the format of the body.
 */
final class Frame {
    static final byte VERSION = 1;

    /** The size of the length and checksum fields. */
    static final int PREFIX_BYTES = 8;

    /** The size of all fields before the body. */
    static final int HEADER_BYTES = PREFIX_BYTES + 2;

    /** The maximum value of the length field. A larger frame is rejected unread; a leader's batches are far smaller. */
    static final int LENGTH_MAX = 8 << 20;

    static final byte HELLO = 16;
    static final byte PING = 17;

    /**
     * The response to a ping. Its body is the sender's {@link io.balsa.node.SpaceAlarm}: the kind (1 byte: 0 none, 1
     * quota, 2 disk), the limit and the actual value (8 bytes each).
     */
    static final byte PONG = 18;

    static final int PONG_BYTES = 1 + 2 * Long.BYTES;

    /** A peer request outside the Raft protocol: a request ID (8 bytes) and the payload. */
    static final byte REQUEST = 19;

    /** The response to a {@link #REQUEST}, on the same connection: the request ID (8 bytes) and the payload. */
    static final byte RESPONSE = 20;

    /** Client requests forwarded to the leader. Sent only after the peer has accepted {@link ForwardLink#OFFER}. */
    static final byte FORWARD = 21;
    /** The results of forwarded requests, on the connection that carried the requests. */
    static final byte RESULTS = 22;

    /** See {@link StallNotices}. */
    static final byte STALLED = 23;

    private Frame() {}

    /** Returns whether {@code frame} has this kind and no body. */
    static boolean isEmpty(ByteBuffer frame, byte kind) {
        int at = frame.position();
        return frame.remaining() == 2 && frame.get(at) == VERSION && frame.get(at + 1) == kind;
    }

    /** Starts a frame in {@code out} and returns its start index. The caller writes the body and calls {@link #end}. */
    static int begin(ByteBuf out, byte kind) {
        int start = out.writerIndex();
        out.writeZero(PREFIX_BYTES).writeByte(VERSION).writeByte(kind);
        return start;
    }

    /** Fills in the length and the checksum of the frame that starts at {@code start} and ends at the writer index. */
    static void end(ByteBuf out, int start) {
        int length = out.writerIndex() - start - PREFIX_BYTES;
        Check.that(length <= LENGTH_MAX, "frame too large: %d bytes; at most %d can be sent", length, LENGTH_MAX);
        out.setInt(start, length);
        out.setInt(start + 4, checksum(length, out.nioBuffer(start + PREFIX_BYTES, length)));
    }

    /** Writes a frame without a body. */
    static void empty(ByteBuf out, byte kind) {
        end(out, begin(out, kind));
    }

    /** Returns the size of the frame that {@link #writeRequestOrResponse} writes. */
    static int requestBytes(byte[] content) {
        return HEADER_BYTES + Long.BYTES + content.length;
    }

    /** Writes a {@link #REQUEST} or {@link #RESPONSE} frame. */
    static void writeRequestOrResponse(ByteBuf out, byte kind, long id, byte[] content) {
        int start = begin(out, kind);
        out.writeLong(id).writeBytes(content);
        end(out, start);
    }

    /** Computes a frame's checksum. Consumes {@code rest}, which holds the version, kind and body. */
    static int checksum(int length, ByteBuffer rest) {
        CRC32C crc = new CRC32C();
        for (int shift = 24; shift >= 0; shift -= 8) {
            crc.update(length >>> shift);
        }
        crc.update(rest);
        return (int) crc.getValue();
    }
}
