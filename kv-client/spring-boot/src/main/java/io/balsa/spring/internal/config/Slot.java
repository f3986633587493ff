package io.balsa.spring.internal.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * The position of imported files among the property sources, where an empty source marks it. An import has two, because
 * Spring Boot gives profile-specific files a different precedence.
 *
 * @param location one location, or a group of them
 * @param names the values of {@code spring.config.name}
 */
record Slot(ConfigDataLocation location, List<String> names, boolean isProfileSpecific) {
    static final String SCHEME = "balsa:";

    /**
     * The latest slot for each marker name, which is all that a post-processor's copy retains. Each thread has its own,
     * because applications may start concurrently. A {@code ThreadLocal} would retain this class's loader.
     */
    private static final Map<Thread, Map<String, Slot>> MARKED = Collections.synchronizedMap(new WeakHashMap<>());

    Slot {
        for (ConfigDataLocation part : location.split()) {
            Assert.state(
                    part.hasPrefix(SCHEME),
                    "The group '" + location + "' mixes balsa: with other locations. Separate them with a comma");
            Assert.hasText(
                    StringUtils.trimTrailingCharacter(part.getNonPrefixedValue(SCHEME), '/'),
                    "The import '" + location + "' needs a key prefix, such as balsa:config/orders");
        }
    }

    /** Returns the slots of an environment, highest precedence first. */
    static List<Slot> in(ConfigurableEnvironment environment) {
        Map<String, Slot> marked = MARKED.getOrDefault(Thread.currentThread(), Map.of());
        return environment.getPropertySources().stream()
                .flatMap(source -> Stream.ofNullable(marked.get(source.getName())))
                .toList();
    }

    /** Returns the name of the marker, which is the same for all spellings of a location. */
    String name() {
        return Stream.of(location.split())
                        .map(part -> StringUtils.trimTrailingCharacter(part.getValue(), '/'))
                        .collect(Collectors.joining(";"))
                + qualifier()
                + (isProfileSpecific ? " (profiles)" : " (position)");
    }

    /** Returns what distinguishes this slot's sources from those of a bootstrap context that has the same import. */
    String qualifier() {
        return names.equals(List.of(Location.DEFAULT_NAME)) ? "" : " " + names;
    }

    /**
     * Returns the marker. It has the type of a local file, which Spring Cloud requires to preserve its position. It stands
     * for the files in the {@link Run} of a post-processor that precedes their loading.
     */
    PropertySource<?> marker() {
        // The location's origin would retain the application's class loader.
        ConfigDataLocation withoutOrigin = Objects.requireNonNull(ConfigDataLocation.of(location.toString()));
        MARKED.computeIfAbsent(Thread.currentThread(), thread -> new HashMap<>())
                .put(name(), new Slot(withoutOrigin, names, isProfileSpecific));
        return SourceView.source(name(), () -> SourceView.of(null));
    }

    /** Returns the locations of the group, highest precedence first. */
    List<Location> locations(List<String> extensions) {
        List<Location> locations = new ArrayList<>();
        for (ConfigDataLocation part : location.split()) {
            locations.add(0, Location.of(part, names, extensions));
        }
        return locations;
    }
}
