package io.balsa.spring.internal.config;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.core.env.EnumerablePropertySource;

/**
 * The parsed files of one revision.
 *
 * @param files the keys of the files, highest precedence first
 * @param fallbacks those of the files that {@code spring.config.name} does not select
 * @param replaced the keys of the {@code application} files that are left out for those that it selects
 * @param documents the active documents of each slot, both with the highest precedence first
 */
record Version(
        long revision,
        List<String> files,
        List<String> fallbacks,
        List<String> replaced,
        List<List<EnumerablePropertySource<?>>> documents) {
    /** Returns the names of the properties that were added, changed, moved to another document or removed. */
    Set<String> changesSince(Version previous) {
        Map<String, Map<String, String>> before = previous.definitions();
        Map<String, Map<String, String>> after = definitions();
        Set<String> names = new TreeSet<>(before.keySet());
        names.addAll(after.keySet());
        names.removeIf(name -> Objects.equals(before.get(name), after.get(name)));
        return Collections.unmodifiableSet(names);
    }

    /** Returns each property's values by document. Overridden ones count, because a list is bound from one document. */
    private Map<String, Map<String, String>> definitions() {
        Map<String, Map<String, String>> definitions = new HashMap<>();
        documents.stream().flatMap(List::stream).forEach(document -> {
            for (String name : document.getPropertyNames()) {
                definitions
                        .computeIfAbsent(name, unused -> new HashMap<>())
                        .put(document.getName(), String.valueOf(document.getProperty(name)));
            }
        });
        return definitions;
    }
}
