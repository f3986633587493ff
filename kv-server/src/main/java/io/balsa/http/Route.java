package io.balsa.http;

import io.balsa.metrics.HttpTimer;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One method on one path: who answers it, which parameters and body it takes, and what may be under way beside it. Made by
 * {@link Routes} and described by the methods here while a {@link Service} registers; never changed afterwards.
 */
public final class Route {
    /** Asks a follower to forward the request to the leader instead of redirecting it. */
    public static final Parameter FORWARD = new Parameter("forward");

    /** A connection has requests of one kind under way side by side; those of {@code OTHER} go alone. */
    enum Kind {
        READ,
        ORDERED_WRITE,
        OTHER
    }

    /** What a caller needs in order to use a route. The service defines the values, and its {@link Routes.Guard} enforces them. */
    public interface Permission {}

    final HttpMethod method;
    final Resource resource;
    Consumer<Exchange> handler;

    @Nullable
    Permission permission;

    final HttpTimer timer;

    private List<Parameter> parameters = List.of();
    private List<Parameter> repeatable = List.of();
    private Kind kind;
    private boolean movesConnection;
    private boolean takesBody;
    private boolean takesFence;
    private boolean servedWhileStopping;
    private boolean audited;
    private @Nullable Predicate<Exchange> redirect;

    Route(HttpMethod method, Resource resource, Consumer<Exchange> handler, HttpTimer timer) {
        this.method = method;
        this.resource = resource;
        this.handler = handler;
        this.timer = timer;
        this.kind = method.equals(HttpMethod.GET) ? Kind.READ : Kind.OTHER;
    }

    /** Declares the required permission. This is mandatory if the routes have a guard. */
    public Route requires(Permission required) {
        permission = required;
        return this;
    }

    /** The query parameters that it understands. A request with any other one is refused: it might be a safeguard. */
    public Route parameters(Parameter... known) {
        parameters = Stream.concat(parameters.stream(), Stream.of(known)).toList();
        return this;
    }

    /** Those of its {@link #parameters} that a request may have more than once. */
    public Route repeats(Parameter... several) {
        repeatable = List.of(several);
        return this;
    }

    /** Requests may have a body, which the handler asks for with {@link Exchange#readBody}. Else one with a body is refused. */
    public Route takesBody() {
        takesBody = true;
        return this;
    }

    /** Requests may have an {@code If-Fence} header. Else one with it is refused: it is a safeguard. */
    public Route takesFence() {
        takesFence = true;
        return this;
    }

    /** It writes: its connection moves to the event loop that {@link HttpServer#servesWritesOn} names. */
    public Route writes() {
        movesConnection = true;
        return this;
    }

    /** The same, and a client need not wait for the answer before it sends more such requests: whoever gets them keeps their order. */
    public Route writesInOrder() {
        kind = Kind.ORDERED_WRITE;
        return writes();
    }

    /** Somebody may ask later who did it. */
    public Route audited() {
        audited = true;
        return this;
    }

    boolean isAudited() {
        return audited;
    }

    /** Answered until the last connection is closed, not refused as others are once the server stops. */
    public Route servedWhileStopping() {
        servedWhileStopping = true;
        return this;
    }

    /**
     * Asks {@code redirect} before a client is told to send its body ({@code Expect: 100-continue}), which it may have only once,
     * say from a pipe. True: it has answered the request. Such a route also takes {@link #FORWARD}.
     */
    public Route redirectsEarly(Predicate<Exchange> redirect) {
        this.redirect = redirect;
        return parameters(FORWARD);
    }

    Kind kind() {
        return kind;
    }

    boolean movesConnection() {
        return movesConnection;
    }

    boolean isServedWhileStopping() {
        return servedWhileStopping;
    }

    boolean hasRedirected(Exchange exchange) {
        return redirect != null && redirect.test(exchange);
    }

    /** Throws {@link Refused} for what it does not take. */
    void check(Parameters given, RequestHead head) {
        String stranger = given.isEmpty() ? null : given.anyBut(parameters, resource.parameter());
        if (stranger != null) {
            throw new Refused(Problem.badRequest("unknown parameter '" + stranger + "' for " + this
                    + "; supported parameters: " + knownParameters()));
        }
        Parameter repeated = given.repeatedBut(repeatable);
        if (repeated != null) {
            throw new Refused(Problem.badRequest("duplicate parameter '" + repeated.name() + "'"));
        }
        if (!takesBody && head.hasBody()) {
            throw new Refused(Problem.badRequest(this + " does not accept a body"));
        }
        if (!takesFence && head.ifFence() != null) {
            throw new Refused(Problem.badRequest(this + " does not accept If-Fence, which applies only to key writes"));
        }
    }

    List<Parameter> parameters() {
        return parameters;
    }

    private String knownParameters() {
        Set<String> names = new TreeSet<>();
        parameters.forEach(parameter -> names.add(parameter.name()));
        Parameter ofResource = resource.parameter();
        if (ofResource != null) {
            names.add(ofResource.name());
        }
        return names.isEmpty() ? "none" : String.join(", ", names);
    }

    @Override
    public String toString() {
        return method + " " + resource.template;
    }
}
