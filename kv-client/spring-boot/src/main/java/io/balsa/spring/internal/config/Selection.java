package io.balsa.spring.internal.config;

import io.balsa.client.Watched;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.util.Assert;

/** The keys that an application follows. */
final class Selection {
    /** Exists in a directory while a push or rollback of several transactions changes the files in it. */
    private static final String MARKER = "..balsa/incomplete";
    /** The servers' limit on the keys and prefixes of a watch. */
    private static final int SELECTORS_MAX = 16;

    /** The keys of the files that it imports if they exist. */
    final List<String> files;

    final List<String> markers;
    private final List<String> stems;
    private final List<String> directories;

    Selection(Set<Location> locations, Stream<Location.File> possible) {
        files = distinct(possible.map(Location.File::key));
        stems = distinct(locations.stream().flatMap(location -> location.stems().stream()));
        directories = distinct(stems.stream().map(stem -> stem.substring(0, stem.lastIndexOf('/') + 1)));
        markers = distinct(directories.stream().map(directory -> directory + MARKER));
    }

    private static List<String> distinct(Stream<String> keys) {
        return keys.distinct().toList();
    }

    /** Returns a watch of the files and markers. It includes the rest of their directories only if it must. */
    Watched watched() {
        Assert.state(
                markers.size() <= SELECTORS_MAX,
                "An application can import at most " + SELECTORS_MAX + " balsa: prefixes");
        if (stems.size() + markers.size() > SELECTORS_MAX) {
            return prefixes(directories);
        }
        return markers.stream().map(Watched::key).reduce(prefixes(stems), Watched::and);
    }

    private static Watched prefixes(Collection<String> prefixes) {
        return prefixes.stream().map(Watched::prefix).reduce(Watched::and).orElseThrow();
    }
}
