package io.balsa.api.lease;

import io.balsa.api.support.CommonParameters;
import io.balsa.api.support.Problems;
import io.balsa.api.support.Responses;
import io.balsa.api.support.Write;
import io.balsa.http.Exchange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteResult;

/** Renews a lease before a response reports its TTL, in the cases where part of it, or all, may have passed. */
public final class TtlRefresh {
    private TtlRefresh() {}

    /** Returns the lease in a result that may be the remembered outcome of an earlier attempt, otherwise 0. */
    public static long replayedLease(Exchange exchange, WriteResult.Applied applied) {
        long lease = applied.outcome() instanceof Outcome.Granted granted
                ? granted.lease()
                : applied.outcome() instanceof Outcome.Waiting waiting ? waiting.lease() : 0;
        if (lease == 0 || exchange.head().idempotencyKey() == null) {
            return 0;
        }
        // With Idempotency-Since, only a first attempt enters the log. Without it, the two look the same.
        return exchange.head().idempotencySince() >= 0 && applied.index() > 0 ? 0 : lease;
    }

    /** Renews the lease and runs {@code respond}, or sends the error. */
    static void renew(Responses responses, Exchange exchange, long lease, Runnable respond) {
        renew(responses, exchange, lease, respond, () -> exchange.send(Problems.leaseNotFound(lease)));
    }

    /**
     * Responds to a retry with its remembered outcome. Released Java clients abandon {@code acquire} if joining the queue returns 404, and
     * rejoin if polling their entry does. So their form of the request gets the expired entry as a waiter, never as the holder.
     */
    public static void replay(
            Responses responses, Exchange exchange, long lease, Outcome outcome, Write.Answer answer) {
        Runnable respond = () -> answer.send(outcome);
        if (exchange.parameters().has(LockRequest.QUEUE)
                && exchange.head().idempotencySince() >= 0
                && !Responses.forwards(exchange)) {

            renew(
                    responses,
                    exchange,
                    lease,
                    respond,
                    () -> answer.send(new Outcome.Waiting(outcome.revision(), lease, LeaseCommand.TTL_MILLIS_MIN)));
        } else {
            renew(responses, exchange, lease, respond);
        }
    }

    private static void renew(Responses responses, Exchange exchange, long lease, Runnable respond, Runnable expired) {
        responses
                .node(exchange)
                .write(
                        CommandCodec.encode(new LeaseCommand.KeepAlive(lease, 0)),
                        CommonParameters.timeoutMillis(exchange.parameters()),
                        exchange.then(result -> renewed(responses, exchange, result, respond, expired)));
    }

    private static void renewed(
            Responses responses, Exchange exchange, WriteResult result, Runnable respond, Runnable expired) {
        boolean retryable = exchange.head().idempotencyKey() != null;
        if (result instanceof WriteResult.Applied applied) {
            if (applied.outcome() instanceof Outcome.Granted) {
                respond.run();
            } else if (applied.outcome() instanceof Outcome.Denied denied) {
                responses.denied(exchange, denied.known());
            } else {
                responses.revisionHeader(exchange, applied.outcome().revision());
                expired.run();
            }
        } else if (result instanceof WriteResult.Unknown unknown) {
            responses.raftHeaders(exchange, unknown.leader(), unknown.term());
            exchange.send(Problems.of(unknown.reason(), unknown.leader(), retryable));
        } else if (result instanceof WriteResult.NotApplied refused) {
            // The request itself was applied, so the outcome must not be not_applied.
            Uncertainty reason =
                    refused.reason() == Refusal.BUSY ? Uncertainty.COMMIT_TIMEOUT : Uncertainty.LEADER_CHANGED;
            responses.raftHeaders(exchange, refused.leader(), refused.term());
            exchange.send(Problems.of(reason, refused.leader(), retryable));
        }
    }
}
