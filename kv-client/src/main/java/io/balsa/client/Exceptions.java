package io.balsa.client;

import io.balsa.client.internal.call.ExceptionFactory;
import io.balsa.client.internal.protocol.Problem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Gives the internal packages access to the constructors of the exceptions. */
final class Exceptions implements ExceptionFactory {
    @Override
    public NotAppliedException notApplied(
            String code, String message, List<Attempt> attempts, @Nullable Throwable cause) {
        return new NotAppliedException(code, message, attempts, cause);
    }

    @Override
    public UnknownOutcomeException unknownOutcome(
            String code, String message, List<Attempt> attempts, @Nullable Throwable cause) {
        return new UnknownOutcomeException(code, message, attempts, cause);
    }

    @Override
    public NotAppliedException rejection(String code, String message, List<Attempt> attempts, Problem problem) {
        return switch (code) {
            case "precondition_failed" ->
                new PreconditionFailedException(message, attempts, problem.modRevision(), null);
            case "fence_lost" -> new FenceLostException(message, attempts, null);
            case "space_quota" -> new SpaceQuotaException(message, attempts, problem.limit(), problem.actual(), null);
            case "compacted" -> new CompactedException(message, attempts, problem.oldest(), null);
            case Problem.UNAUTHENTICATED -> new UnauthenticatedException(message, attempts, null);
            case Problem.FORBIDDEN -> new ForbiddenException(message, attempts, null);
            default -> new NotAppliedException(code, message, attempts, null);
        };
    }

    @Override
    public BalsaException inCallersThread(BalsaException failure) {
        return failure.inCallersThread();
    }
}
