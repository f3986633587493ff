package io.balsa.cli.history;

import io.balsa.cli.keys.PrefixScope;
import io.balsa.cli.plan.Difference;
import io.balsa.cli.plan.Differences;
import io.balsa.client.BalsaClient;
import io.balsa.client.CompactedException;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.RevisionView;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The key or prefix that {@code diff} and {@code rollback} work on. Filled by picocli. */
final class KeySelection {
    private static final int PAGE_SIZE = 1_000;

    @Parameters(paramLabel = "KEY", arity = "0..1", description = "A single key, as an alternative to --prefix.")
    private @Nullable String key;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "All keys with this prefix. Use '' for every key.")
    private @Nullable String prefix;

    private boolean isNarrowed;

    /** Throws {@link IllegalArgumentException} unless exactly one of key and prefix was given. */
    void validate() {
        if ((key == null) == (prefix == null)) {
            throw new IllegalArgumentException("specify either a key or --prefix");
        }
    }

    /** Returns null for a single key. */
    @Nullable
    String prefix() {
        return isNarrowed ? prefix + "/" : prefix;
    }

    /** Narrows the prefix to its directory, as {@code push} and {@code pull} understand it. */
    void selectDirectory() {
        isNarrowed = isWiderThanDirectory();
    }

    private boolean isWiderThanDirectory() {
        return prefix != null && !prefix.isEmpty() && !prefix.endsWith("/");
    }

    /** Returns a key that differs between the views, and that {@link #selectDirectory} excludes, or null. */
    @Nullable
    Key changeOutsideDirectory(BalsaClient client, RevisionView first, RevisionView second) {
        if (!isWiderThanDirectory()) {
            return null;
        }
        PrefixScope scope = new PrefixScope(client, Objects.requireNonNull(prefix));
        Differences all = new Differences(list(first, scope.prefix()), list(second, scope.prefix()));
        for (Difference next = all.next(); next != null; next = all.next()) {
            if (!scope.isInDirectory(next.key())) {
                return next.key();
            }
        }
        return null;
    }

    Differences compare(BalsaClient client, RevisionView first, RevisionView second) {
        return new Differences(entries(client, first), entries(client, second));
    }

    /** Returns the single key if neither the store nor its history knows it, and otherwise null. */
    @Nullable
    String unknownKey(BalsaClient client) {
        return key != null
                        && client.history()
                                .versionsPage(Key.of(key), 1, null)
                                .items()
                                .isEmpty()
                ? key
                : null;
    }

    private Iterator<KeyValue> entries(BalsaClient client, RevisionView view) {
        if (key != null) {
            return entry(client, view, key).stream().iterator();
        }
        return list(view, Objects.requireNonNull(prefix()));
    }

    private static Iterator<KeyValue> list(RevisionView view, String prefix) {
        return view.list(ListQuery.prefix(prefix).withPageSize(PAGE_SIZE)).iterator();
    }

    /**
     * Reads a key at the view's revision. If that revision is compacted, reads the key at the oldest retained revision
     * instead. That result is used only if the key was last written at or before the view's revision, so that the value
     * is the same at both. This fallback is needed because {@code balsa versions} lists such old versions.
     */
    private static Optional<KeyValue> entry(BalsaClient client, RevisionView view, String key) {
        try {
            return view.get(key);
        } catch (CompactedException compacted) {
            return Optional.of(client.at(Math.max(0, compacted.oldest()))
                    .get(key)
                    .filter(oldest -> oldest.modRevision() <= view.revision())
                    .orElseThrow(() -> compacted));
        }
    }
}
