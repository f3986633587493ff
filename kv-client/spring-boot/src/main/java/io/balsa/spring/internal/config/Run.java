package io.balsa.spring.internal.config;

import io.balsa.spring.internal.config.PostProcessors.Processor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** What a post-processor has read from an environment in one run, and what it has changed there. */
final class Run {
    final Processor processor;
    final Reads reads = new Reads();
    /** The sources that it has added, by name. */
    final Map<String, PropertySource<?>> added;
    /** The types of the wrappers or copies with which it has replaced imported sources. */
    final Set<Class<?>> wrappers = new HashSet<>();
    /** The sources that it has added or replaced, by name, without the imported ones and the default properties. */
    final Map<String, PropertySource<?>> replacements;
    /** The names of the sources and default properties that it has written, which may be a predecessor's results. */
    final Set<String> written;
    /** The names of the sources into whose maps it has written, without the default properties. */
    final Set<String> extended;
    /** The profiles that it has activated. */
    final List<String> profiles;

    @Nullable
    RuntimeException failure;
    /** Whether the regular run has been postponed, or has failed before the files were final. */
    boolean isDue;
    /** Whether its results have outlasted a change of its input. */
    boolean isStale;

    private final Map<String, PropertySource<?>> before;
    /** The names of the default properties that it has written. */
    private final Set<String> defaults;

    private final Map<String, Object> defaultsBefore;
    private final Map<String, Object> defaultsAfter;

    /** Performs the run, and keeps its failure instead of throwing it. */
    Run(Processor processor, Consumer<ConfigurableEnvironment> action, ConfigurableEnvironment environment) {
        this.processor = processor;
        MutablePropertySources all = environment.getPropertySources();
        before = Sources.byName(all);
        defaultsBefore = Sources.values(all.get(Sources.DEFAULTS));
        Map<String, Object> maps = copyMaps(before);
        List<String> active = List.of(environment.getActiveProfiles());
        try {
            reads.record(all, () -> action.accept(environment));
        } catch (RuntimeException thrown) {
            failure = thrown;
        }
        profiles = new ArrayList<>(List.of(environment.getActiveProfiles()));
        profiles.removeAll(active);
        defaultsAfter = Sources.values(all.get(Sources.DEFAULTS));
        defaults = Version.differences(defaultsBefore, defaultsAfter);
        before.forEach((name, source) -> {
            PropertySource<?> now = all.get(name);
            if (name.startsWith(Slot.SCHEME) && !Sources.isSame(source, now) && !SourceView.isUnwrapped(now)) {
                wrappers.add(Objects.requireNonNullElse(now, source).getClass());
            }
        });
        replacements = Sources.byName(all);
        replacements.values().removeIf(source -> Sources.isSame(source, before.get(source.getName())));
        replacements.keySet().removeIf(name -> name.startsWith(Slot.SCHEME) || name.equals(Sources.DEFAULTS));
        added = new HashMap<>(replacements);
        added.keySet().removeAll(before.keySet());
        written = new HashSet<>(Version.differences(maps, copyMaps(before)));
        extended = new HashSet<>(written);
        extended.remove(Sources.DEFAULTS);
        List.of(defaults, replacements.keySet()).forEach(written::addAll);
    }

    /** Returns a copy of each source's plain map, into which a post-processor can write. */
    private static Map<String, Object> copyMaps(Map<String, PropertySource<?>> sources) {
        Map<String, Object> maps = new HashMap<>();
        sources.forEach((name, one) -> maps.put(name, one.getSource() instanceof HashMap<?, ?> map ? map.clone() : ""));
        return maps;
    }

    /**
     * Takes back the changes to all but the imported sources. A local file that Spring Cloud has reloaded since stays.
     *
     * @param order the names of the sources before any run was taken back
     * @return the action that restores the changes
     */
    Runnable undo(MutablePropertySources all, List<String> order) {
        List<PropertySource<?>> undone = new ArrayList<>();
        Sources.byName(all).forEach((name, source) -> {
            if (added.containsKey(name)) {
                all.remove(name);
                undone.add(source);
            } else if (Sources.isSame(source, replacements.get(name))) {
                all.replace(name, Objects.requireNonNull(before.get(name)));
                undone.add(source);
            }
        });
        setDefaults(defaultsBefore, all);
        return () -> {
            undone.forEach(source -> Sources.put(source, order, all));
            setDefaults(defaultsAfter, all);
        };
    }

    private void setDefaults(Map<String, Object> from, MutablePropertySources all) {
        if (!defaults.isEmpty() && all.contains(Sources.DEFAULTS)) {
            Map<String, Object> values = Sources.values(all.get(Sources.DEFAULTS));
            defaults.forEach(name -> values.compute(name, (unused, old) -> from.get(name)));
            all.replace(Sources.DEFAULTS, new MapPropertySource(Sources.DEFAULTS, values));
        }
    }

    /**
     * Returns whether the post-processor needs the files, but now fails with the current ones too, for another reason.
     * Only one with plain results is tried, because a successful run may stop the timer of a library's own source.
     */
    boolean isUnrepeatable(ConfigurableEnvironment trial) {
        boolean isPlain = added.values().stream().allMatch(MapPropertySource.class::isInstance);
        var local = before.values().stream().filter(source -> !ImportedSources.isFile(source.getName()));
        var withoutFiles = isPlain && wrappers.isEmpty() && extended.isEmpty() ? failure(local, trial) : List.of();
        var withFiles = withoutFiles.isEmpty() ? List.of() : failure(before.values().stream(), trial);
        return !withFiles.isEmpty() && !withFiles.equals(withoutFiles);
    }

    /** Runs the post-processor on some sources, and returns the stack from its call to its failure, if any. */
    private List<?> failure(Stream<PropertySource<?>> input, ConfigurableEnvironment trial) {
        return Stream.ofNullable(new Run(processor, processor.again(), Sources.environment(input, trial)).failure)
                .flatMap(thrown -> Stream.of(new RedactedException(thrown).getStackTrace()))
                .takeWhile(frame -> !frame.getClassName().startsWith("jdk.internal.reflect."))
                .toList();
    }

    /** Puts older values in place of the results in which another run with the same input differs from this one. */
    void replaceRandom(Map<String, Object> older, MutablePropertySources all) {
        Map<String, Object> own = values();
        Sources.byName(all).forEach((name, source) -> {
            boolean isResult = added.containsKey(name) || name.equals(Sources.DEFAULTS);
            Map<String, Object> values = Sources.values(isResult ? source : null);
            Map<String, Object> kept = new HashMap<>(older);
            kept.keySet().retainAll(values.keySet());
            kept.keySet().retainAll(Version.differences(own, values));
            if (!kept.isEmpty()) {
                values.putAll(kept);
                all.replace(name, new MapPropertySource(name, values));
            }
        });
    }

    /** Returns the default properties that it has written, and those of the sources that it has added. */
    Map<String, Object> values() {
        Map<String, Object> values = new HashMap<>(defaultsAfter);
        values.keySet().retainAll(defaults);
        added.values().forEach(source -> values.putAll(Sources.values(source)));
        return values;
    }
}
