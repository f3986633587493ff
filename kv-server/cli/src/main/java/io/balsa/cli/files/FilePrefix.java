package io.balsa.cli.files;

import io.balsa.cli.plan.Markers;
import io.balsa.cli.plan.Values;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The prefix under which a directory's files are stored.
 *
 * @param text ends with one slash, so that {@code web} never selects {@code web2/a}
 */
public record FilePrefix(String text) {
    private static final int PAGE_SIZE = 1_000;

    /** Parses a prefix with or without a trailing slash. An empty one usually comes from an unset variable. */
    public static final class Converter implements ITypeConverter<FilePrefix> {
        @Override
        public FilePrefix convert(String argument) {
            String bare = argument.replaceFirst("/+\\z", "");
            if (bare.isEmpty()) {
                throw new TypeConversionException("expected a prefix such as config/web, not '" + argument + "'");
            }
            return new FilePrefix(bare + "/");
        }
    }

    public Key key(String name) {
        return Key.of(text + name);
    }

    /** Returns false for a marker, and for a folder key as in Consul: an empty value whose key ends with a slash. */
    public static boolean isFile(KeyValue entry) {
        String key = entry.key().text();
        boolean isFolder = key != null && key.endsWith("/") && !entry.value().hasRemaining();
        return !isFolder && !Markers.isMarker(entry.key());
    }

    public SizeLimit newLimit() {
        return new SizeLimit("the prefix '" + text + "'");
    }

    /**
     * Lists the entries in key order. They include all completed writes, but need not be of one revision.
     *
     * @throws IOException as soon as they exceed the {@link SizeLimit}
     */
    public List<KeyValue> list(BalsaClient client) throws IOException {
        SizeLimit limit = newLimit();
        List<KeyValue> entries = new ArrayList<>();
        ListQuery query = ListQuery.prefix(text).withPageSize(PAGE_SIZE);
        Iterator<KeyValue> listing = client.scan(query, CallOption.consistency(Consistency.LINEARIZABLE))
                .iterator();
        while (listing.hasNext()) {
            KeyValue next = listing.next();
            limit.add(next);
            entries.add(next);
        }
        return entries;
    }

    /**
     * Returns entries of this prefix by their file names, without markers and folder keys.
     *
     * @throws IOException if a key cannot be a file
     */
    public SortedMap<String, KeyValue> byName(Collection<KeyValue> entries) throws IOException {
        SortedMap<String, KeyValue> files = new TreeMap<>();
        for (KeyValue file : entries) {
            if (!isFile(file)) {
                continue;
            }
            String key = file.key().text();
            if (key == null) {
                throw notAFile(file.key(), "it is not valid UTF-8");
            }
            String name = key.substring(text.length());
            String problem = FileNames.problem(name);
            if (problem != null) {
                throw notAFile(file.key(), problem);
            }
            files.put(name, file);
        }
        for (String name : files.keySet()) {
            for (String parent : FileNames.parents(name)) {
                if (files.containsKey(parent)) {
                    throw notAFile(key(parent), "'" + Values.escaped(text + name) + "' needs it as a directory");
                }
            }
        }
        return files;
    }

    private static IOException notAFile(Key key, String reason) {
        return new IOException("the key '" + Values.escaped(key.toString()) + "' cannot be a file: " + reason);
    }
}
