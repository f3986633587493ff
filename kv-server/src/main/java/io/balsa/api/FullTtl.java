package io.balsa.api;

import io.balsa.http.Exchange;
import io.balsa.kv.CommandCodec;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteResult;

/** Renews a lease before a response reports its TTL, in the cases where part of it, or all, may have passed. */
final class FullTtl {
    private FullTtl() {}

    /** Returns the lease in a result that may be the remembered outcome of an earlier attempt, otherwise 0. */
    static long replayedLease(Exchange exchange, WriteResult.Applied applied) {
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
    static void renew(Answers answers, Exchange exchange, long lease, Runnable respond) {
        answers.node(exchange)
                .write(
                        CommandCodec.encode(new LeaseCommand.KeepAlive(lease, 0)),
                        Common.timeoutMillis(exchange.parameters()),
                        exchange.then(result -> renewed(answers, exchange, lease, result, respond)));
    }

    private static void renewed(Answers answers, Exchange exchange, long lease, WriteResult result, Runnable respond) {
        boolean retryable = exchange.head().idempotencyKey() != null;
        if (result instanceof WriteResult.Applied applied) {
            if (applied.outcome() instanceof Outcome.Granted) {
                respond.run();
            } else if (applied.outcome() instanceof Outcome.Denied denied) {
                answers.denied(exchange, denied.known());
            } else {
                answers.revisionHeader(exchange, applied.outcome().revision());
                exchange.send(Problems.leaseNotFound(lease));
            }
        } else if (result instanceof WriteResult.Unknown unknown) {
            answers.raftHeaders(exchange, unknown.leader(), unknown.term());
            exchange.send(Problems.of(unknown.reason(), unknown.leader(), retryable));
        } else if (result instanceof WriteResult.NotApplied refused) {
            // The request itself was applied, so the outcome must not be not_applied.
            Uncertainty reason =
                    refused.reason() == Refusal.BUSY ? Uncertainty.COMMIT_TIMEOUT : Uncertainty.LEADER_CHANGED;
            answers.raftHeaders(exchange, refused.leader(), refused.term());
            exchange.send(Problems.of(reason, refused.leader(), retryable));
        }
    }
}
