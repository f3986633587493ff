package io.balsa.port.etcd.server;

import io.balsa.port.etcd.rpc.CallCounts;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.report.metrics.Metrics;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.Map;

/** Finds the route of a request. */
final class Router {
    private static final String GATEWAY = "/v3/";
    /** etcd 3.3 used this prefix, and later versions still accept it. */
    private static final String OLD_GATEWAY = "/v3beta/";

    private final Map<String, Route<?, ?>> grpc = new HashMap<>();
    private final Map<String, Route<?, ?>> json = new HashMap<>();
    private final Metrics metrics;
    private final CallCounts counts;

    /** Stands in for requests that have no route. */
    final Route<?, ?> other;

    /**
     * The route for OPTIONS requests, which HAProxy sends as its default health check. As in etcd, they are answered
     * whatever the state of the server.
     */
    private final Route<?, ?> options;

    Router(Handlers handlers, Metrics metrics, CallCounts counts) {
        this.counts = counts;
        this.metrics = metrics;
        for (Handlers.Entry<?, ?> entry : handlers.entries()) {
            Method<?, ?> method = entry.method();
            if (method.kind() == Method.Kind.PROBE) {
                add(json, "GET", method.name(), entry);
                method.paths().forEach(path -> add(json, "GET", path, entry));
            } else {
                add(grpc, "GRPC", "/" + method.name(), entry);
                method.paths().forEach(path -> add(json, "POST", GATEWAY + path, entry));
            }
        }
        other = new Route<>(
                new Handlers.Entry<>(Methods.VERSION, call -> request -> {}),
                "other",
                metrics.httpTimer("other", "other"),
                null);
        options = new Route<>(
                new Handlers.Entry<>(Methods.LIVEZ, call -> request -> call.reply(Methods.LIVEZ.response())),
                "OPTIONS",
                other.timer(),
                null);
    }

    private void add(Map<String, Route<?, ?>> routes, String verb, String path, Handlers.Entry<?, ?> entry) {
        CallCounts.Counter counter = verb.equals("GET") ? null : counts.of(entry.method());
        if (routes.put(path, new Route<>(entry, verb + " " + path, metrics.httpTimer(verb, path), counter)) != null) {
            throw new IllegalStateException(path + " has two handlers");
        }
    }

    /** Returns the request's route. Throws {@link RpcException} if there is none. */
    Route<?, ?> find(HttpServerRequest request, boolean isGrpc) {
        String path = String.valueOf(request.path());
        if (path.startsWith(OLD_GATEWAY)) {
            path = GATEWAY + path.substring(OLD_GATEWAY.length());
        }
        Route<?, ?> route = (isGrpc ? grpc : json).get(path);
        if (route == null) {
            throw new RpcException(
                    isGrpc || path.startsWith(GATEWAY)
                            ? Unsupported.error(path)
                            : StatusCode.NOT_FOUND.error(
                                    "not found: this port serves etcd's v3 API; Balsa's own API and dashboard are on the --http port"));
        }
        HttpMethod expected = route.handler().method().kind() == Method.Kind.PROBE ? HttpMethod.GET : HttpMethod.POST;
        if (expected.equals(HttpMethod.GET) && request.method().equals(HttpMethod.OPTIONS)) {
            return options;
        }
        if (!request.method().equals(expected)) {
            throw new RpcException(
                    StatusCode.UNIMPLEMENTED.error("method not allowed: use " + expected + " for " + path));
        }
        return route;
    }
}
