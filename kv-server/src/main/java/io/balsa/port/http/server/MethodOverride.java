package io.balsa.port.http.server;

import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

/**
 * Lets a PUT or DELETE travel as a POST, which proxies do not repeat: {@code POST /v1/kv/a?method=PUT}. The method is
 * in the query, because a server that does not support this must reject the request, and would ignore a header.
 */
final class MethodOverride {
    static final Parameter PARAMETER = new Parameter("method");

    private MethodOverride() {}

    /** Throws {@link Refused} if a header such as {@code X-HTTP-Method-Override} names another method. */
    static void checkHeaders(HttpMethod method, RequestHead head) {
        if (head.overridesMethod(method.name())) {
            throw new Refused(Problem.badRequest("headers that override the method are not supported: use the method"
                    + " itself, or send a POST with the parameter method=PUT or method=DELETE"));
        }
    }

    /**
     * Returns the method that the query names, or else the request's. Throws {@link Refused} if it cannot replace that.
     * It must not be percent-encoded, which would hide it from a proxy's rules.
     */
    static HttpMethod methodOf(HttpServerRequest request, Parameters parameters) {
        HttpMethod sent = request.method();
        String name = parameters.word(PARAMETER);
        if (name == null) {
            return sent;
        }
        HttpMethod named = name.equals("PUT") ? HttpMethod.PUT : HttpMethod.DELETE;
        boolean isLiteral = ("&" + request.query() + "&").contains("&method=" + name + "&");
        if (!name.equals(named.name()) || !(sent.equals(HttpMethod.POST) ? isLiteral : sent.equals(named))) {
            throw new Refused(Problem.badRequest("the parameter 'method' must be PUT or DELETE, in a POST request"));
        }
        return named;
    }
}
