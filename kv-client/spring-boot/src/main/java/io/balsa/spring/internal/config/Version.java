package io.balsa.spring.internal.config;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.core.env.PropertySource;

/**
 * The parsed files of one revision.
 *
 * @param revision the revision of the store
 * @param files the keys of the files, highest precedence first
 * @param documents the active documents of each slot, both with the highest precedence first
 */
public record Version(long revision, List<String> files, Map<Slot, List<PropertySource<?>>> documents) {
    /** The absence of any import. */
    public static final Version NONE = new Version(0, List.of(), Map.of());

    /** Returns the names of the properties that were added, changed, moved to another document or removed. */
    Set<String> changesSince(Version previous) {
        return differences(previous.definitions(), definitions());
    }

    /** Returns the keys that have different values, or are in only one map. */
    static Set<String> differences(Map<String, ?> before, Map<String, ?> after) {
        Set<String> names = new TreeSet<>(before.keySet());
        names.addAll(after.keySet());
        names.removeIf(name -> Objects.equals(before.get(name), after.get(name)));
        return Collections.unmodifiableSet(names);
    }

    /** {@return each property's values by document} Overridden ones count, because a list is bound from one document. */
    public Map<String, Map<String, String>> definitions() {
        Map<String, Map<String, String>> definitions = new HashMap<>();
        documents.values().stream().flatMap(List::stream).forEach(document -> {
            for (String name : Sources.names(document)) {
                var values = definitions.computeIfAbsent(name, unused -> new HashMap<>());
                values.put(document.getName(), String.valueOf(document.getProperty(name)));
            }
        });
        return definitions;
    }
}
