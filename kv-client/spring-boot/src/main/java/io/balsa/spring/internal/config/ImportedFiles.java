package io.balsa.spring.internal.config;

import io.balsa.client.KeyValue;
import io.balsa.client.Watched;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;

/** Determines which keys an application imports, and turns a snapshot of them into a {@link Version}. */
final class ImportedFiles {
    private final Map<Slot, List<String>> keysBySlot = new LinkedHashMap<>();
    private final FileParser parser;

    ImportedFiles(List<Slot> slots, Environment environment, @Nullable ClassLoader classLoader) {
        parser = new FileParser(environment, classLoader);
        slots.forEach(slot -> keysBySlot.put(slot, slot.keys(environment, parser.extensions())));
    }

    Watched watched() {
        return keysBySlot.keySet().stream()
                .map(Slot::stem)
                .distinct()
                .map(Watched::prefix)
                .reduce(Watched::and)
                .orElseThrow();
    }

    Set<String> keys() {
        return keysBySlot.values().stream().flatMap(List::stream).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns whether any of the keys is a file of the import that a slot belongs to. */
    boolean importsAny(Slot slot, Collection<String> keys) {
        return keysBySlot.entrySet().stream()
                .filter(entry -> entry.getKey().stem().equals(slot.stem()))
                .flatMap(entry -> entry.getValue().stream())
                .anyMatch(keys::contains);
    }

    /**
     * Parses a snapshot.
     *
     * @throws UnusableConfigException if a file is invalid, or all files of an import have vanished without a deletion
     */
    Version parse(FileWatch.Snapshot snapshot, Version previous) {
        List<String> found = new ArrayList<>();
        List<List<EnumerablePropertySource<?>>> documents = new ArrayList<>();
        keysBySlot.forEach((slot, keys) -> {
            if (importsAny(slot, previous.files())
                    && !importsAny(slot, snapshot.files().keySet())
                    && !importsAny(slot, snapshot.deleted())) {
                throw new UnusableConfigException(
                        slot.stem() + "*", "is missing, as in a new, empty cluster; push the files again");
            }
            List<EnumerablePropertySource<?>> ofSlot = new ArrayList<>();
            for (String key : keys) {
                KeyValue file = snapshot.files().get(key);
                if (file != null) {
                    found.add(key);
                    ofSlot.addAll(parser.parse(key, file.valueBytes()));
                }
            }
            documents.add(ofSlot);
        });
        return new Version(snapshot.revision(), List.copyOf(found), documents);
    }
}
