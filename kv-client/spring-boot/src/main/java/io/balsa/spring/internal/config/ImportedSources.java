package io.balsa.spring.internal.config;

import io.balsa.spring.internal.config.SourceView.Content;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
     * The unprocessed sources of a version, which show their own documents until another generation replaces them.
     *
     * @param sources the sources of each slot by the name of its marker, both with the highest precedence first
     */
    record Generation(long number, Version version, Map<String, List<PropertySource<?>>> sources) {}

    /**
     * A change from one list of sources to another, both by name.
     *
     * @param keepsWrappers whether the old imported sources stay and forward, because their wrappers cannot be recreated
     * @param restored what was forwarded before the change that this one reverts, if any
     */
    record Plan(
            Generation generation,
            Map<String, PropertySource<?>> before,
            Map<String, PropertySource<?>> after,
            boolean keepsWrappers,
            Map<String, Supplier<Content>> restored) {}

    /**
     * @param newest the highest number of any generation so far, which after a revert is not the current one's
     * @param forwarded the processed content for the other generations' sources of each slot, and for derived sources
     */
    private record State(Generation generation, long newest, Map<String, Supplier<Content>> forwarded) {}

    private static final String VERSION = " (version ";

    private volatile State current = new State(new Generation(0, Version.NONE, Map.of()), 0, Map.of());
    /** The object that has absorbed this one, or else this one. */
    private volatile ImportedSources owner = this;
    /** The marker of each installed source, by their names. Only one thread installs at a time. */
    private final Map<String, String> installed = new HashMap<>();

    /** Returns whether a name is that of any import's document. */
    static boolean isFile(String name) {
        return name.startsWith(Slot.SCHEME) && name.contains(VERSION);
    }

    Generation generation() {
        return current.generation();
    }

    Version version() {
        return generation().version();
    }

    boolean isInstalled(String name) {
        return installed.containsKey(name);
    }

    Generation prepare(Version version) {
        long number = current.newest + 1;
        Map<String, List<PropertySource<?>>> sources = new LinkedHashMap<>();
        version.documents().forEach((slot, documents) -> {
            List<PropertySource<?>> ofSlot = new ArrayList<>();
            String suffix = slot.qualifier() + VERSION + number + ")";
            documents.forEach(one -> ofSlot.add(view(one.getName() + suffix, one, number, slot.name())));
            if (ofSlot.isEmpty()) { // A slot without files also needs a source that can forward.
                ofSlot.add(view(slot.name() + VERSION + number + ")", null, number, slot.name()));
            }
            sources.put(slot.name(), ofSlot);
        });
        return new Generation(number, version, sources);
    }

    /** Returns a source that shows {@code own} for one generation, and then what is forwarded to {@code position}. */
    private PropertySource<?> view(String name, @Nullable PropertySource<?> own, long generation, String position) {
        Content content = SourceView.of(own);
        return SourceView.source(name, () -> {
            State now = owner.current;
            boolean isReplaced = generation != now.generation.number && generation <= now.newest;
            Supplier<Content> forwarded = isReplaced ? now.forwarded.get(position) : null;
            return forwarded == null ? content : forwarded.get();
        });
    }

    /** Returns a view of a derived source, which changes with the files also in the child contexts that copy it. */
    PropertySource<?> follow(String name, @Nullable PropertySource<?> source) {
        if (source == null || !current.forwarded.containsKey(name) || !SourceView.isBehind(source)) {
            publish(generation(), Map.of(name, SingletonSupplier.of(SourceView.of(source))));
        }
        return view(name, null, 0, name);
    }

    private void publish(Generation generation, Map<String, Supplier<Content>> changes) {
        Map<String, Supplier<Content>> forwarded = new HashMap<>(current.forwarded);
        forwarded.putAll(changes);
        current = new State(generation, Math.max(current.newest, generation.number), forwarded);
        generation.sources.forEach((marker, all) -> all.forEach(source -> installed.put(source.getName(), marker)));
    }

    /** Adds the first files to an environment. */
    void installFirst(Version version, MutablePropertySources all) {
        publish(prepare(version), Map.of());
        generation().sources.forEach((marker, ofSlot) -> ofSlot.forEach(source -> all.addBefore(marker, source)));
    }

    /** Takes over a version that has the same properties as the current one. */
    void relabel(Version version) {
        publish(new Generation(generation().number, version, generation().sources), Map.of());
    }

    /** Takes over the first files of a bootstrap context, which have the lowest precedence. */
    void absorb(ImportedSources other) {
        Map<String, List<PropertySource<?>>> sources = new LinkedHashMap<>(generation().sources);
        var documents = new LinkedHashMap<>(version().documents());
        other.version().documents().forEach((slot, ofSlot) -> {
            if (sources.putIfAbsent(slot.name(), other.generation().sources.get(slot.name())) == null) {
                documents.put(slot, ofSlot);
            }
        });
        Version own = version();
        var files = Stream.concat(own.files().stream(), other.version().files().stream());
        Version both = new Version(own.revision(), files.distinct().toList(), documents);
        publish(new Generation(generation().number, both, sources), Map.of());
        other.owner = this;
    }

    /** Applies a plan, and returns the one that reverts it. */
    @SuppressWarnings("ArgumentSelectionDefectChecker") // The reverse plan swaps before and after.
    Plan install(Plan plan, MutablePropertySources all) {
        List<String> order = List.copyOf(plan.after.keySet());
        List<String> changed = Stream.concat(order.stream(), plan.before.keySet().stream())
                .distinct()
                .filter(name -> !Sources.isSame(plan.before.get(name), plan.after.get(name)))
                .filter(name -> !(plan.keepsWrappers && isFile(name)))
                .toList();
        // First, everything that will change becomes a view of its old content.
        Map<String, Supplier<Content>> forwarded = slotContents(plan, changed);
        for (String name : changed) {
            PropertySource<?> old = all.get(name);
            if (!isFile(name)) {
                forwarded.put(name, SingletonSupplier.of(SourceView.of(plan.after.get(name))));
                if (old == null) {
                    Sources.put(follow(name, null), order, all);
                } else {
                    all.replace(name, follow(name, old));
                }
            } else if (old != null && !SourceView.isUnwrapped(old)) {
                all.replace(name, view(name, old, generation().number, installed.getOrDefault(name, name)));
            }
        }
        forwarded.putAll(plan.restored);
        State previous = current;

        publish(plan.generation, forwarded);

        for (String name : changed) { // The new sources come first.
            PropertySource<?> source = plan.after.get(name);
            if (source != null) {
                Sources.put(source, order, all);
            } else {
                all.remove(name);
                installed.remove(name);
            }
        }
        return new Plan(previous.generation, plan.after, plan.before, plan.keepsWrappers, previous.forwarded);
    }

    /**
     * Returns what the old sources of each slot show after a change. That includes the higher slots, because a lookup may
     * have passed them before the switch, and the changed sources above it, which have the decrypted values.
     */
    private static Map<String, Supplier<Content>> slotContents(Plan plan, List<String> changed) {
        Map<String, Supplier<Content>> contents = new HashMap<>();
        List<PropertySource<?>> higher = new ArrayList<>();
        plan.after.forEach((name, source) -> {
            if (isFile(name) || changed.contains(name)) {
                higher.add(source);
            } else if (plan.generation.sources.containsKey(name)) {
                List<PropertySource<?>> visible = List.copyOf(higher);
                contents.put(name, SingletonSupplier.of(() -> SourceView.merge(visible)));
            }
        });
        return contents;
    }
}
