package io.balsa.port.etcd.server;

import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The received bytes of a call that have not been parsed yet. */
final class InputBuffer {
    private static final byte[] EMPTY = new byte[0];

    private byte[] bytes = EMPTY;
    private int start;
    private int end;

    void append(Buffer chunk) {
        int length = chunk.length();
        reserve(length);
        chunk.getBytes(bytes, end);
        end += length;
    }

    /** Makes room for {@code length} more bytes. */
    void reserve(int length) {
        if (bytes.length - end < length) {
            int size = size();
            bytes = Arrays.copyOfRange(bytes, start, start + size + Math.max(size / 2, length));
            start = 0;
            end = size;
        }
    }

    /** Frees the unused memory, if that is most of it. */
    void trim() {
        if (bytes.length > 2 * size()) {
            bytes = Arrays.copyOfRange(bytes, start, end);
            start = 0;
            end = bytes.length;
        }
    }

    int size() {
        return end - start;
    }

    int capacity() {
        return bytes.length;
    }

    byte get(int index) {
        return bytes[start + index];
    }

    /** Returns the bytes between two indexes. The result is valid until the next {@link #append}. */
    ByteBuffer view(int from, int to) {
        return ByteBuffer.wrap(bytes, start + from, to - from);
    }

    /** Removes the first {@code length} bytes. The result is valid until the next {@link #append}. */
    ByteBuffer take(int length) {
        ByteBuffer taken = view(0, length);
        start += length;
        if (start == end) {
            bytes = EMPTY;
            start = 0;
            end = 0;
        }
        return taken;
    }
}
