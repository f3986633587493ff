package io.balsa.benchmarks.jmh;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** Reads HTTP responses. Throws unless each has a {@code content-length} and a 2xx status. */
final class ResponseCounter {
    private static final byte[] LENGTH = "content-length: ".getBytes(java.nio.charset.StandardCharsets.US_ASCII);
    private static final int STATUS_AT = "HTTP/1.1 ".length();

    private ResponseCounter() {}

    /** Reads {@code count} complete responses into {@code buffer}, which must fit them, and returns their size. */
    static int read(InputStream in, byte[] buffer, int count) throws IOException {
        int size = 0;
        int begin = 0;
        for (int complete = 0; complete < count; ) {
            int end = end(buffer, begin, size);
            if (end > 0) {
                begin = end;
                complete++;
                continue;
            }
            int more = in.read(buffer, size, buffer.length - size);
            if (more <= 0) {
                throw new EOFException("after " + complete + " of " + count + " answers");
            }
            size += more;
        }
        return begin;
    }

    /** Returns the end of the response that starts at {@code begin}, or -1 if it is incomplete. */
    private static int end(byte[] buffer, int begin, int size) throws IOException {
        for (int i = begin + 3; i < size; i++) {
            if (buffer[i] == '\n' && buffer[i - 1] == '\r' && buffer[i - 2] == '\n' && buffer[i - 3] == '\r') {
                if (buffer[begin + STATUS_AT] != '2') {
                    throw new IOException("status " + (char) buffer[begin + STATUS_AT] + "xx");
                }
                int end = i + 1 + length(buffer, begin, i);
                return end <= size ? end : -1;
            }
        }
        return -1;
    }

    private static int length(byte[] buffer, int begin, int end) throws IOException {
        for (int i = begin; i < end - LENGTH.length; i++) {
            int j = 0;
            while (j < LENGTH.length && (buffer[i + j] | 0x20) == (LENGTH[j] | 0x20)) {
                j++;
            }
            if (j == LENGTH.length) {
                int length = 0;
                for (int at = i + j; buffer[at] >= '0' && buffer[at] <= '9'; at++) {
                    length = length * 10 + buffer[at] - '0';
                }
                return length;
            }
        }
        throw new IOException("an answer without a length");
    }
}
