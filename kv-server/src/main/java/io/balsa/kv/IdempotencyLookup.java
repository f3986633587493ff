package io.balsa.kv;

import org.jspecify.annotations.Nullable;

/**
 * The result of looking up an idempotency key.
 *
 * @param outcome of its first attempt; null: none is remembered
 * @param forgotten whether there may have been one all the same
 */
public record IdempotencyLookup(@Nullable Outcome outcome, boolean forgotten) {
    public static final IdempotencyLookup NONE = new IdempotencyLookup(null, false);
}
