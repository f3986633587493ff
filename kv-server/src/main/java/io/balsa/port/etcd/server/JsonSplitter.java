package io.balsa.port.etcd.server;

import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.RpcException;

/** Finds where a JSON object ends, so that it is parsed only when it is complete. It reads each byte once. */
final class JsonSplitter {
    /** The limit on nesting, above the depth that protobuf accepts. */
    private static final int DEPTH_MAX = 200;

    /**
     * Limits the JSON values of a request, because the parser builds a tree of all of them. The largest legal
     * transaction has fewer, even with every field set.
     */
    private static final int VALUES_MAX = 20_000;

    private int values;
    private int scanned;
    private int depth;
    private boolean inString;
    private boolean escaped;

    /**
     * Drops leading whitespace, and returns the length of the object that follows, or -1 if it is incomplete. The caller removes a
     * complete object before the next call.
     *
     * @throws IllegalArgumentException if the input is not an object, or is nested too deeply
     * @throws RpcException if it has too many values
     */
    int objectLength(InputBuffer input) {
        while (scanned == 0 && input.size() > 0 && input.get(0) != '{') {
            if (!Character.isWhitespace(input.take(1).get() & 0xff)) {
                throw new IllegalArgumentException(
                        "expected an object that starts with '{', in UTF-8 without a byte order mark");
            }
        }
        while (scanned < input.size()) {
            scan(input.get(scanned++));
            if (depth == 0) {
                int length = scanned;
                scanned = 0;
                values = 0;
                return length;
            }
        }
        return -1;
    }

    private void scan(byte next) {
        // Count separators even inside strings. The JSON parser also accepts single quotes and comments, so it may find
        // values in what this scanner takes for a string.
        if ((next == ',' || next == ';' || next == '{' || next == '[') && ++values > VALUES_MAX) {
            throw new RpcException(Errors.TOO_MANY_OPERATIONS);
        }

        if (escaped) {
            escaped = false;
        } else if (inString) {
            escaped = next == '\\';
            inString = next != '"';
        } else if (next == '"') {
            inString = true;
        } else if (next == '}' || next == ']') {
            depth--;
        } else if ((next == '{' || next == '[') && ++depth > DEPTH_MAX) {
            throw new IllegalArgumentException("nested more than " + DEPTH_MAX + " levels deep");
        }
    }
}
