package io.balsa.spring.internal.config;

import io.balsa.client.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;

/** Determines which keys an application imports, and turns a snapshot of them into a {@link Version}. */
final class ImportedFiles {
    /** Both with the highest precedence first. */
    private final Map<Slot, List<Location.File>> filesBySlot = new LinkedHashMap<>();

    private final Map<Location, List<Location.File>> filesByLocation = new LinkedHashMap<>();
    private final FileParser parser;
    /** The parser of each slot of a bootstrap context, which can have other profiles. */
    private final Map<Slot, FileParser> bootstrapParsers = new HashMap<>();

    ImportedFiles(List<Slot> slots, Environment environment, @Nullable ClassLoader classLoader) {
        parser = new FileParser(environment, classLoader);
        List<String> profiles = new ArrayList<>();
        String[] active = environment.getActiveProfiles();
        for (String profile : active.length > 0 ? active : environment.getDefaultProfiles()) {
            profiles.add(0, "-" + profile);
        }
        for (Slot slot : slots) {
            List<Location.File> files = new ArrayList<>();
            List<Location> locations = slot.locations(parser.extensions());
            // Within a group, the profile counts more than the location.
            for (String variant : slot.isProfileSpecific() ? profiles : List.of("")) {
                for (Location location : locations) {
                    List<Location.File> ofLocation = location.files(variant);
                    for (Location.File file : ofLocation) {
                        // A file that a group names twice has the lower position.
                        files.removeIf(higher -> higher.key().equals(file.key()));
                        files.add(file);
                    }
                    List<Location.File> known = filesByLocation.computeIfAbsent(location, unused -> new ArrayList<>());
                    known.addAll(ofLocation);
                }
            }
            filesBySlot.put(slot, files);
        }
    }

    /** Adds the slots of a bootstrap context, with the lowest precedence. */
    void absorb(ImportedFiles other) {
        other.filesBySlot.forEach((slot, files) -> {
            if (filesBySlot.keySet().stream().noneMatch(own -> own.name().equals(slot.name()))) {
                filesBySlot.put(slot, files);
                bootstrapParsers.put(slot, other.parser);
            }
        });
        other.filesByLocation.forEach(filesByLocation::putIfAbsent);
    }

    Selection selection() {
        return new Selection(
                filesByLocation.keySet(), filesBySlot.values().stream().flatMap(List::stream));
    }

    /** Describes what a version lacks if a slot's import is mandatory. */
    Optional<String> missing(Slot slot, Version version) {
        List<Location> locations = slot.locations(parser.extensions());
        for (Location location : locations) {
            String key = location.isFile() ? location.files("").get(0).key() : null;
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
                        location.stems().get(0) + "*", "is missing, as in a new, empty cluster; push the files again");
            }
        }
        Set<String> found = new LinkedHashSet<>();
        Map<Slot, List<PropertySource<?>>> documents = new LinkedHashMap<>();
        Set<String> foundInBootstrap = new HashSet<>();
        filesBySlot.forEach((slot, files) -> {
            FileParser own = bootstrapParsers.getOrDefault(slot, parser);
            List<PropertySource<?>> ofSlot = new ArrayList<>();
            for (Location.File file : files) {
                KeyValue stored = snapshot.files().get(file.key());
                if (stored == null) {
                    continue;
                }
                // Spring loads a file once in each context.
                boolean isNew = found.add(file.key());
                boolean isInBootstrap = bootstrapParsers.containsKey(slot);
                if (isInBootstrap ? foundInBootstrap.add(file.key()) : isNew) {
                    ofSlot.addAll(own.parse(file.key(), file.extension(), stored.valueBytes()));
                }
            }
            documents.put(slot, ofSlot);
        });
        return new Version(snapshot.revision(), List.copyOf(found), documents);
    }
}
