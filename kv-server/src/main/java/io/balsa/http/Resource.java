package io.balsa.http;

import io.netty.handler.codec.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A path that is served, with a route for each method. Its template may have one variable, {@code /v1/kv/{key}}, which stands for
 * any text, slashes included.
 */
final class Resource {
    final String template;
    final boolean hasVariable;
    /** What a refusal calls the variable: "the key". */
    final String variable;
    /** In front of the variable, or the whole path. */
    final String prefix;
    /** Behind the variable. */
    final String suffix;

    private final List<Route> routes = new ArrayList<>();

    /** Names the variable in the query instead of the path. */
    private @Nullable Parameter parameter;
    /** The resource that a request with {@link #parameter} is for; null: this is that resource. */
    private @Nullable Resource named;

    Resource(String template) {
        int open = template.indexOf('{');
        int close = template.indexOf('}');
        this.template = template;
        this.hasVariable = open >= 0;
        this.variable = hasVariable ? "the " + template.substring(open + 1, close) : "";
        this.prefix = hasVariable ? template.substring(0, open) : template;
        this.suffix = hasVariable ? template.substring(close + 1) : "";
    }

    void add(Route route) {
        if (route(route.method) != null) {
            throw new IllegalArgumentException(route + " is registered twice");
        }
        routes.add(route);
    }

    List<Route> routes() {
        return routes;
    }

    /** The variable may be given by {@code parameter} to the resource {@code bare}. */
    void isNamedBy(Parameter parameter, Resource bare) {
        this.parameter = parameter;
        bare.parameter = parameter;
        bare.named = this;
    }

    @Nullable
    Parameter parameter() {
        return parameter;
    }

    /**
     * Whether the path that ends at {@code end} of {@code uri} is one of this template. A slash between two constants may belong to
     * both: the variable is empty then.
     */
    boolean matches(String uri, int end) {
        return uri.startsWith(prefix) && uri.startsWith(suffix, end - suffix.length());
    }

    /** This, or what the query makes of it. Throws {@link Refused} when both the path and the query name the variable. */
    Resource with(Parameters parameters) {
        if (parameter == null || !parameters.has(parameter)) {
            return this;
        }
        if (named == null) {
            throw new Refused(Problem.badRequest(variable + " is specified in both the path and the query"));
        }
        return named;
    }

    /** The route for {@code method}, null when there is none; HEAD does what GET does. */
    @Nullable
    Route route(HttpMethod method) {
        HttpMethod effective = method.equals(HttpMethod.HEAD) ? HttpMethod.GET : method;
        for (int i = 0; i < routes.size(); i++) {
            Route route = routes.get(i);
            if (route.method.equals(effective)) {
                return route;
            }
        }
        return null;
    }

    /** The same before the query is read, for what does not depend on it. */
    @Nullable
    Route likelyRoute(HttpMethod method) {
        Route route = route(method);
        return route == null && named != null ? named.route(method) : route;
    }

    /** The value of the {@code Allow} header. */
    String allowed() {
        Set<String> methods = new TreeSet<>();
        for (Route route : routes) {
            methods.add(route.method.name());
            if (route.method.equals(HttpMethod.GET)) {
                methods.add("HEAD");
            }
        }
        return String.join(", ", methods);
    }
}
