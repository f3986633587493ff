package io.balsa.client;

import com.sun.net.httpserver.HttpExchange;

/**
 * A request's method and target as a server understands them: a POST may name another method in its query.
 *
 * @param writeId the write ID, which is not part of {@code target}, or empty
 */
public record RequestLine(String method, String target, String writeId) {
    public static RequestLine of(HttpExchange exchange) {
        String[] identified = exchange.getRequestURI().toString().split("[?&]writeId=", -1);
        String[] parts = identified[0].split("[?&]method=", -1);
        return new RequestLine(
                parts.length == 1 ? exchange.getRequestMethod() : parts[1],
                parts[0],
                identified.length == 1 ? "" : identified[1]);
    }
}
