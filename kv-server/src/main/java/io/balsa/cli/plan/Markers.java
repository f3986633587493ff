package io.balsa.cli.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The keys that tell readers of files to wait, because a change of several transactions is incomplete (ADR 47).
 *
 * <p>Each directory with a changed file gets a marker, because a reader may see only that directory. The marker of the prefix
 * itself is the <em>root</em>. Every transaction compares and rewrites it, so only one command can continue a change.
 */
public final class Markers {
    /** No file can have this name, so a {@code pull} that knows nothing of markers also waits. */
    public static final String SUFFIX = "/..balsa/incomplete";

    private final String prefix;
    private final List<KeyValue> existing;
    private final long firstRevision;
    private final long lastRevision;

    /**
     * Prepares a change of the keys with a prefix. It takes over the markers among {@code entries}.
     *
     * @throws IOException if one of them belongs to a change of a wider prefix, which this one cannot complete
     */
    public Markers(String prefix, Collection<KeyValue> entries) throws IOException {
        this.prefix = prefix;
        this.existing = entries.stream().filter(entry -> isMarker(entry.key())).toList();
        this.firstRevision =
                existing.stream().mapToLong(KeyValue::createRevision).min().orElse(Long.MAX_VALUE);
        this.lastRevision =
                existing.stream().mapToLong(KeyValue::modRevision).max().orElse(0);
        for (KeyValue marker : existing) {
            if (prefix.startsWith(marker.valueText()) && !prefix.equals(marker.valueText())) {
                throw new IOException(describe(marker) + "; wait for it, repeat it, or roll back that prefix");
            }
        }
    }

    public static boolean isMarker(Key key) {
        String text = key.text();
        return text != null && text.endsWith(SUFFIX);
    }

    public static String describe(KeyValue marker) {
        return "a push or rollback of '" + Values.escaped(marker.valueText()) + "' is incomplete";
    }

    /** Returns the directory that contains a file, or that a marker marks, with a trailing slash. */
    public static String directoryOf(Key key) {
        String text = Objects.requireNonNullElse(key.text(), "");
        return text.substring(0, (isMarker(key) ? text.length() - SUFFIX.length() : text.lastIndexOf('/')) + 1);
    }

    public static Key rootOf(String prefix) {
        return Key.of((prefix.endsWith("/") ? prefix.substring(0, prefix.length() - 1) : prefix) + SUFFIX);
    }

    /** Returns whether an earlier change is incomplete. */
    public boolean exist() {
        return !existing.isEmpty();
    }

    /** Returns whether an entry was written between the first and the last transaction of the incomplete change. */
    public boolean cover(KeyValue entry) {
        return firstRevision <= entry.modRevision() && entry.modRevision() <= lastRevision;
    }

    Key root() {
        return rootOf(prefix);
    }

    byte[] value() {
        return prefix.getBytes(UTF_8);
    }

    /** Returns the markers that a plan needs or takes over, each with its current revision, or 0 if it is new. */
    SortedMap<Key, Long> revisionsFor(WritePlan plan) throws IOException {
        SortedMap<Key, Long> revisions = new TreeMap<>();
        revisions.put(root(), 0L);
        plan.forEach(write -> {
            String key = write.key().text();
            if (key != null && key.lastIndexOf('/') >= prefix.length()) {
                revisions.put(Key.of(key.substring(0, key.lastIndexOf('/')) + SUFFIX), 0L);
            }
        });
        existing.forEach(marker -> revisions.put(marker.key(), marker.modRevision()));
        return revisions;
    }
}
