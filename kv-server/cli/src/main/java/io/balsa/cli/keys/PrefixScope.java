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
 * Finds out what the prefix of {@code del} or {@code rollback} selects. To {@code push} and {@code pull}, the prefix
 * {@code config/web} means the directory {@code config/web/}, but as a prefix of keys it also selects {@code config/webhooks/}.
 */
public record PrefixScope(BalsaClient client, String prefix) {
    private static final CallOption CURRENT = CallOption.consistency(Consistency.LINEARIZABLE);

    /** Returns the question for a user at a terminal, or empty if no key has the prefix. */
    Optional<String> question() {
        String scope = " with the prefix " + quoted(prefix);
        try {
            KeyCount count = client.count(ListQuery.prefix(prefix), CURRENT);
            if (count.keys() == 0) {
                return Optional.empty();
            }
            String example = neighbor().map(PrefixScope::including).orElse("");
            return Optional.of("Delete " + (count.capped() ? "at least " : "") + Progress.keys(count.keys()) + scope
                    + example + "?");
        } catch (NotAppliedException failure) {
            requireForbidden(failure);
            return Optional.of("Delete all keys" + scope + "?");
        }
    }

    /** Returns the words with which a question names a neighbor. */
    public static String including(Key neighbor) {
        return ", including " + quoted(neighbor.toString());
    }

    /** Returns why the prefix may select more of the current keys than was meant, or empty if it is unambiguous. */
    Optional<String> ambiguity() {
        if (isDirectory()) {
            return Optional.empty();
        }
        try {
            return neighbor().flatMap(key -> ambiguity(key, false));
        } catch (NotAppliedException failure) {
            requireForbidden(failure);
            return endsInName()
                    ? Optional.of("it may select keys" + outside() + ", which this user cannot list")
                    : Optional.empty();
        }
    }

    /**
     * Returns why a neighbor may not have been meant, or empty if it was. A prefix that ends in a separator, such as
     * {@code session-}, is not the name of a directory, unless that directory has keys.
     *
     * @param changesDirectory whether the command also changes a key in the directory, which may not exist now
     */
    public Optional<String> ambiguity(Key neighbor, boolean changesDirectory) {
        return endsInName() || changesDirectory || firstKey("/", "0").isPresent()
                ? Optional.of("it selects keys" + outside() + ", such as " + quoted(neighbor.toString()))
                : Optional.empty();
    }

    /** Returns whether a key with this prefix is neither the prefix itself nor in its directory. */
    public boolean isNeighbor(Key key) {
        return !isInDirectory(key) && !key.equals(Key.of(prefix));
    }

    /** Returns whether a key with this prefix is in its directory. */
    public boolean isInDirectory(Key key) {
        if (isDirectory()) {
            return true;
        }
        byte[] bytes = key.bytes();
        int length = Key.of(prefix).bytes().length;
        return bytes.length > length && bytes[length] == '/';
    }

    private boolean isDirectory() {
        return prefix.isEmpty() || prefix.endsWith("/");
    }

    private boolean endsInName() {
        return Character.isLetterOrDigit(prefix.codePointBefore(prefix.length()));
    }

    private String outside() {
        return " outside " + quoted(prefix + "/");
    }

    /** Returns a key that the prefix selects, other than its own key and those in its directory. */
    private Optional<Key> neighbor() {
        // The character 0 follows the slash.
        return prefix.endsWith("/") ? Optional.empty() : firstKey("\0", "/").or(() -> firstKey("0", null));
    }

    /** Returns the first key that continues the prefix with something from {@code start} up to {@code end}. */
    private Optional<Key> firstKey(String start, @Nullable String end) {
        Key from = Key.of(prefix + start);
        if (from.bytes().length > DelCommand.KEY_BYTES_MAX) {
            return Optional.empty();
        }
        Key to = end == null ? null : Key.of(prefix + end);
        ListQuery query = new ListQuery(Key.of(prefix), from, to, 1, true, false, null);
        return client.listPage(query, CURRENT).items().stream().findFirst().map(KeyValue::key);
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
