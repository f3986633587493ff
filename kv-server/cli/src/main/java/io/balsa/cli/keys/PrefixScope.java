package io.balsa.cli.keys;

import io.balsa.cli.plan.Values;
import io.balsa.cli.support.Progress;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.Key;
import io.balsa.client.KeyCount;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.NotAppliedException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what {@code del --prefix} would delete. To {@code push} and {@code pull}, the prefix {@code config/web} means
 * the directory {@code config/web/}, but as a prefix of keys it also selects {@code config/webhooks/}.
 */
record PrefixScope(BalsaClient client, String prefix) {
    private static final CallOption CURRENT = CallOption.consistency(Consistency.LINEARIZABLE);

    /** Returns the question for a user at a terminal, or empty if no key has the prefix. */
    Optional<String> question() {
        String scope = " with the prefix " + quoted(prefix);
        try {
            KeyCount count = client.count(ListQuery.prefix(prefix), CURRENT);
            if (count.keys() == 0) {
                return Optional.empty();
            }
            String example = neighbor().map(key -> ", including " + quoted(key)).orElse("");
            return Optional.of("Delete " + (count.capped() ? "at least " : "") + Progress.keys(count.keys()) + scope
                    + example + "?");
        } catch (NotAppliedException failure) {
            requireForbidden(failure);
            return Optional.of("Delete all keys" + scope + "?");
        }
    }

    /**
     * Returns why the prefix may select more than was meant, or empty if it is unambiguous. A prefix that ends in a
     * separator, such as {@code session-}, is not the name of a directory, unless that directory has keys.
     */
    Optional<String> ambiguity() {
        if (prefix.isEmpty() || prefix.endsWith("/")) {
            return Optional.empty();
        }
        boolean endsInName = Character.isLetterOrDigit(prefix.codePointBefore(prefix.length()));
        String outside = " outside " + quoted(prefix + "/");
        try {
            return neighbor()
                    .filter(key -> endsInName || firstKey("/", "0").isPresent())
                    .map(key -> "it selects keys" + outside + ", such as " + quoted(key));
        } catch (NotAppliedException failure) {
            requireForbidden(failure);
            return endsInName
                    ? Optional.of("it may select keys" + outside + ", which this user cannot list")
                    : Optional.empty();
        }
    }

    /** Returns a key that the prefix selects, other than its own key and those in its directory. */
    private Optional<String> neighbor() {
        // The character 0 follows the slash.
        return prefix.endsWith("/") ? Optional.empty() : firstKey("\0", "/").or(() -> firstKey("0", null));
    }

    /** Returns the first key that continues the prefix with something from {@code start} up to {@code end}. */
    private Optional<String> firstKey(String start, @Nullable String end) {
        Key from = Key.of(prefix + start);
        if (from.bytes().length > DelCommand.KEY_BYTES_MAX) {
            return Optional.empty();
        }
        Key to = end == null ? null : Key.of(prefix + end);
        ListQuery query = new ListQuery(Key.of(prefix), from, to, 1, true, false, null);
        return client.listPage(query, CURRENT).items().stream()
                .findFirst()
                .map(KeyValue::key)
                .map(Key::toString);
    }

    /** Rethrows any failure other than a missing read permission, which a delete does not need. */
    private static void requireForbidden(NotAppliedException failure) {
        if (!failure.code().equals("forbidden")) {
            throw failure;
        }
    }

    private static String quoted(String key) {
        return "'" + Values.escaped(key) + "'";
    }
}
