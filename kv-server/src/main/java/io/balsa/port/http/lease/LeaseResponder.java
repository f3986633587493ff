package io.balsa.port.http.lease;

import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteResult;
import io.balsa.port.admission.RemainingTtl;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.support.CommonParameters;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.Problems;
import io.balsa.port.http.support.Responses;
import io.balsa.port.http.support.WriteResponder;
import java.util.function.Consumer;

/**
 * Sends a response that reports a lease's TTL. A retried request gets the lease of its first attempt, whose TTL has
 * partly elapsed. If the request may be a retry, the lease is therefore renewed before the response is sent.
 * So is a new lease whose response is delayed, because clients take the reported TTL as that of all later renewals.
 */
public final class LeaseResponder extends WriteResponder {
    private final NodeGateway gateway;
    private final boolean isRenewal;
    private final Consumer<Outcome> respond;

    public LeaseResponder(NodeGateway gateway, Exchange exchange, boolean isRenewal, Consumer<Outcome> respond) {
        super(gateway.responses, exchange, isRenewal);
        this.isRenewal = isRenewal;
        this.gateway = gateway;
        this.respond = respond;
    }

    @Override
    protected void succeeded(WriteResult.Applied applied) {
        Outcome outcome = applied.outcome();
        long lease = outcome instanceof Outcome.Granted granted
                ? granted.lease()
                : outcome instanceof Outcome.Waiting waiting ? waiting.lease() : 0;
        // A retry returns the lease of the first attempt. Part of its TTL has passed, so it must be renewed. Without
        // the Idempotency-Since header, any request with an idempotency key may be a retry. With the header, a result
        // that has a log index is known to be a first attempt.
        boolean hasSince = exchange.head().idempotencySince() >= 0;
        boolean isFirstAttempt = exchange.head().idempotencyKey() == null || (hasSince && applied.index() > 0);
        boolean isLateGrant =
                !isRenewal && outcome instanceof Outcome.Granted && RemainingTtl.isDelayed(exchange.startNanos());
        if (lease == 0 || (isFirstAttempt && !isLateGrant)) {
            respond.accept(outcome);
        } else {
            renew(gateway, exchange, lease, () -> respond.accept(outcome));
        }
    }

    /** Renews the lease and runs {@code respond}, or sends the error. */
    public static void renew(NodeGateway gateway, Exchange exchange, long lease, Runnable respond) {
        gateway.node(exchange)
                .write(
                        CommandCodec.encode(new LeaseCommand.KeepAlive(lease, 0)),
                        CommonParameters.timeoutMillis(exchange.parameters()),
                        exchange.then(result -> renewed(gateway.responses, exchange, result, lease, respond)));
    }

    private static void renewed(
            Responses responses, Exchange exchange, WriteResult result, long lease, Runnable respond) {
        boolean retryable = exchange.head().idempotencyKey() != null;
        if (result instanceof WriteResult.Applied applied) {
            if (applied.outcome() instanceof Outcome.Granted) {
                respond.run();
            } else if (applied.outcome() instanceof Outcome.Denied denied) {
                responses.denied(exchange, denied.authenticated());
            } else {
                responses.revisionHeader(exchange, applied.outcome().revision());
                exchange.response().send(Problems.leaseNotFound(lease));
            }
        } else if (result instanceof WriteResult.Unknown unknown) {
            responses.raftHeaders(exchange, unknown.leader(), unknown.term());
            exchange.response().send(Problems.of(unknown.reason(), unknown.leader(), retryable));
        } else if (result instanceof WriteResult.NotApplied refused) {
            // Only the renewal was rejected. The client's request was applied, so the response must not say
            // not_applied.
            Uncertainty reason =
                    refused.reason() == Refusal.BUSY ? Uncertainty.COMMIT_TIMEOUT : Uncertainty.LEADER_CHANGED;
            responses.raftHeaders(exchange, refused.leader(), refused.term());
            exchange.response().send(Problems.of(reason, refused.leader(), retryable));
        }
    }
}
