package io.balsa.spring.internal.config;

import io.balsa.client.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;

/** Determines which keys an application imports, and turns a snapshot of them into a {@link Version}. */
final class ImportedFiles {
    /** The files of a slot, highest precedence first, and the parser for the profiles of its context. */
    private record Part(Slot slot, List<Location.File> files, FileParser parser) {}

    /** Highest precedence first. */
    private final List<Part> parts = new ArrayList<>();

    private final Map<Location, List<Location.File>> filesByLocation = new LinkedHashMap<>();
    private final @Nullable ClassLoader classLoader;
    private List<String> extensions = List.of();

    ImportedFiles(@Nullable ClassLoader classLoader) {
        this.classLoader = classLoader;
    }

    /** Adds the slots of a context, highest precedence first, above those of its bootstrap context. */
    void add(List<Slot> slots, Environment environment) {
        FileParser parser = new FileParser(environment, classLoader);
        extensions = parser.extensions();
        Set<String> keys = new HashSet<>();
        List<String> profiles = new ArrayList<>();
        String[] active = environment.getActiveProfiles();
        for (String profile : active.length > 0 ? active : environment.getDefaultProfiles()) {
            profiles.addFirst("-" + profile);
        }
        for (Slot slot : slots) {
            List<Location.File> files = new ArrayList<>();
            List<Location> locations = slot.locations(extensions);
            // Within a group, the profile counts more than the location.
            for (String variant : slot.isProfileSpecific() ? profiles : List.of("")) {
                for (Location location : locations) {
                    List<Location.File> ofLocation = location.files(variant);
                    for (Location.File file : ofLocation) {
                        // A file that a group names twice has the lower position.
                        files.removeIf(higher -> higher.key().equals(file.key()));
                        files.add(file);
                    }
                    List<Location.File> known = filesByLocation.computeIfAbsent(location, _ -> new ArrayList<>());
                    known.addAll(ofLocation);
                }
            }
            files.removeIf(file -> !keys.add(file.key())); // Spring loads a file once in each context.
            parts.add(slots.indexOf(slot), new Part(slot, files, parser));
        }
    }

    Selection selection() {
        return new Selection(filesByLocation.keySet(), parts.stream().flatMap(part -> part.files.stream()));
    }

    /** Describes what a version lacks if a slot's import is mandatory. */
    Optional<String> missing(Slot slot, Version version) {
        List<Location> locations = slot.locations(extensions);
        for (Location location : locations) {
            String key = location.isFile() ? location.files("").getFirst().key() : null;
            if (key != null && !location.isOptional() && !version.files().contains(key)) {
                return Optional.of("there is no key " + key);
            }
        }
        if (locations.stream().anyMatch(location -> hasAny(location, version.files()))) {
            return Optional.empty();
        }
        Stream<String> stems = locations.stream().flatMap(location -> location.stems().stream());
        String keys = stems.collect(Collectors.joining(".yml, "));
        return Optional.of("there is no key " + keys + ".yml or .properties, and none for an active profile");
    }

    private List<Location.File> files(Location location) {
        return filesByLocation.getOrDefault(location, List.of());
    }

    private boolean hasAny(Location location, Collection<String> keys) {
        return files(location).stream().anyMatch(file -> keys.contains(file.key()));
    }

    /**
     * Parses a snapshot.
     *
     * @throws UnusableConfigException if a file is invalid, or all files of an import have vanished without a deletion
     */
    Version parse(FileWatch.Snapshot snapshot, Version previous) {
        Set<String> existing = snapshot.files().keySet();
        for (Location location : filesByLocation.keySet()) {
            boolean isAccountedFor = hasAny(location, existing) || hasAny(location, snapshot.deleted());
            if (hasAny(location, previous.files()) && !isAccountedFor) {
                throw new UnusableConfigException(
                        location.stems().getFirst() + "*",
                        "is missing, as in a new, empty cluster; push the files again");
            }
        }
        Map<Slot, List<EnumerablePropertySource<?>>> documents = new LinkedHashMap<>();
        for (Part part : parts) {
            List<EnumerablePropertySource<?>> ofSlot = new ArrayList<>();
            for (Location.File file : part.files) {
                KeyValue stored = snapshot.files().get(file.key());
                if (stored != null) {
                    ofSlot.addAll(part.parser.parse(file.key(), file.extension(), stored.valueBytes()));
                }
            }
            documents.putIfAbsent(part.slot, ofSlot);
        }
        return Version.of(
                snapshot.revision(),
                selection().files.stream().filter(existing::contains).toList(),
                documents);
    }
}
