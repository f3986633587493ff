package io.balsa.port.http.server;

import io.balsa.report.metrics.Metrics;
import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The routing table of one event loop, in which a {@link Service} registers its routes. Metrics are labeled by method
 * and template. A template may have one variable, which matches any text: {@code /v1/kv/{key}}.
 */
public final class Routes {
    private static final Comparator<Resource> SPECIFIC_FIRST = Comparator.<Resource>comparingInt(
                    resource -> resource.suffix.length())
            .thenComparingInt(resource -> resource.prefix.length())
            .reversed();

    /** Schedules tasks on the event loop. */
    interface Loop {
        void execute(Runnable task);

        void every(long millis, Runnable task);

        void after(long millis, Runnable task);
    }

    /** Enforces the permissions of routes. */
    @FunctionalInterface
    public interface Guard {
        /** Returns {@code handler}, wrapped in a permission check if it needs one. */
        Consumer<Exchange> protect(Route.Permission permission, Consumer<Exchange> handler);
    }

    record CommonHeader(CharSequence name, Supplier<CharSequence> value) {}

    private final HttpConfig config;
    private final Metrics metrics;
    private final Loop loop;
    private final Map<String, Resource> constant = new HashMap<>();
    private final List<Resource> variable = new ArrayList<>();
    private final List<CommonHeader> commonHeaders = new ArrayList<>();
    private final List<Route> registered = new ArrayList<>();
    private @Nullable Guard guard;
    private Consumer<Exchange> precheck = exchange -> {};
    private Predicate<Exchange> reserveUsers = exchange -> false;
    private Function<Exchange, @Nullable String> users = exchange -> null;

    Routes(HttpConfig config, Metrics metrics, Loop loop) {
        this.config = config;
        this.metrics = metrics;
        this.loop = loop;
    }

    public HttpConfig config() {
        return config;
    }

    /** Runs {@code task} on the event loop of these routes. Callable from any thread. */
    public void execute(Runnable task) {
        loop.execute(task);
    }

    /** Runs {@code task} periodically on the event loop. */
    public void every(long millis, Runnable task) {
        loop.every(millis, task);
    }

    /** Runs {@code task} once on the event loop, after a delay. */
    public void after(long millis, Runnable task) {
        loop.after(millis, task);
    }

    /** Protects all routes. The server then fails to start if a route declares no permission. */
    public void guardedBy(Guard newGuard) {
        guard = newGuard;
    }

    /** Sets how the audit log identifies the user of a request that failed before it was authorized. */
    public void identifyUsersBy(Function<Exchange, @Nullable String> lookup) {
        users = lookup;
    }

    @Nullable
    String userOf(Exchange exchange) {
        try {
            return users.apply(exchange);
        } catch (Refused malformedCredentials) {
            return null;
        }
    }

    /** Registers a GET route, which also serves HEAD. */
    public Route get(String template, Consumer<Exchange> handler) {
        return add(HttpMethod.GET, template, handler);
    }

    public Route put(String template, Consumer<Exchange> handler) {
        return add(HttpMethod.PUT, template, handler);
    }

    public Route post(String template, Consumer<Exchange> handler) {
        return add(HttpMethod.POST, template, handler);
    }

    public Route delete(String template, Consumer<Exchange> handler) {
        return add(HttpMethod.DELETE, template, handler);
    }

    private Route add(HttpMethod method, String template, Consumer<Exchange> handler) {
        Resource resource = resource(template);

        Route route = new Route(method, resource, handler, metrics.httpTimer(method.name(), template));
        resource.add(route);
        registered.add(route);
        return route;
    }

    private Resource resource(String template) {
        for (Resource known : variable) {
            if (known.template.equals(template)) {
                return known;
            }
        }
        Resource added = new Resource(template);
        if (!added.hasVariable) {
            return constant.computeIfAbsent(template, absent -> added);
        }
        variable.add(added);
        variable.sort(SPECIFIC_FIRST);
        return added;
    }

    /**
     * Also accepts the variable of {@code template} in the query, for proxies and libraries that normalize paths:
     * {@code /v1/kv?key=a} is equivalent to {@code /v1/kv/a}.
     */
    public void allowVariableInQuery(String template) {
        allowVariableInQuery(template, template.substring(0, template.indexOf("/{")));
    }

    /** Like {@link #allowVariableInQuery(String)}, at the given path. */
    public void allowVariableInQuery(String template, String path) {
        String name = template.substring(template.indexOf('{') + 1, template.indexOf('}'));
        resource(template).allowVariableInQuery(new Parameter(name), resource(path));
    }

    /** Adds a header to every response, including errors. */
    public void commonHeader(CharSequence name, CharSequence value) {
        commonHeader(name, () -> value);
    }

    /** Adds a header whose value can change to every response. */
    public void commonHeader(CharSequence name, Supplier<CharSequence> value) {
        commonHeaders.add(new CommonHeader(name, value));
    }

    /** Sets a check that may throw {@link Refused} before any request is redirected, authorized or handled. */
    public void precheckedBy(Consumer<Exchange> check) {
        precheck = check;
    }

    void precheck(Exchange exchange) {
        precheck.accept(exchange);
    }

    /** Sets which requests above a limit are neither rejected nor displaced. They must not wait for an event. */
    public void reserveFor(Predicate<Exchange> requests) {
        reserveUsers = requests;
    }

    boolean hasPriorityInReserve(Exchange exchange) {
        return reserveUsers.test(exchange);
    }

    /** Returns the headers of every response. */
    List<CommonHeader> commonHeaders() {
        return commonHeaders;
    }

    /** Returns the permission of each route, by names such as {@code GET /v1/kv/{key}}. */
    public Map<String, Route.Permission> permissions() {
        return registered.stream().collect(Collectors.toMap(Route::toString, Routes::permissionOf));
    }

    private static Route.Permission permissionOf(Route route) {
        if (route.permission == null) {
            throw new IllegalStateException(route + " declares no permission");
        }
        return route.permission;
    }

    /** Adds the permission checks. Called once, after all routes are registered. */
    void complete() {
        for (Route route : registered) {
            if (guard != null) {
                route.handler = guard.protect(permissionOf(route), route.handler);
            }
        }
    }

    /** Returns the resource for a raw path, or null if there is none. */
    @Nullable
    Resource find(String path) {
        for (Resource resource : variable) {
            if (resource.matches(path)) {
                return resource;
            }
        }
        return constant.get(path);
    }
}
