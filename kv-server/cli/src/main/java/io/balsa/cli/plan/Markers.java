package io.balsa.cli.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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
    private final Map<Key, KeyValue> existing = new HashMap<>();

    /** Prepares a change of the keys with a prefix. It takes over the markers of the changes that it completes. */
    public Markers(String prefix, List<IncompleteChange> completed) {
        this.prefix = prefix;
        completed.forEach(change -> change.markers().forEach(marker -> existing.put(marker.key(), marker)));
    }

    public static boolean isMarker(Key key) {
        String text = key.text();
        return text != null && text.endsWith(SUFFIX);
    }

    /** Returns the directory that contains a file, or that a marker marks, with a trailing slash. */
    public static String directoryOf(Key key) {
        String text = Objects.requireNonNullElse(key.text(), "");
        return text.substring(0, (isMarker(key) ? text.length() - SUFFIX.length() : text.lastIndexOf('/')) + 1);
    }

    /** Returns the innermost directory that contains a key and, unless it is null, another directory. */
    public static String commonDirectory(@Nullable String other, Key key) {
        String directory = directoryOf(key);
        String common = other == null ? directory : other;
        while (!directory.startsWith(common)) {
            common = common.substring(0, common.lastIndexOf('/', common.length() - 2) + 1);
        }
        return common;
    }

    public static Key rootOf(String prefix) {
        return Key.of((prefix.endsWith("/") ? prefix.substring(0, prefix.length() - 1) : prefix) + SUFFIX);
    }

    /** Returns whether this change takes over an earlier one. */
    public boolean exist() {
        return !existing.isEmpty();
    }

    /** Returns the value that a marker had before this change, or null if it is new. */
    byte @Nullable [] earlierValue(Key key) {
        KeyValue earlier = existing.get(key);
        return earlier == null ? null : earlier.valueBytes();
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
        existing.forEach((key, marker) -> revisions.put(key, marker.modRevision()));
        return revisions;
    }
}
