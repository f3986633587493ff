package io.balsa.port.http.support;

import io.balsa.kv.Access;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.Role;
import io.balsa.node.Consistency;
import io.balsa.node.ReadResult;
import io.balsa.port.admission.auth.AuthenticatedNode;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Route;
import io.balsa.port.http.server.Routes;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Checks cluster permissions. The state machine checks key permissions; see {@link AuthenticatedNode}. */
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
            case USER ->
                exchange ->
                        authorizeLocallyFirst(exchange, Role.ClusterPermission.NOTHING, () -> handler.accept(exchange));
            case VIEW ->
                exchange ->
                        authorizeLocallyFirst(exchange, Role.ClusterPermission.VIEW, () -> handler.accept(exchange));
            case BACKUP -> exchange -> authorizeBackup(exchange, () -> handler.accept(exchange));
            case NOTHING, OPERATE, WATCH, READ, WRITE, READ_LOCK, LOCK, GRANT_LEASE, READ_LEASE, CHANGE_LEASE ->
                handler;
        };
    }

    /** No majority is left to confirm a permission when the last copy of the data must be saved. */
    private void authorizeBackup(Exchange exchange, Runnable next) {
        if (responses.mayHoldLastCopy()) {
            responses.recordUser(exchange);
            authorizeLocallyFirst(exchange, Role.ClusterPermission.BACKUP, next);
        } else {
            authorizeByQuorum(exchange, Role.ClusterPermission.BACKUP, next);
        }
    }

    /** Runs {@code next} if a majority confirms that the caller is an operator or that authentication is off. */
    public void requireOperator(Exchange exchange, Runnable next) {
        authorizeByQuorum(exchange, Role.ClusterPermission.OPERATE, next);
    }

    /**
     * Runs {@code next} if the caller has the read-only permission {@code right}. If this server's local state grants
     * it, no other server is asked, so that a cluster without a leader can still be inspected. Otherwise the local
     * state may be outdated, so the check is repeated with a linearizable read.
     */
    void authorizeLocallyFirst(Exchange exchange, Role.ClusterPermission right, Runnable next) {
        if (responses.node.access().isPermitted(responses.callers.credential(exchange), right)) {
            next.run();
        } else {
            authorizeByQuorum(exchange, right, next);
        }
    }

    /**
     * Runs {@code next} if the watch is allowed. Before denying it, this server catches up with a linearizable read. A
     * running watch rechecks its permissions itself. A server that is in no cluster has no permissions to check, and
     * would never deliver a change, so it also needs that read to succeed.
     */
    public void authorizeWatch(Exchange exchange, Predicate<Access> allowed, Runnable next) {
        if (!responses.node.status().members().isEmpty() && allowed.test(responses.node.access())) {
            next.run();
            return;
        }
        authorizeByQuorum(exchange, Query.barrier(), result -> {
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
    void authorizeByQuorum(Exchange exchange, Role.ClusterPermission right, Runnable next) {
        authorizeByQuorum(exchange, new Query.CheckPermission(right), result -> onResult(exchange, result, next));
    }

    private void authorizeByQuorum(Exchange exchange, Query query, Consumer<ReadResult> then) {
        responses.recordUser(exchange);
        exchange.delegate();
        responses.node.read(
                new Query.Authenticated(responses.callers.credential(exchange), query),
                Consistency.LINEARIZABLE,
                CommonParameters.timeoutMillis(exchange.parameters()),
                exchange.then(result -> {
                    // A lagging server may only now know the caller.
                    responses.recordUser(exchange);
                    then.accept(result);
                }));
    }

    private void onResult(Exchange exchange, ReadResult result, Runnable next) {
        if (result instanceof ReadResult.Served served) {
            if (served.result() instanceof QueryResult.Denied denied) {
                responses.denied(exchange, denied.authenticated());
            } else {
                next.run();
            }
            return;
        }
        Access access = responses.node.access();
        // No majority confirmed the permission, so reject the request if authentication may be on. Also reject a
        // request that would be forwarded: a lagging follower may not know that authentication is on, and the leader
        // does not check the permission again.
        if (access.isAuthEnabled() || exchange.wantsForwarding() || (hasAuthSetting && !access.isTurnedOff())) {
            ReadResult.Refused refused = (ReadResult.Refused) result;
            responses.refused(exchange, refused.reason(), refused.leader(), refused.term());
        } else {
            next.run(); // Authentication is off. If the operation needs a leader, it fails with its own error.
        }
    }
}
