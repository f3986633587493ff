package io.balsa.port.http.support;

import io.balsa.kv.Outcome;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Problem;
import org.jspecify.annotations.Nullable;

/**
 * How a write's result is reported, which is the same whether it has its own request or is part of a batch. It is kept
 * until the commit, so it should not refer to a large value.
 */
public interface Write {
    default boolean isRenewal() {
        return false;
    }

    /** Returns whether a retry is safe even without an idempotency key or a write ID. */
    default boolean isIdempotent() {
        return false;
    }

    /** Returns the error that an outcome stands for, or null for a success. */
    default @Nullable Problem problem(Outcome outcome) {
        return Problems.of(outcome);
    }

    /** Returns the HTTP status of a success. */
    default int status(Outcome outcome) {
        return 200;
    }

    /** Writes the result of a success. */
    void fields(JsonBuffer json, Outcome outcome);

    /** Returns the permission that explains a denial. */
    RoutePermission permission();

    /** Returns the write's target in the audit log of a batch, such as {@code put app/1}. */
    String target();
}
