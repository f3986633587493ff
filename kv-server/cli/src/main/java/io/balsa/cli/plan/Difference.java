package io.balsa.cli.plan;

import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * A key whose value or lease differs between two states.
 *
 * @param before null if the key exists only in the second state
 * @param after null if the key exists only in the first state
 */
public record Difference(
        Key key, @Nullable KeyValue before, @Nullable KeyValue after) {
    /** Returns the operation that turns the first state into the second. */
    String type() {
        if (before == null) {
            return "create";
        }
        return after == null ? "delete" : "update";
    }
}
