package io.balsa.api.support;

import io.balsa.admission.node.AuthenticatedNode;
import io.balsa.http.Exchange;
import io.balsa.http.Route;
import io.balsa.http.Routes;
import io.balsa.kv.Access;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.Role;
import io.balsa.node.Consistency;
import io.balsa.node.ReadResult;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Checks cluster permissions. What is done with keys is decided where it is done ({@link AuthenticatedNode}). */
public final class ClusterAuthorizer implements Routes.Guard {
    private final Responses responses;

    private final boolean hasAuthSetting;

    public ClusterAuthorizer(Responses responses, boolean hasAuthSetting) {
        this.hasAuthSetting = hasAuthSetting;
        this.responses = responses;
    }

    @Override
    public Consumer<Exchange> protect(Route.Permission permission, Consumer<Exchange> handler) {
        return switch ((RoutePermission) permission) {
            case USER -> exchange -> lets(exchange, Role.OfCluster.NOTHING, () -> handler.accept(exchange));
            case VIEW -> exchange -> lets(exchange, Role.OfCluster.VIEW, () -> handler.accept(exchange));
            case BACKUP -> exchange -> ask(exchange, Role.OfCluster.BACKUP, () -> handler.accept(exchange));
            case NOTHING, OPERATE, WATCH, READ, WRITE, READ_LOCK, LOCK, GRANT_LEASE, READ_LEASE, CHANGE_LEASE ->
                handler;
        };
    }

    /** Goes on with {@code next} if the caller is an operator, or access is not limited, as a majority knows it. */
    public void operates(Exchange exchange, Runnable next) {
        ask(exchange, Role.OfCluster.OPERATE, next);
    }

    /** The same for who only wants to see something. What this server knows is enough for a yes: people look when there is no leader. */
    void lets(Exchange exchange, Role.OfCluster right, Runnable next) {
        if (responses.node.access().may(responses.callers.credential(exchange), right)) {
            next.run();
        } else {
            ask(exchange, right, next);
        }
    }

    /**
     * Goes on with {@code next} if what this server knows allows it, once it knows all that a majority does. Later the watch itself looks
     * after its rights.
     */
    public void watches(Exchange exchange, Predicate<Access> allowed, Runnable next) {
        if (allowed.test(responses.node.access())) {
            next.run();
            return;
        }
        ask(exchange, new Query.May(Role.OfCluster.NOTHING), result -> {
            Access access = responses.node.access();
            if (result instanceof ReadResult.Refused refused) {
                responses.refused(exchange, refused.reason(), refused.leader(), refused.term());
            } else if (allowed.test(access)) {
                next.run();
            } else {
                responses.denied(exchange, access.userOf(responses.callers.credential(exchange)) != null);
            }
        });
    }

    /** Continues with {@code next} if a majority confirms that the caller has this permission. */
    void ask(Exchange exchange, Role.OfCluster right, Runnable next) {
        ask(exchange, new Query.May(right), result -> answered(exchange, result, next));
    }

    private void ask(Exchange exchange, Query query, Consumer<ReadResult> then) {
        responses.named(exchange);
        exchange.delegate();
        responses.node.read(
                new Query.By(responses.callers.credential(exchange), query),
                Consistency.LINEARIZABLE,
                CommonParameters.timeoutMillis(exchange.parameters()),
                exchange.then(then));
    }

    private void answered(Exchange exchange, ReadResult result, Runnable next) {
        if (result instanceof ReadResult.Served served) {
            if (served.result() instanceof QueryResult.Denied denied) {
                responses.denied(exchange, denied.known());
            } else {
                next.run();
            }
            return;
        }
        Access access = responses.node.access();
        // A lagging follower may not know that authentication is on, and the leader trusts what it forwards.
        if (access.isOn() || exchange.wantsForwarding() || (hasAuthSetting && !access.isTurnedOff())) {
            ReadResult.Refused refused = (ReadResult.Refused) result;
            responses.refused(exchange, refused.reason(), refused.leader(), refused.term());
        } else {
            next.run(); // It cannot be done without a leader, and says so itself.
        }
    }
}
