package io.balsa.benchmarks.jmh;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** Reads an HTTP response. Throws unless it has a {@code content-length} and a 2xx status. */
final class ResponseReader {
    private static final byte[] LENGTH = "content-length: ".getBytes(java.nio.charset.StandardCharsets.US_ASCII);
    private static final int STATUS_AT = "HTTP/1.1 ".length();

    private ResponseReader() {}

    /** Reads one response into {@code buffer}, which must fit it, and returns its size. */
    static int read(InputStream in, byte[] buffer) throws IOException {
        int size = 0;
        while (end(buffer, size) < 0) {
            int more = in.read(buffer, size, buffer.length - size);
            if (more <= 0) {
                throw new EOFException("after " + size + " bytes of a response");
            }
            size += more;
        }
        return size;
    }

    /** Returns the end of the response, or -1 if it is incomplete. */
    private static int end(byte[] buffer, int size) throws IOException {
        for (int i = 3; i < size; i++) {
            if (buffer[i] == '\n' && buffer[i - 1] == '\r' && buffer[i - 2] == '\n' && buffer[i - 3] == '\r') {
                if (buffer[STATUS_AT] != '2') {
                    throw new IOException("status " + (char) buffer[STATUS_AT] + "xx");
                }
                int end = i + 1 + length(buffer, i);
                return end <= size ? end : -1;
            }
        }
        return -1;
    }

    private static int length(byte[] buffer, int end) throws IOException {
        for (int i = 0; i < end - LENGTH.length; i++) {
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
