package io.balsa.etcd.server;

import io.balsa.etcd.rpc.Handlers;
import io.balsa.etcd.rpc.Method;
import io.balsa.etcd.rpc.Methods;
import io.balsa.etcd.rpc.RpcException;
import io.balsa.etcd.rpc.StatusCode;
import io.balsa.metrics.Metrics;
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

    /** Stands in for requests that have no route. */
    final Route<?, ?> other;

    Router(Handlers handlers, Metrics metrics) {
        this.metrics = metrics;
        for (Handlers.Entry<?, ?> entry : handlers.entries()) {
            Method<?, ?> method = entry.method();
            if (method.kind() == Method.Kind.PROBE) {
                add(json, "GET", method.name(), entry);
            } else {
                add(grpc, "GRPC", "/" + method.name(), entry);
                method.paths().forEach(path -> add(json, "POST", GATEWAY + path, entry));
            }
        }
        other = new Route<>(
                new Handlers.Entry<>(Methods.VERSION, call -> request -> {}),
                "other",
                metrics.httpTimer("other", "other"));
    }

    private void add(Map<String, Route<?, ?>> routes, String verb, String path, Handlers.Entry<?, ?> entry) {
        if (routes.put(path, new Route<>(entry, verb + " " + path, metrics.httpTimer(verb, path))) != null) {
            throw new IllegalStateException(path + " has two handlers");
        }
    }

    /** Throws {@link RpcException} if there is none. */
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
                                    "not found: this port serves etcd's v3 API; Balsa's own API, metrics and dashboard are on the --http port"));
        }
        HttpMethod expected = route.handler().method().kind() == Method.Kind.PROBE ? HttpMethod.GET : HttpMethod.POST;
        if (!request.method().equals(expected)) {
            throw new RpcException(
                    StatusCode.UNIMPLEMENTED.error("method not allowed: use " + expected + " for " + path));
        }
        return route;
    }
}
