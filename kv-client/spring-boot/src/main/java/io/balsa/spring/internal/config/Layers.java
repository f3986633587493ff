package io.balsa.spring.internal.config;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * The documents of a slot as two property sources, whatever their number. Spring Cloud's refresh replaces sources by
 * name and removes none, so a source for each document would outlive its file.
 *
 * @param effective what binding uses: each list, and each name in any spelling, from the first document that has it
 * @param overridden the rest, which a lookup by exact name or a map with numeric keys can still reach
 */
record Layers(Map<String, Object> effective, Map<String, Object> overridden) {
    /** Spring Boot would apply one document's condition to all. */
    private static final ConfigurationPropertyName CONDITIONS = ConfigurationPropertyName.of("spring.config.activate");

    /** @param documents the active documents, highest precedence first */
    static Layers of(List<EnumerablePropertySource<?>> documents) {
        Layers layers = new Layers(new LinkedHashMap<>(), new LinkedHashMap<>());
        Map<ConfigurationPropertyName, PropertySource<?>> owners = new HashMap<>();
        for (EnumerablePropertySource<?> document : documents) {
            for (String name : document.getPropertyNames()) {
                ConfigurationPropertyName root = root(name);
                Object value = document.getProperty(name);
                if (value != null && !CONDITIONS.isAncestorOf(root)) {
                    boolean isFirst =
                            owners.computeIfAbsent(root, _ -> document).equals(document);
                    (isFirst ? layers.effective : layers.overridden)
                            .putIfAbsent(name, OriginTrackedValue.of(value, OriginLookup.getOrigin(document, name)));
                }
            }
        }
        return layers;
    }

    /** Returns what a property overrides as a whole: its outermost list, or else itself in any spelling. */
    static ConfigurationPropertyName root(String property) {
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(property, '.');
        int length = 0;
        while (length < name.getNumberOfElements() && !name.isNumericIndex(length)) {
            length++;
        }
        return name.chop(length);
    }
}
