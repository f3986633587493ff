package io.balsa.peer.forward;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Packs requests or results into frames.
 *
 * <pre>
 *   request   id:8 | kind:1 | argument:8 | timeoutMillis:4 | length:4 | body
 *   result    id:8 | length:4 | body
 * </pre>
 */
final class FrameBuilder {
    static final int REQUEST_HEAD_BYTES = 25;
    static final int RESULT_HEAD_BYTES = 12;

    /** The size of a frame. A request or result that is larger gets a frame of its own. */
    private static final int FRAME_BYTES = 256 << 10;

    private final Consumer<ByteBuffer> sink;
    private final ByteBuffer reused = ByteBuffer.allocate(FRAME_BYTES);
    private ByteBuffer frame = reused;

    /** Creates a builder whose {@code sink} must copy each frame before it returns. */
    FrameBuilder(Consumer<ByteBuffer> sink) {
        this.sink = sink;
    }

    /** Returns the buffer to write the next item to. */
    ByteBuffer reserve(int bytes) {
        if (frame.remaining() < bytes) {
            flush();
            frame = bytes > FRAME_BYTES ? ByteBuffer.allocate(bytes) : reused;
        }
        return frame;
    }

    void flush() {
        if (frame.position() > 0) {
            sink.accept(frame.flip());
            frame = reused.clear();
        }
    }

    /** Reads a four-byte length from the frame, and returns a copy of that many following bytes. */
    static byte[] readBody(ByteBuffer frame) {
        int length = frame.getInt();
        if (length < 0 || length > frame.remaining()) {
            throw new IllegalArgumentException("invalid forwarded message length: " + length + " bytes");
        }
        byte[] body = new byte[length];
        frame.get(body);
        return body;
    }
}
