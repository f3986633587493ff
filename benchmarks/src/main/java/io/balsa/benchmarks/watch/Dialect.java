package io.balsa.benchmarks.watch;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One system's HTTP/1.1 requests for watches and puts. Both systems report versions as {@code "version":}. */
enum Dialect {
    BALSA("\"type\":\"progress\"") {
        @Override
        String watch(String prefix) {
            return "GET /v1/watch?prefix=" + prefix
                    + " HTTP/1.1\r\nHost: benchmark\r\nAccept: application/x-ndjson\r\n\r\n";
        }

        @Override
        String puts(IntFunction<String> keys, int count, String value) {
            String puts =
                    each(keys, count, key -> "{\"op\":\"put\",\"key\":\"" + key + "\",\"value\":\"" + value + "\"}");
            return post("/v1/batch", "{\"operations\":[" + puts + "]}");
        }
    },

    /** Uses etcd's JSON gateway, with a transaction for each batch. */
    ETCD("\"created\":true") {
        @Override
        String watch(String prefix) {
            char last = prefix.charAt(prefix.length() - 1);
            String end = prefix.substring(0, prefix.length() - 1) + (char) (last + 1);
            return post(
                    "/v3/watch",
                    "{\"create_request\":{\"key\":\"" + base64(prefix) + "\",\"range_end\":\"" + base64(end) + "\"}}");
        }

        @Override
        String puts(IntFunction<String> keys, int count, String value) {
            String encoded = base64(value);
            String puts = each(
                    keys,
                    count,
                    key -> "{\"request_put\":{\"key\":\"" + base64(key) + "\",\"value\":\"" + encoded + "\"}}");
            return post("/v3/kv/txn", "{\"success\":[" + puts + "]}");
        }
    };

    /** Text that appears in the first message of a watch. */
    final String begun;

    Dialect(String begun) {
        this.begun = begun;
    }

    /** Returns a request that watches all keys with this prefix. */
    abstract String watch(String prefix);

    /** Returns a request that writes {@code value} to several keys. */
    abstract String puts(IntFunction<String> keys, int count, String value);

    private static String each(IntFunction<String> keys, int count, Function<String, String> operation) {
        return IntStream.range(0, count).mapToObj(keys).map(operation).collect(Collectors.joining(","));
    }

    private static String post(String path, String body) {
        return "POST " + path + " HTTP/1.1\r\nHost: benchmark\r\nContent-Type: application/json\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }
}
