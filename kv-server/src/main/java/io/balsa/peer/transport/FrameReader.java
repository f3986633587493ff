package io.balsa.peer.transport;

import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Splits a connection's byte stream into {@link Frame}s and verifies their checksums. Buffers at most one incomplete
 * frame and one read. The buffer grows with the bytes received, not with the length that a frame declares. Owned by the
 * event loop.
 */
final class FrameReader {
    private static final int INITIAL_CAPACITY_BYTES = 4096;
    /** A buffer that has grown beyond this size is released once it is empty. */
    private static final int RETAINED_CAPACITY_BYTES = 1 << 20;

    /** The first byte of a TLS connection (RFC 8446, 5.1). No valid frame length starts with it. */
    private static final int TLS_HANDSHAKE_BYTE = 22;

    /** The letters {@code HTTP}, which start a response, read as a frame length. */
    private static final int HTTP_RESPONSE = 0x48545450;

    static final String HTTP_REQUEST =
            "this looks like HTTP, but this is the Raft port; clients must use the address of --http";

    private int lengthMax;
    private byte[] bytes = new byte[INITIAL_CAPACITY_BYTES];
    private int start;
    private int end;

    /** Creates a reader that rejects frames longer than {@code lengthMax} as soon as their length has arrived. */
    FrameReader(int lengthMax) {
        this.lengthMax = lengthMax;
    }

    /** Returns whether a connection's first byte is that of an HTTP method. No valid frame length starts with a letter. */
    static boolean isHttpRequest(int firstByte) {
        return firstByte >= 'A' && firstByte <= 'Z';
    }

    void lengthMax(int newLengthMax) {
        lengthMax = newLengthMax;
    }

    /** Appends the bytes of one socket read. */
    void add(Buffer chunk) {
        int length = chunk.length();
        ensureCapacity(length);
        chunk.getBytes(0, length, bytes, end);
        end += length;
    }

    /**
     * Returns the next complete frame, from its version byte to the end of its body, or null if more bytes are needed.
     * The buffer is valid until the next {@link #add}.
     */
    @Nullable
    ByteBuffer next() throws MalformedFrameException {
        if (end - start < Integer.BYTES) {
            return null;
        }
        ByteBuffer unread = ByteBuffer.wrap(bytes, start, end - start);
        int length = unread.getInt();
        if (length >>> 24 == TLS_HANDSHAKE_BYTE) {
            throw new MalformedFrameException("received a TLS handshake, but this server uses plain text; give it the"
                    + " same --operator-token as the other servers, or their --tls-ca");
        }
        if (length == HTTP_RESPONSE) {
            throw new MalformedFrameException("this is an HTTP port; use the server's Raft address (--raft)");
        }
        if (isHttpRequest(length >>> 24)) {
            throw new MalformedFrameException(HTTP_REQUEST);
        }
        if (length < Frame.HEADER_BYTES - Frame.PREFIX_BYTES || length > lengthMax) {
            throw new MalformedFrameException("invalid frame length of " + Integer.toUnsignedString(length)
                    + " bytes; the maximum is " + lengthMax);
        }
        if (end - start < Frame.PREFIX_BYTES + length) {
            return null;
        }
        int checksum = unread.getInt();
        ByteBuffer frame = ByteBuffer.wrap(bytes, start + Frame.PREFIX_BYTES, length);
        if (checksum != Frame.checksum(length, frame.duplicate())) {
            throw new MalformedFrameException("a frame of " + length + " bytes does not match its checksum");
        }
        start += Frame.PREFIX_BYTES + length;
        return frame;
    }

    private void ensureCapacity(int length) {
        int unread = end - start;
        if (unread == 0 && bytes.length > RETAINED_CAPACITY_BYTES) {
            bytes = new byte[Math.max(INITIAL_CAPACITY_BYTES, length)];
        } else if (bytes.length - end < length) {
            byte[] target =
                    bytes.length - unread < length ? new byte[Math.max(unread + length, 2 * bytes.length)] : bytes;
            System.arraycopy(bytes, start, target, 0, unread);
            bytes = target;
        } else {
            return;
        }
        start = 0;
        end = unread;
    }
}
