package io.balsa.spring.internal.config;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * The position of imported files among the property sources. An import has two, because Spring Boot gives
 * profile-specific files a different precedence.
 *
 * @param location one location, or a group of them
 * @param names the values of {@code spring.config.name}
 */
record Slot(ConfigDataLocation location, List<String> names, boolean isProfileSpecific) {
    static final String SCHEME = "balsa:";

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

    /** Returns the name, which is the same for all spellings of a location, but differs in a bootstrap context. */
    String name() {
        return Stream.of(location.split())
                        .map(part -> StringUtils.trimTrailingCharacter(part.getValue(), '/'))
                        .collect(Collectors.joining(";"))
                + (names.equals(List.of(Location.DEFAULT_NAME)) ? "" : " " + names)
                + (isProfileSpecific ? " (profiles)" : "");
    }

    /** Returns the names of the property sources, one for each of the {@link Layers}. */
    List<String> sourceNames() {
        return List.of(name(), name() + " (overridden)");
    }

    /** Returns the locations of the group, highest precedence first. */
    List<Location> locations(List<String> extensions) {
        List<Location> locations = new ArrayList<>();
        for (ConfigDataLocation part : location.split()) {
            locations.addFirst(Location.of(part, names, extensions));
        }
        return locations;
    }
}
