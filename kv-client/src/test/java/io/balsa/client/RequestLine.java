package io.balsa.client;

import com.sun.net.httpserver.HttpExchange;

/** A request's method and target as a server understands them: a POST may name another method in its query. */
public record RequestLine(String method, String target) {
    public static RequestLine of(HttpExchange exchange) {
        String[] parts = exchange.getRequestURI().toString().split("[?&]method=", -1);
        return new RequestLine(parts.length == 1 ? exchange.getRequestMethod() : parts[1], parts[0]);
    }
}
