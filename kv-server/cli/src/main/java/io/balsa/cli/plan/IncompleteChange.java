package io.balsa.cli.plan;

import io.balsa.cli.support.CommandText;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A push or rollback that is running or was interrupted, as far as its {@link Markers} show it. */
public final class IncompleteChange {
    private static final int PAGE_SIZE = 1_000;

    private final String prefix;
    private final List<KeyValue> markers;
    private final Set<String> directories;
    private final long firstRevision;
    private final long lastRevision;

    private IncompleteChange(String prefix, List<KeyValue> markers) {
        this.prefix = prefix;
        this.markers = markers;
        this.directories = markers.stream()
                .map(marker -> Markers.directoryOf(marker.key()))
                .collect(Collectors.toSet());
        this.firstRevision =
                markers.stream().mapToLong(KeyValue::createRevision).min().orElseThrow();
        this.lastRevision =
                markers.stream().mapToLong(KeyValue::modRevision).max().orElseThrow();
    }

    /** Returns the changes that have markers among these entries. */
    public static List<IncompleteChange> among(Collection<KeyValue> entries) {
        return entries.stream()
                .filter(entry -> Markers.isMarker(entry.key()))
                .collect(Collectors.groupingBy(KeyValue::valueText, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(change -> new IncompleteChange(change.getKey(), change.getValue()))
                .toList();
    }

    /**
     * Finds the newest revision, up to the given one, at which a prefix had no marker. The result is meant for advice, so the
     * search ends at a revision that cannot be read.
     */
    public static long lastCompleteRevision(BalsaClient client, String prefix, long revision) {
        OptionalLong start;
        try {
            start = client.at(revision)
                    .list(ListQuery.prefix(prefix).withoutValues().withPageSize(PAGE_SIZE))
                    .filter(entry -> Markers.isMarker(entry.key()))
                    .mapToLong(KeyValue::createRevision)
                    .min();
        } catch (BalsaException unreadable) {
            return revision;
        }
        return start.isEmpty() ? revision : lastCompleteRevision(client, prefix, start.getAsLong() - 1);
    }

    /** Returns the command that rolls back the files of a prefix, after asking for confirmation. */
    public static CommandText rollback(CommandText running, String prefix, long revision) {
        return running.other("rollback")
                .with("--files")
                .with("--prefix", prefix)
                .with("--to", Long.toString(revision));
    }

    List<KeyValue> markers() {
        return markers;
    }

    /** Returns the marked directories, each with a trailing slash. */
    public Set<String> directories() {
        return directories;
    }

    public boolean isWiderThan(String other) {
        return other.startsWith(prefix) && !other.equals(prefix);
    }

    public boolean isNarrowerThan(String other) {
        return prefix.startsWith(other) && !other.equals(prefix);
    }

    /** Returns whether a key lies under the prefix of this change. */
    public boolean contains(Key key) {
        String text = key.text();
        return text != null && text.startsWith(prefix);
    }

    /** Returns whether an entry lies in a marked directory, and was written between the first and the last transaction. */
    public boolean mayHaveWritten(KeyValue entry) {
        return directories.contains(Markers.directoryOf(entry.key()))
                && firstRevision <= entry.modRevision()
                && entry.modRevision() <= lastRevision;
    }

    public String describe() {
        return "a push or rollback of '" + Values.escaped(prefix) + "' is incomplete";
    }

    /** Returns the ways to end this change, for a message of the running command. */
    public String remedies(CommandText running) {
        long before = firstRevision - 1;
        return "if it was interrupted, repeat it; to undo it and every other change under that prefix after revision "
                + before + ", run: " + rollback(running, prefix, before);
    }
}
