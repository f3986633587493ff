package io.balsa.port.http.support;

import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Node;
import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteResult;
import io.balsa.port.admission.RemainingTtl;
import io.balsa.port.http.server.Exchange;
import java.util.function.Consumer;

/**
 * Renews a new lease before a response reports its TTL, if part of that has passed. That is so for a retry, which gets
 * the lease of its first attempt, and for a delayed response. Clients take the reported TTL as that of all later
 * renewals, so it cannot be reduced instead.
 */
public final class LeaseRefresh {
    private LeaseRefresh() {}

    /** Returns the lease to renew before this result of a write is sent, or 0 if there is none. */
    public static long leaseOf(Write write, boolean hasIdempotencyKey, WriteResult.Applied applied, Exchange exchange) {
        long lease = switch (applied.outcome()) {
            case Outcome.Granted granted -> granted.lease();
            case Outcome.Waiting waiting -> waiting.lease();
            default -> 0;
        };
        if (lease == 0) {
            return 0;
        }
        // Without the Idempotency-Since header, any request with an idempotency key may be a retry. With the header, a
        // result that has a log index is known to be a first attempt.
        boolean isFirstAttempt = !hasIdempotencyKey || (exchange.head().idempotencySince() >= 0 && applied.index() > 0);
        boolean isLateGrant = !write.isRenewal()
                && applied.outcome() instanceof Outcome.Granted
                && RemainingTtl.isDelayed(exchange.startNanos());
        return isFirstAttempt && !isLateGrant ? 0 : lease;
    }

    /** Renews a lease. {@code reply} receives {@code success} or the error, on any thread. */
    public static void renew(
            Node node, long lease, long timeoutMillis, WriteResult.Applied success, Consumer<WriteResult> reply) {
        node.write(
                CommandCodec.encode(new LeaseCommand.KeepAlive(lease, 0)),
                timeoutMillis,
                renewal -> reply.accept(resultOf(renewal, lease, success)));
    }

    private static WriteResult resultOf(WriteResult renewal, long lease, WriteResult.Applied success) {
        return switch (renewal) {
            case WriteResult.Applied applied ->
                switch (applied.outcome()) {
                    case Outcome.Granted _ -> success;
                    case Outcome.Denied _ -> applied;
                    case Outcome other ->
                        new WriteResult.Applied(
                                new Outcome.LeaseNotFound(other.revision(), lease), applied.index(), applied.term());
                };
            case WriteResult.Unknown unknown -> unknown;
            // Only the renewal was rejected. The client's request was applied, so the response must not say otherwise.
            case WriteResult.NotApplied refused ->
                new WriteResult.Unknown(
                        refused.reason() == Refusal.BUSY ? Uncertainty.COMMIT_TIMEOUT : Uncertainty.LEADER_CHANGED,
                        refused.leader(),
                        refused.term());
        };
    }
}
