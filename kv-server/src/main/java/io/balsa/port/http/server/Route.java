package io.balsa.port.http.server;

import io.balsa.report.metrics.HttpTimer;
import io.vertx.core.http.HttpMethod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One method on one path, with its handler and accepted input. A {@link Service} creates it through
 * {@link Routes} and configures it during registration; it never changes afterwards.
 */
public final class Route {
    /** Asks a follower to forward the request to the leader instead of redirecting it. */
    public static final Parameter FORWARD = new Parameter("forward");

    /** What a caller needs in order to use a route. The service defines the values, and its {@link Routes.Guard} enforces them. */
    public interface Permission {}

    final HttpMethod method;
    final Resource resource;
    Consumer<Exchange> handler;

    @Nullable
    Permission permission;

    final HttpTimer timer;

    private final Map<String, String> alternatives = new HashMap<>();
    private List<Parameter> parameters = List.of();
    private List<Parameter> repeatable = List.of();
    private boolean takesBody;
    private boolean takesFence;
    private boolean takesConditions;
    private boolean servedWhileStopping;
    private boolean probe;
    private boolean audited;
    private @Nullable Predicate<Exchange> redirect;

    Route(HttpMethod method, Resource resource, Consumer<Exchange> handler, HttpTimer timer) {
        this.method = method;
        this.resource = resource;
        this.handler = handler;
        this.timer = timer;
    }

    /** Declares the required permission. This is mandatory if the routes have a guard. */
    public Route requires(Permission required) {
        permission = required;
        return this;
    }

    /**
     * Adds supported query parameters. Unknown parameters are rejected, not ignored, because the client may rely on
     * them as safeguards.
     */
    public Route parameters(Parameter... known) {
        parameters = Stream.concat(parameters.stream(), Stream.of(known)).toList();
        return this;
    }

    /** Adds advice to the rejection of an unsupported parameter that users know from another system. */
    public Route insteadOf(String parameter, String advice) {
        alternatives.put(parameter, advice);
        return this;
    }

    /** Declares which of the {@link #parameters} may appear more than once. */
    public Route repeats(Parameter... repeatableParameters) {
        repeatable = List.of(repeatableParameters);
        return this;
    }

    /** Allows a request body, which the handler reads with {@link Exchange#readBody}. Otherwise a body is rejected. */
    public Route takesBody() {
        takesBody = true;
        return this;
    }

    /**
     * Allows the {@code If-Fence} header. Other routes reject it, because ignoring it would let a write through without
     * fencing.
     */
    public Route takesFence() {
        takesFence = true;
        return this;
    }

    /** Allows {@code If-Match} and {@code If-None-Match} on a write. The handler must obey or reject each of them. */
    public Route takesConditions() {
        takesConditions = true;
        return this;
    }

    /** Records requests to this route in the audit log. */
    public Route audited() {
        audited = true;
        return this;
    }

    boolean isAudited() {
        return audited;
    }

    /** Marks a health check, which protected mode serves to every client. */
    public Route probe() {
        probe = true;
        return this;
    }

    /** Keeps serving this route during shutdown, when other routes are rejected. */
    public Route servedWhileStopping() {
        servedWhileStopping = true;
        return this;
    }

    /**
     * Lets {@code redirect} redirect a request before {@code 100 Continue} asks the client for the body. A later
     * redirect would require the body again, which a client that reads it from a pipe cannot resend. The predicate
     * returns true if it has responded. Also adds the parameter {@link #FORWARD}.
     */
    public Route redirectsEarly(Predicate<Exchange> redirect) {
        this.redirect = redirect;
        return parameters(FORWARD);
    }

    boolean isProbe() {
        return probe;
    }

    boolean isServedWhileStopping() {
        return servedWhileStopping;
    }

    boolean hasRedirected(Exchange exchange) {
        return redirect != null && redirect.test(exchange);
    }

    /** Throws {@link Refused} if the request has a parameter, body or header that this route does not accept. */
    void check(Parameters given, RequestHead head) {
        String unsupported = given.firstUnsupported(parameters, resource.parameter());
        if (unsupported != null) {
            String advice = alternatives.get(unsupported);
            throw new Refused(Problem.badRequest("unknown parameter '" + unsupported + "' for " + this
                    + (advice == null ? "" : "; " + advice) + "; supported parameters: " + knownParameters()));
        }
        String repeated = given.firstDuplicate(repeatable);
        if (repeated != null) {
            throw new Refused(Problem.badRequest("duplicate parameter '" + repeated + "'"));
        }
        if (!takesBody && head.hasBody()) {
            throw new Refused(Problem.badRequest(this + " does not accept a body"));
        }
        if (!takesFence && head.ifFence() != null) {
            throw new Refused(Problem.badRequest(this + " does not accept If-Fence, which applies only to key writes"));
        }
        MethodOverride.checkHeaders(method, head);
        if (!method.equals(HttpMethod.GET)) {
            checkWriteHeaders(head);
        }
    }

    /** Rejects the headers that would change the meaning of this write if it obeyed them. */
    private void checkWriteHeaders(RequestHead head) {
        String unsupported = head.unsupportedForWrites();
        if (unsupported != null) {
            throw new Refused(Problem.badRequest(unsupported));
        }
        if (!takesConditions && (head.ifMatch() != null || head.ifNoneMatch() != null)) {
            throw new Refused(Problem.badRequest(this + " does not accept If-Match or If-None-Match. They apply to a"
                    + " PUT or DELETE of a single key; a transaction or batch has its conditions in the body"));
        }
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
