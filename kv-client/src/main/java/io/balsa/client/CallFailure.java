package io.balsa.client;

import io.balsa.client.internal.net.TokenSource;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Outcome;
import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.routing.Attempts;
import io.balsa.client.internal.support.OneLine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the exception for a failed call.
 *
 * @param maybeApplied whether an attempt may have applied the write
 */
record CallFailure(Operation<?> operation, List<Attempt> attempts, boolean maybeApplied) {
    private static final String NOT_APPLIED = "not applied";

    BalsaException failure(String code, String why, @Nullable Throwable cause) {
        return maybeApplied
                ? new UnknownOutcomeException(code, message("outcome unknown", why), attempts, cause)
                : new NotAppliedException(code, message(notAppliedText(), why), attempts, cause);
    }

    /**
     * Builds the exception for a non-retryable rejection.
     *
     * @param credentials the credentials that the client sent
     */
    BalsaException refusal(String code, Outcome.Refused refused, TokenSource credentials) {
        String why = refused.text();
        Problem problem = refused.problem();
        if (code.equals(Problem.UNAUTHENTICATED)) {
            why = "not authenticated (the client sent " + credentials + "): " + why;
        }
        if (maybeApplied) {
            return failure(code, why, null);
        }
        return switch (code) {
            case "precondition_failed" ->
                new PreconditionFailedException(
                        message("the condition failed", why), attempts, problem.modRevision(), null);
            case "fence_lost" -> new FenceLostException(message(NOT_APPLIED, why), attempts, null);
            case "space_quota" ->
                new SpaceQuotaException(message(NOT_APPLIED, why), attempts, problem.limit(), problem.actual(), null);
            case "compacted" ->
                new CompactedException(message(notAppliedText(), why), attempts, problem.oldest(), null);
            case Problem.UNAUTHENTICATED ->
                new UnauthenticatedException(message(notAppliedText(), why), attempts, null);
            case Problem.FORBIDDEN -> new ForbiddenException(message(notAppliedText(), why), attempts, null);
            default -> failure(code, why, null);
        };
    }

    private String notAppliedText() {
        return operation.reads() ? "failed" : NOT_APPLIED;
    }

    private String message(String outcome, String why) {
        return operation.name() + ": " + outcome + ": " + OneLine.ofReason(why) + Attempts.describe(attempts, why);
    }
}
