package io.balsa.client.internal.protocol;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;

/** Splits a stream of byte chunks into lines. Used by one thread at a time. */
public final class LineSplitter {
    /**
     * The maximum line length. It fits a value and a previous value of 1.5 MiB each, even with six-byte JSON escapes.
     */
    private static final int LINE_BYTES_MAX = 24 << 20;

    private final ByteArrayOutputStream begun = new ByteArrayOutputStream();

    /** Receives each line, without its terminator. */
    public interface Reader {
        void read(byte[] line) throws IOException;
    }

    /** Returns whether the last chunk has ended within a line. */
    public boolean isWithinLine() {
        return begun.size() > 0;
    }

    /** Passes each non-empty line that ends in this chunk to {@code reader}, and buffers the rest. */
    public void add(byte[] part, Reader reader) throws IOException {
        int from = 0;
        for (int at = 0; at < part.length; at++) {
            if (part[at] == '\n') {
                begun.write(part, from, at - from);
                from = at + 1;
                byte[] line = begun.toByteArray();
                begun.reset();
                int end = line.length > 0 && line[line.length - 1] == '\r' ? line.length - 1 : line.length;
                if (end > 0) {
                    reader.read(end < line.length ? Arrays.copyOf(line, end) : line);
                }
            }
        }
        begun.write(part, from, part.length - from);
        if (begun.size() > LINE_BYTES_MAX) {
            throw new IOException("a line is longer than " + LINE_BYTES_MAX + " bytes");
        }
    }
}
