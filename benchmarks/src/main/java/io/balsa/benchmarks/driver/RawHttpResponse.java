package io.balsa.benchmarks.driver;

import java.util.Locale;

/**
 * Incrementally parses an HTTP/1.1 response with a {@code Content-Length} or a chunked body. It supports only what the
 * measured servers send. One instance is reused for successive responses. Not thread-safe.
 */
final class RawHttpResponse {
    private static final byte[] HEAD_END = Bytes.ascii("\r\n\r\n");
    private static final byte[] LINE_END = Bytes.ascii("\r\n");
    private static final int STATUS_AT = "HTTP/1.1 ".length();
    private static final int INITIAL_BYTES = 4096;
    private static final int UNKNOWN = -1;
    private static final int CHUNKED = -2;

    private final Bytes bytes = new Bytes(INITIAL_BYTES);
    private int headEnd;
    private int bodyLength;
    private int scanned;

    RawHttpResponse() {
        clear();
    }

    void clear() {
        bytes.clear();
        headEnd = UNKNOWN;
        bodyLength = UNKNOWN;
        scanned = 0;
    }

    /** Returns the buffer to which received bytes are appended. */
    Bytes bytes() {
        return bytes;
    }

    /** Returns whether the response is complete. Throws {@link IllegalStateException} if it has no length. */
    boolean isComplete() {
        if (headEnd == UNKNOWN && !readHead()) {
            return false;
        }
        return bodyLength == CHUNKED ? skipChunks() : bytes.size() >= headEnd + bodyLength;
    }

    int status() {
        byte[] array = bytes.array();
        return (array[STATUS_AT] - '0') * 100 + (array[STATUS_AT + 1] - '0') * 10 + array[STATUS_AT + 2] - '0';
    }

    /** Returns the number that follows {@code needle}, a field name with its colon, in the body, or -1 if absent. */
    long numberAfter(byte[] needle) {
        int at = bytes.find(needle, headEnd, bytes.size());
        return at < 0 ? -1 : bytes.decimal(at + needle.length);
    }

    boolean bodyContains(byte[] needle) {
        return bytes.find(needle, headEnd, bytes.size()) >= 0;
    }

    /** Returns a header's value, or an empty string if absent. It allocates, so use it only for rare responses. */
    String header(String name) {
        for (String line : bytes.text(0, headEnd).split("\r\n", -1)) {
            int colon = line.indexOf(':');
            if (colon > 0 && line.substring(0, colon).equalsIgnoreCase(name)) {
                return line.substring(colon + 1).trim();
            }
        }
        return "";
    }

    private boolean readHead() {
        int end = bytes.find(HEAD_END, Math.max(0, scanned - HEAD_END.length), bytes.size());
        if (end < 0) {
            scanned = bytes.size();
            return false;
        }
        headEnd = end + HEAD_END.length;
        int status = status();
        if (status == 204 || status == 304) {
            bodyLength = 0;
        } else {
            bodyLength = lengthFromHeaders();
        }
        scanned = headEnd;
        return true;
    }

    private int lengthFromHeaders() {
        int line = bytes.find(LINE_END, 0, headEnd) + LINE_END.length;
        while (line < headEnd - LINE_END.length) {
            if (startsWith(line, "content-length:")) {
                return (int) bytes.decimal(line + "content-length:".length());
            }
            if (startsWith(line, "transfer-encoding:")) {
                return CHUNKED;
            }
            line = bytes.find(LINE_END, line, headEnd) + LINE_END.length;
        }
        throw new IllegalStateException("an answer without a length: "
                + bytes.text(0, headEnd).lines().findFirst().orElse(""));
    }

    private boolean startsWith(int at, String lowerCase) {
        byte[] array = bytes.array();
        for (int i = 0; i < lowerCase.length(); i++) {
            int c = array[at + i];
            if (c >= 'A' && c <= 'Z') {
                c += 'a' - 'A';
            }
            if (c != lowerCase.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private boolean skipChunks() {
        while (true) {
            int lineEnd = bytes.find(LINE_END, scanned, bytes.size());
            if (lineEnd < 0) {
                return false;
            }
            String size = bytes.text(scanned, lineEnd).toLowerCase(Locale.ROOT);
            int length = Integer.parseInt(size, 16);
            int next = lineEnd + LINE_END.length + length + LINE_END.length;
            if (bytes.size() < next) {
                return false;
            }
            if (length == 0) {
                return true;
            }
            scanned = next;
        }
    }
}
