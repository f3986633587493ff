package io.balsa.server;

import java.nio.charset.StandardCharsets;
import java.util.Random;

/**
 * Generates random HTTP requests that a server must reject. Most are malformed, and some have a failing precondition.
 */
final class InvalidRequests {
    private static final String HOST = "Host: localhost\r\n";
    private static final String TXN =
            "{\"if\":[{\"key\":\"a\",\"version\":1}],\"then\":[{\"put\":{\"key\":\"a\",\"value\":\"x\"}}]}";
    private static final String BATCH =
            "{\"operations\":[{\"op\":\"put\",\"key\":\"a\",\"value\":\"x\"},{\"op\":\"delete\",\"key\":\"b\"}]}";
    private static final String LOCK = "{\"ttl\":\"15s\",\"value\":\"somebody\"}";

    private final Random random;

    InvalidRequests(Random random) {
        this.random = random;
    }

    byte[] next() {
        String request = switch (random.nextInt(16)) {
            case 0 -> "GET /nothing/" + text(20) + " HTTP/1.1\r\n" + HOST + "\r\n";
            case 1 -> put("/v1/kv/" + text(5) + "%" + text(1) + "z", "", text(50));
            case 2 -> put("/v1/kv/" + text(1) + "x".repeat(4_096 + random.nextInt(500)), "", "x");
            case 3 -> put("/v1/kv/a", "If-Match: \"" + (1_000 + random.nextInt(1_000)) + "\"\r\n", text(50));
            case 4 -> put("/v1/kv/a", "If-None-Match: *\r\n", text(50));
            case 5 -> put("/v1/kv/a", "If-Fence: job=" + (1 + random.nextInt(1_000)) + "\r\n", text(50));
            case 6 -> put("/v1/kv/a?" + text(5) + "=1", "", text(50));
            case 7 -> post("/v1/txn", truncated(TXN));
            case 8 -> post("/v1/batch", truncated(BATCH));
            case 9 -> post("/v1/locks/job", truncated(LOCK));
            case 10 -> "DELETE /v1/leases/" + (1 + random.nextInt(1_000)) + " HTTP/1.1\r\n" + HOST + "\r\n";
            case 11 -> put("/v1/kv/a", "X: " + "x".repeat(17_000) + "\r\n", "x");
            case 12 ->
                "PUT /v1/kv/a HTTP/1.1\r\n" + HOST + "Transfer-Encoding: chunked\r\n\r\n2\r\nab\r\n" + text(3)
                        + "z\r\n";
            case 13 ->
                "PUT /v1/kv/a HTTP/1.1\r\n" + HOST + "Content-Length: " + (60 + random.nextInt(1_000)) + "\r\n\r\n"
                        + text(50);
            case 14 ->
                "PUT /v1/kv/a HTTP/1.1\r\n" + HOST + "Content-Length: " + (2_000_000 + random.nextInt(1_000))
                        + "\r\n\r\n";
            default -> text(100) + "\r\n\r\n";
        };
        return request.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String put(String target, String headers, String body) {
        return "PUT " + target + " HTTP/1.1\r\n" + HOST + headers + "Content-Length: " + body.length() + "\r\n\r\n"
                + body;
    }

    private static String post(String target, String body) {
        return "POST " + target + " HTTP/1.1\r\n" + HOST + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private String truncated(String json) {
        return json.substring(0, random.nextInt(json.length()));
    }

    /** Returns 1 to {@code charsMax} random letters, none of which is a hexadecimal digit. */
    private String text(int charsMax) {
        return random.ints(1 + random.nextInt(charsMax), 'g', 'z')
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
