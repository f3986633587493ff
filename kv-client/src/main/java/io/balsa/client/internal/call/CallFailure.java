package io.balsa.client.internal.call;

import io.balsa.client.Attempt;
import io.balsa.client.BalsaException;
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
public record CallFailure(
        ExceptionFactory exceptions, Operation<?> operation, List<Attempt> attempts, boolean maybeApplied) {
    private static final String NOT_APPLIED = "not applied";

    BalsaException failure(String code, String why, @Nullable Throwable cause) {
        return maybeApplied
                ? exceptions.unknownOutcome(code, message("outcome unknown", why), attempts, cause)
                : exceptions.notApplied(code, message(notAppliedText(), why), attempts, cause);
    }

    /**
     * Builds the exception for a non-retryable rejection.
     *
     * @param credentials the credentials that the client sent
     */
    public BalsaException refusal(String code, Outcome.Refused refused, TokenSource credentials) {
        String why = refused.text();
        if (code.equals(Problem.UNAUTHENTICATED)) {
            why = "not authenticated (the client sent " + credentials + "): " + why;
        }
        if (maybeApplied) {
            return failure(code, why, null);
        }
        String outcome = switch (code) {
            case "precondition_failed" -> "the condition failed";
            case "fence_lost", "space_quota" -> NOT_APPLIED;
            default -> notAppliedText();
        };
        return exceptions.rejection(code, message(outcome, why), attempts, refused.problem());
    }

    private String notAppliedText() {
        return operation.reads() ? "failed" : NOT_APPLIED;
    }

    private String message(String outcome, String why) {
        return operation.name() + ": " + outcome + ": " + OneLine.ofReason(why) + Attempts.describe(attempts, why);
    }
}
