package io.balsa.port.http.server;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.nio.charset.StandardCharsets;

/**
 * Lets a PUT or DELETE travel as a POST, which proxies do not repeat: {@code POST /v1/kv/a?method=PUT}. The method is
 * in the query, because a server that does not support this must reject the request, and would ignore a header.
 */
final class MethodOverride {
    static final Parameter PARAMETER = new Parameter("method");

    private MethodOverride() {}

    /** Gives a POST the method that its query names. The target stays as it is, for redirects. */
    static void apply(HttpRequest request) {
        if (!request.method().equals(HttpMethod.POST)) {
            return;
        }
        if (hasPair(request.uri(), "method=PUT")) {
            request.setMethod(HttpMethod.PUT);
        } else if (hasPair(request.uri(), "method=DELETE")) {
            request.setMethod(HttpMethod.DELETE);
        }
    }

    /** Throws {@link Refused} if a header such as {@code X-HTTP-Method-Override} names another method. */
    static void checkHeaders(HttpMethod method, RequestHead head) {
        if (head.overridesMethod(method.name())) {
            throw new Refused(Problem.badRequest("headers that override the method are not supported: use the method"
                    + " itself, or send a POST with the parameter method=PUT or method=DELETE"));
        }
    }

    private static boolean hasPair(String target, String pair) {
        for (int separator = target.indexOf('?'); separator >= 0; separator = target.indexOf('&', separator + 1)) {
            int end = separator + 1 + pair.length();
            if (target.startsWith(pair, separator + 1) && (end == target.length() || target.charAt(end) == '&')) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the query names the method. Throws {@link Refused} if {@link #apply} has not accepted it. */
    static boolean isUsed(HttpMethod method, Parameters parameters) {
        byte[] named = parameters.bytes(PARAMETER);
        if (named == null) {
            return false;
        }
        boolean mayBeNamed = method.equals(HttpMethod.PUT) || method.equals(HttpMethod.DELETE);
        if (!mayBeNamed || !method.name().equals(new String(named, StandardCharsets.US_ASCII))) {
            throw new Refused(Problem.badRequest("the parameter 'method' must be PUT or DELETE, in a POST request"));
        }
        return true;
    }
}
