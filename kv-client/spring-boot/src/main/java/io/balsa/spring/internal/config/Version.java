package io.balsa.spring.internal.config;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;

/**
 * The parsed files of one revision.
 *
 * @param files the keys of the files, highest precedence first
 * @param sources the content of the imported property sources by name, highest precedence first
 * @param definitions each property's values by document. Overridden ones count, because a list is bound from one.
 */
record Version(
        long revision,
        List<String> files,
        Map<String, MapPropertySource> sources,
        Map<String, Map<String, String>> definitions) {
    /** The absence of any import. */
    static final Version NONE = new Version(0, List.of(), Map.of(), Map.of());

    /** @param documents the active documents of each slot, both with the highest precedence first */
    static Version of(long revision, List<String> files, Map<Slot, List<EnumerablePropertySource<?>>> documents) {
        Version version = new Version(revision, files, new LinkedHashMap<>(), new HashMap<>());
        documents.forEach((slot, ofSlot) -> {
            Layers layers = Layers.of(ofSlot);
            version.add(slot.sourceNames().getFirst(), layers.effective());
            version.add(slot.sourceNames().get(1), layers.overridden());
            for (EnumerablePropertySource<?> document : ofSlot) {
                for (String name : document.getPropertyNames()) {
                    var values = version.definitions.computeIfAbsent(name, _ -> new HashMap<>());
                    values.put(document.getName(), String.valueOf(document.getProperty(name)));
                }
            }
        });
        return version;
    }

    private void add(String name, Map<String, Object> values) {
        sources.put(name, new OriginTrackedMapPropertySource(name, Collections.unmodifiableMap(values)));
    }

    /** Returns the properties of a source with their origins, or none if it is not an imported one. */
    Map<String, Object> content(String source) {
        MapPropertySource found = sources.get(source);
        return found == null ? Map.of() : found.getSource();
    }

    /** Returns the value with the highest precedence of each property. */
    Map<String, String> values() {
        Map<String, String> values = new HashMap<>();
        sources.keySet()
                .forEach(source -> content(source).forEach((name, one) -> values.putIfAbsent(name, one.toString())));
        return values;
    }

    /** Returns the names of the properties that were added, changed, moved to another document or removed. */
    Set<String> changesSince(Version previous) {
        return differences(previous.definitions, definitions);
    }

    /** Returns the keys that have different values, or are in only one map. */
    static Set<String> differences(Map<String, ?> before, Map<String, ?> after) {
        Set<String> names = new TreeSet<>(before.keySet());
        names.addAll(after.keySet());
        names.removeIf(name -> Objects.equals(before.get(name), after.get(name)));
        return Collections.unmodifiableSet(names);
    }
}
