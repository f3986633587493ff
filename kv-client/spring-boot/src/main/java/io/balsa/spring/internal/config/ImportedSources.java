package io.balsa.spring.internal.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;

/**
 * Puts a {@link Version} into the environment in one step.
 *
 * <p>Each document needs its own property source for Spring's precedence rules to apply, but the environment can replace
 * only one source at a time. A single write therefore makes all old sources forward to the new version before any is
 * replaced. That also updates child contexts, which keep the sources that they have copied.
 */
final class ImportedSources {
    private record Generation(long number, Version version) {}

    private final List<Slot> slots;
    private volatile Generation current;
    /** The names of each slot's sources. Only one thread installs at a time. */
    private final Map<Slot, List<String>> installed = new HashMap<>();

    ImportedSources(List<Slot> slots) {
        this.slots = slots;
        current = new Generation(0, new Version(0, List.of(), Collections.nCopies(slots.size(), List.of())));
    }

    Version version() {
        return current.version();
    }

    void install(Version version, MutablePropertySources sources) {
        long number = current.number() + 1;
        current = new Generation(number, version);
        for (int index = 0; index < slots.size(); index++) {
            Slot slot = slots.get(index);
            List<String> old = installed.getOrDefault(slot, List.of());
            List<EnumerablePropertySource<?>> documents = version.documents().get(index);
            if (documents.isEmpty()) {
                documents = List.of(slot); // A slot without files also needs a source that can forward.
            }
            List<String> names = new ArrayList<>();
            for (EnumerablePropertySource<?> document : documents) {
                Source source = new Source(document, number, index);
                sources.addBefore(old.isEmpty() ? slot.getName() : old.get(0), source);
                names.add(source.getName());
            }
            old.forEach(sources::remove);
            installed.put(slot, names);
        }
    }

    private final class Source extends EnumerablePropertySource<Object> implements OriginLookup<String> {
        private final List<EnumerablePropertySource<?>> own;
        private final long generation;
        private final int slot;

        Source(EnumerablePropertySource<?> document, long generation, int slot) {
            super(document.getName() + " (version " + generation + ")");
            this.own = List.of(document);
            this.generation = generation;
            this.slot = slot;
        }

        /** Includes the higher slots when forwarding, because a lookup may have passed them before the switch. */
        private List<EnumerablePropertySource<?>> documents() {
            Generation now = current;
            return now.number() == generation
                    ? own
                    : now.version().documents().stream()
                            .limit(slot + 1L)
                            .flatMap(List::stream)
                            .toList();
        }

        @Override
        public @Nullable Object getProperty(String property) {
            for (EnumerablePropertySource<?> document : documents()) {
                Object value = document.getProperty(property);
                if (value != null) {
                    return value;
                }
            }
            return null;
        }

        @Override
        public boolean containsProperty(String property) {
            return getProperty(property) != null;
        }

        @Override
        public String[] getPropertyNames() {
            List<EnumerablePropertySource<?>> documents = documents();
            return documents.size() == 1
                    ? documents.get(0).getPropertyNames()
                    : documents.stream()
                            .flatMap(document -> Stream.of(document.getPropertyNames()))
                            .distinct()
                            .toArray(String[]::new);
        }

        @Override
        public @Nullable Origin getOrigin(String property) {
            return documents().stream()
                    .filter(document -> document.containsProperty(property))
                    .findFirst()
                    .map(document -> OriginLookup.getOrigin(document, property))
                    .orElse(null);
        }
    }
}
