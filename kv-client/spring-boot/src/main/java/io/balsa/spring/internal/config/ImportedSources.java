package io.balsa.spring.internal.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.function.SingletonSupplier;

/**
 * Puts a {@link Version}, and what post-processors derive from it, into the environment in one step.
 *
 * <p>Each document needs its own property source for Spring's precedence rules to apply, but the environment can replace
 * only one source at a time. A single write therefore makes all old sources forward to the new version before any is
 * replaced. That also updates child contexts, which keep the sources that they have copied.
 */
final class ImportedSources {
    /**
     * The unprocessed sources of a version, which show their own documents until a later generation is installed.
     *
     * @param sources the sources of each slot by the name of its marker, both with the highest precedence first
     */
    record Generation(long number, Version version, Map<String, List<PropertySource<?>>> sources) {
        List<String> names() {
            return sources.values().stream()
                    .flatMap(List::stream)
                    .map(PropertySource::getName)
                    .toList();
        }
    }

    /**
     * A change to the environment.
     *
     * @param order the names of all sources after the change, highest precedence first
     * @param results the generation's sources after post-processing, and those that post-processors add, by name
     * @param derived the sources other than the generation's that change, by name, with null for those to remove
     * @param keepsWrappers whether the old sources stay and forward, because their wrappers cannot be recreated
     */
    record Plan(
            Generation generation,
            List<String> order,
            Map<String, PropertySource<?>> results,
            Map<String, @Nullable PropertySource<?>> derived,
            boolean keepsWrappers) {}

    /** @param forwarded the processed content for the old sources of each slot, and for each old derived source */
    private record State(Generation generation, Map<String, Supplier<SourceView.Content>> forwarded) {}

    private final List<Slot> slots;
    private volatile State current;
    /** The object that has absorbed this one, or else this one. */
    private volatile ImportedSources owner = this;
    /** The marker of each installed source, by their names. Only one thread installs at a time. */
    private final Map<String, String> installed = new HashMap<>();

    ImportedSources(List<Slot> slots) {
        this.slots = new ArrayList<>(slots);
        Map<String, List<PropertySource<?>>> none = new LinkedHashMap<>();
        slots.forEach(slot -> none.put(slot.name(), List.of()));
        Version empty = new Version(0, List.of(), List.of(), List.of(), Collections.nCopies(slots.size(), List.of()));
        current = new State(new Generation(0, empty, none), Map.of());
    }

    Generation generation() {
        return current.generation();
    }

    Version version() {
        return generation().version();
    }

    boolean has(Slot slot) {
        return generation().sources().containsKey(slot.name());
    }

    boolean isInstalled(String name) {
        return installed.containsKey(name);
    }

    Generation prepare(Version version) {
        long number = generation().number() + 1;
        Map<String, List<PropertySource<?>>> sources = new LinkedHashMap<>();
        for (int index = 0; index < slots.size(); index++) {
            Slot slot = slots.get(index);
            List<PropertySource<?>> ofSlot = new ArrayList<>();
            for (PropertySource<?> document : version.documents().get(index)) {
                String name = document.getName() + slot.qualifier() + " (version " + number + ")";
                ofSlot.add(view(name, document, number, slot.name()));
            }
            if (ofSlot.isEmpty()) { // A slot without files also needs a source that can forward.
                ofSlot.add(view(slot.name() + " (version " + number + ")", null, number, slot.name()));
            }
            sources.put(slot.name(), ofSlot);
        }
        return new Generation(number, version, sources);
    }

    /** Returns a source that shows {@code own} up to a generation, and then what is forwarded to {@code position}. */
    private PropertySource<?> view(String name, @Nullable PropertySource<?> own, long lastGeneration, String position) {
        SourceView.Content content = SourceView.of(own);
        return SourceView.source(name, () -> {
            State now = owner.current;
            Supplier<SourceView.Content> forwarded =
                    now.generation().number() > lastGeneration ? now.forwarded().get(position) : null;
            return forwarded == null ? content : forwarded.get();
        });
    }

    /** Adds the current, unprocessed sources to those of their slots that an environment has. */
    void share(MutablePropertySources target) {
        generation().sources().forEach((marker, sources) -> {
            for (PropertySource<?> source : sources) {
                if (target.contains(marker) && !target.contains(source.getName())) {
                    target.addBefore(marker, source);
                }
            }
        });
    }

    /** Makes a derived source forward after the next change, also in the child contexts that copy it until then. */
    void follow(String name, MutablePropertySources sources) {
        PropertySource<?> source = sources.get(name);
        if (source != null) {
            sources.replace(name, view(name, source, generation().number(), name));
        }
    }

    /** Adds the first files to an environment whose post-processors are yet to run. */
    void installFirst(Version version, MutablePropertySources sources) {
        current = new State(prepare(version), Map.of());
        share(sources);
        recordInstalled();
    }

    /** Takes over the first files of a bootstrap context, which have the lowest precedence. */
    void absorb(ImportedSources other) {
        Map<String, List<PropertySource<?>>> sources =
                new LinkedHashMap<>(generation().sources());
        List<List<EnumerablePropertySource<?>>> documents =
                new ArrayList<>(version().documents());
        for (int index = 0; index < other.slots.size(); index++) {
            Slot slot = other.slots.get(index);
            if (!has(slot)) {
                slots.add(slot);
                sources.put(slot.name(), other.generation().sources().getOrDefault(slot.name(), List.of()));
                documents.add(other.version().documents().get(index));
            }
        }
        Version own = version();
        List<String> files = Stream.concat(own.files().stream(), other.version().files().stream())
                .distinct()
                .toList();
        Version both = new Version(own.revision(), files, own.fallbacks(), own.replaced(), documents);
        current = new State(new Generation(generation().number(), both, sources), Map.of());
        recordInstalled();
        other.owner = this;
    }

    private void recordInstalled() {
        generation()
                .sources()
                .forEach((marker, added) -> added.forEach(source -> installed.put(source.getName(), marker)));
    }

    void install(Plan plan, MutablePropertySources sources) {
        long last = generation().number();
        List<String> old = plan.keepsWrappers() ? List.of() : List.copyOf(installed.keySet());
        // First, everything that will change becomes a view of its old content. A post-processor's copy is none yet.
        for (String name : old) {
            PropertySource<?> source = sources.get(name);
            if (source != null && !SourceView.isUnwrapped(source)) {
                sources.replace(name, view(name, source, last, Objects.requireNonNull(installed.get(name))));
            }
        }
        for (String name : plan.derived().keySet()) {
            if (sources.contains(name)) {
                follow(name, sources);
            } else if (plan.order().contains(name)) {
                put(view(name, null, last, name), plan.order(), sources);
            }
        }

        current = new State(plan.generation(), forwarded(plan));

        plan.derived().forEach((name, source) -> {
            if (source == null) {
                sources.remove(name);
            } else {
                put(source, plan.order(), sources);
            }
        });
        for (String name :
                plan.keepsWrappers() ? List.<String>of() : plan.generation().names()) {
            PropertySource<?> source = plan.results().get(name);
            if (source != null) {
                put(source, plan.order(), sources);
            }
        }
        old.forEach(sources::remove);
        old.forEach(installed::remove);
        recordInstalled(); // Even if they were not put in, because Spring Cloud's refresh may do that.
    }

    /** Puts a source at its position in an order. It is moved only if it must, because it is missing meanwhile. */
    private static void put(PropertySource<?> source, List<String> order, MutablePropertySources sources) {
        List<String> present = sources.stream().map(PropertySource::getName).toList();
        int position = order.indexOf(source.getName());
        int index = present.indexOf(source.getName());
        if (index >= 0 && Collections.disjoint(present.subList(0, index), order.subList(position, order.size()))) {
            sources.replace(source.getName(), source);
            return;
        }
        // Spring Boot's adapter of all other sources stays first.
        Stream<String> adapter = sources.stream()
                .limit(1)
                .filter(ConfigurationPropertySources::isAttachedConfigurationPropertySource)
                .map(PropertySource::getName);
        Stream.concat(adapter, order.subList(0, position).stream().filter(present::contains))
                .reduce((higher, lower) -> lower)
                .ifPresentOrElse(previous -> sources.addAfter(previous, source), () -> sources.addFirst(source));
    }

    /**
     * Returns what the old sources show from now on. That of a slot includes the higher slots, because a lookup may have
     * passed them before the switch, and the derived sources above it, which have the decrypted values.
     */
    private Map<String, Supplier<SourceView.Content>> forwarded(Plan plan) {
        Map<String, Supplier<SourceView.Content>> forwarded = new HashMap<>(current.forwarded());
        plan.derived().forEach((name, source) -> forwarded.put(name, SingletonSupplier.of(SourceView.of(source))));
        List<PropertySource<?>> higher = new ArrayList<>();
        for (String name : plan.order()) {
            PropertySource<?> source = plan.results().get(name);
            if (source != null) {
                higher.add(source);
            } else if (plan.generation().sources().containsKey(name)) {
                List<PropertySource<?>> visible = List.copyOf(higher);
                forwarded.put(name, SingletonSupplier.of(() -> SourceView.merge(visible)));
            }
        }
        return forwarded;
    }
}
