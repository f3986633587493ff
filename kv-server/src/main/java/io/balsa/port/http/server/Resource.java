package io.balsa.port.http.server;

import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A path with a route for each method. Its template may have one variable, as in {@code /v1/kv/{key}}, which matches
 * any text, including slashes.
 */
final class Resource {
    final String template;
    final boolean hasVariable;
    /** The name of the path variable in error messages, such as "the key". */
    final String variable;
    /** The part of the template before the variable, or all of it if there is no variable. */
    final String prefix;

    final String suffix;

    private final List<Route> routes = new ArrayList<>();

    /** The query parameter that can replace the path variable, as in {@code /v1/kv?key=a}. */
    private @Nullable Parameter parameter;
    /**
     * The resource to use instead of this one if the query string supplies the path variable as {@link #parameter};
     * null if there is none. For example, {@code /v1/kv?key=a} is served by {@code /v1/kv/{key}}.
     */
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

    /**
     * Routes requests for the path of {@code bare} to this resource if they pass the path variable in the query
     * {@code parameter}.
     */
    void allowVariableInQuery(Parameter parameter, Resource bare) {
        this.parameter = parameter;
        bare.parameter = parameter;
        bare.named = this;
    }

    @Nullable
    Parameter parameter() {
        return parameter;
    }

    /** Returns whether the path matches. The prefix and the suffix may share a slash, which leaves the variable empty. */
    boolean matches(String path) {
        return path.startsWith(prefix) && path.endsWith(suffix);
    }

    /**
     * Returns the resource that serves the request: {@code named} if a query parameter supplies the value of the path
     * variable, and otherwise this one. Throws {@link Refused} if the value is in both the path and the query.
     */
    Resource select(Parameters parameters) {
        if (parameter == null || !parameters.has(parameter)) {
            return this;
        }
        if (named == null) {
            throw new Refused(Problem.badRequest(variable + " is specified in both the path and the query"));
        }
        return named;
    }

    /** Throws {@link Refused} if this path serves only requests that have the variable in the query. */
    void requireVariable() {
        if (routes.isEmpty() && parameter != null) {
            throw new Refused(
                    Problem.of(Problem.NOT_FOUND, template + " needs the parameter '" + parameter.name() + "'"));
        }
    }

    /** Returns the route for {@code method}, or null if there is none. HEAD uses the GET route. */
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

    /** Returns the value of the {@code Allow} header. */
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
