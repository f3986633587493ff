package io.balsa.spring.internal.config;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Operations on property sources that Spring lacks. */
final class Sources {
    /** The source that post-processors share. They write into its map, or replace it with a merged one. */
    static final String DEFAULTS = "defaultProperties";

    private Sources() {}

    /** Returns the sources by name, highest precedence first, without Spring Boot's adapter of them. */
    static Map<String, PropertySource<?>> byName(MutablePropertySources all) {
        Map<String, PropertySource<?>> sources = new LinkedHashMap<>();
        all.forEach(source -> sources.put(source.getName(), source));
        sources.values().removeIf(ConfigurationPropertySources::isAttachedConfigurationPropertySource);
        return sources;
    }

    /** Returns an environment with some sources, its own copy of the default properties, and a model's profiles. */
    static ConfigurableEnvironment environment(Stream<PropertySource<?>> sources, ConfigurableEnvironment model) {
        StandardEnvironment result = new StandardEnvironment();
        MutablePropertySources all = result.getPropertySources();
        byName(all).keySet().forEach(all::remove);
        sources.map(one -> one.getName().equals(DEFAULTS) ? new MapPropertySource(DEFAULTS, values(one)) : one)
                .forEach(all::addLast);
        result.setDefaultProfiles(model.getDefaultProfiles());
        result.setActiveProfiles(model.getActiveProfiles());
        result.setConversionService(model.getConversionService());
        ConfigurationPropertySources.attach(result);
        return result;
    }

    static List<String> names(@Nullable PropertySource<?> source) {
        return source instanceof EnumerablePropertySource<?> listed ? List.of(listed.getPropertyNames()) : List.of();
    }

    /** Returns a mutable copy of the properties that a source lists. */
    static Map<String, Object> values(@Nullable PropertySource<?> source) {
        Map<String, Object> values = new LinkedHashMap<>();
        if (source != null) {
            names(source).forEach(name -> values.computeIfAbsent(name, source::getProperty));
        }
        return values;
    }

    @SuppressWarnings("ReferenceEquality") // Property sources are equal if their names are.
    static boolean isSame(@Nullable PropertySource<?> one, @Nullable PropertySource<?> other) {
        return one == other;
    }

    /** Puts a source at its position in an order. It is moved only if it must, because it is missing meanwhile. */
    static void put(PropertySource<?> source, List<String> order, MutablePropertySources all) {
        List<String> present = all.stream().map(PropertySource::getName).toList();
        int position = order.indexOf(source.getName());
        int index = present.indexOf(source.getName());
        if (index >= 0 && Collections.disjoint(present.subList(0, index), order.subList(position, order.size()))) {
            all.replace(source.getName(), source);
        } else if (Collections.disjoint(present, order.subList(position, order.size()))) {
            all.addLast(source); // Also below a source that the order lacks.
        } else {
            // Spring Boot's adapter of all other sources stays first.
            var top = all.stream().limit(1).filter(ConfigurationPropertySources::isAttachedConfigurationPropertySource);
            Stream<String> earlier = order.stream().limit(position).filter(present::contains);
            Stream.concat(top.map(PropertySource::getName), earlier)
                    .reduce((higher, lower) -> lower)
                    .ifPresentOrElse(previous -> all.addAfter(previous, source), () -> all.addFirst(source));
        }
    }
}
