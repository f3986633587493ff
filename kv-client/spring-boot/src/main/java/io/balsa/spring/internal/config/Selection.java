package io.balsa.spring.internal.config;

import io.balsa.client.Watched;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.Assert;

/**
 * The keys that an application follows.
 *
 * @param files the keys of the files that it imports if they exist
 */
record Selection(List<Location> locations, Set<String> files, Set<String> markers) {
    /** Exists in a directory while a push or rollback of several transactions changes the files in it. */
    private static final String MARKER = "..balsa/incomplete";
    /** The servers' limit on the keys and prefixes of a watch. */
    private static final int SELECTORS_MAX = 16;

    static Selection of(List<Location> locations, Set<String> files) {
        Set<String> markers = directories(locations).stream()
                .map(directory -> directory + MARKER)
                .collect(Collectors.toUnmodifiableSet());
        return new Selection(locations, files, markers);
    }

    private static List<String> stems(List<Location> locations) {
        return locations.stream()
                .flatMap(location -> location.allStems().stream())
                .distinct()
                .toList();
    }

    private static List<String> directories(List<Location> locations) {
        return stems(locations).stream()
                .map(stem -> stem.substring(0, stem.lastIndexOf('/') + 1))
                .distinct()
                .toList();
    }

    /** Returns a watch of the files and markers. It includes the rest of their directories only if it must. */
    Watched complete() {
        Assert.state(
                markers.size() <= SELECTORS_MAX,
                "An application can import at most " + SELECTORS_MAX + " balsa: prefixes");
        List<String> stems = stems(locations);
        if (stems.size() + markers.size() > SELECTORS_MAX) {
            return prefixes(directories(locations));
        }
        return markers.stream().map(Watched::key).reduce(prefixes(stems), Watched::and);
    }

    /** Returns a watch for a role that may watch only {@code PREFIX/application}, which was enough for 0.7.0. */
    Watched restricted() {
        List<String> stems = defaultStems();
        return stems.size() > SELECTORS_MAX ? complete() : prefixes(stems);
    }

    /** Describes the consequences of the {@link #restricted} watch. */
    String restriction() {
        List<String> unseen = Stream.concat(
                        markers.stream().sorted(),
                        stems(locations).stream()
                                .filter(stem -> !defaultStems().contains(stem))
                                .map(stem -> stem + "*"))
                .toList();
        return "the import ignores " + String.join(", ", unseen)
                + ", and may get a part of a large push. Grant the watch" + " permission on "
                + String.join(", ", directories(locations)) + ", and restart the application";
    }

    private List<String> defaultStems() {
        return locations.stream().map(Location::defaultStem).distinct().toList();
    }

    private static Watched prefixes(Collection<String> prefixes) {
        return prefixes.stream().map(Watched::prefix).reduce(Watched::and).orElseThrow();
    }
}
