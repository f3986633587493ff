package io.balsa.spring.internal.config;

import io.balsa.spring.internal.config.ImportedSources.Generation;
import io.balsa.spring.internal.config.ImportedSources.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** Determines how a version changes the environment, by processing its files in a trial environment. */
record Replay(ConfigurableApplicationContext context, ImportedSources sources, PostProcessors processors) {
    /** A change of the environment, and the post-processors' runs that belong to its result. */
    record Change(Plan plan, List<Run> runs) {}

    /** @throws UnusableConfigException if a post-processor fails, or a value cannot be decrypted */
    Change plan(Version version) {
        var live = Sources.byName(context.getEnvironment().getPropertySources());
        Generation next = sources.prepare(version);
        ConfigurableEnvironment trial = trial(live, next);
        Supplier<List<Run>> repeat = () -> processors.repeat(trial, sources.version(), version, false);
        List<Run> runs = Libraries.HAS_CLOUD ? CloudRefresh.decryptAfter(repeat, context, trial) : repeat.get();
        // What the application has done to the imported sources outside its post-processors cannot be repeated.
        List<PropertySource<?>> foreign = new ArrayList<>(live.values());
        foreign.replaceAll(Libraries::unwrap);
        foreign.removeIf(one -> !sources.isInstalled(one.getName()) || SourceView.isUnwrapped(one));
        foreign.removeIf(processors::recreate);
        boolean keepsWrappers = foreign.stream().anyMatch(SourceView::isBehind);
        Set<String> changed = version.changesSince(sources.version());
        Map<String, PropertySource<?>> after = Sources.byName(trial.getPropertySources());
        after.keySet().removeIf(sources::isInstalled);
        after.replaceAll((name, source) -> {
            PropertySource<?> old = live.get(name);
            if (old != null && isUnchanged(Libraries.unwrap(old), source)) {
                return old;
            }
            boolean isFile = ImportedSources.isFile(name);
            PropertySource<?> result = isFile && !keepsWrappers ? keepConversions(source, foreign, changed) : source;
            return readable(Libraries.wrap(context, result), isFile ? changed : Set.of());
        });
        return new Change(new Plan(next, live, after, keepsWrappers, Map.of()), runs);
    }

    /** Applies a change, and returns the one that reverts it. */
    Change install(Change change, CreationGate gate) {
        List<Run> old = processors.runs;
        processors.runs = change.runs;
        MutablePropertySources all = context.getEnvironment().getPropertySources();
        return new Change(gate.whileIdle(() -> sources.install(change.plan, all)), old);
    }

    /** Returns a copy of the application's environment, with the unprocessed files of a generation. */
    private ConfigurableEnvironment trial(Map<String, PropertySource<?>> live, Generation generation) {
        if (!live.keySet().containsAll(generation.sources().keySet())) {
            throw new UnusableConfigException("the application has removed a 'balsa:' property source");
        }
        List<PropertySource<?>> all = new ArrayList<>();
        live.forEach((name, source) -> {
            all.addAll(generation.sources().getOrDefault(name, List.of()));
            if (!sources.isInstalled(name)) {
                all.add(Libraries.unwrap(source));
            }
        });
        return Sources.environment(all.stream(), context.getEnvironment());
    }

    private static boolean isUnchanged(PropertySource<?> old, PropertySource<?> now) {
        if (now.getName().equals(Sources.DEFAULTS)) {
            return Sources.values(old).equals(Sources.values(now));
        }
        return Sources.isSame(old, now) || now.getName().startsWith(Slot.SCHEME);
    }

    /** Keeps the values that differ in the application's copies of the imported sources, such as decrypted ones. */
    private PropertySource<?> keepConversions(
            PropertySource<?> file, List<PropertySource<?>> copies, Set<String> changed) {
        Map<String, Object> values = Sources.values(copies.isEmpty() ? null : file);
        MutablePropertySources unprocessed = new MutablePropertySources();
        sources.generation().sources().values().forEach(ofSlot -> ofSlot.forEach(unprocessed::addLast));
        boolean isConverted = false;
        for (PropertySource<?> copy : copies) {
            var original = Sources.values(unprocessed.get(copy.getName()));
            for (String name : original.keySet()) {
                String text = String.valueOf(original.get(name));
                Object value = Objects.requireNonNullElse(copy.getProperty(name), text);
                if (text.equals(value.toString()) || text.contains("${") || !values.containsKey(name)) {
                    continue;
                } else if (changed.contains(name)) {
                    throw new UnusableConfigException("the application has converted '" + name
                            + "' outside an EnvironmentPostProcessor; restart it to apply the change");
                }
                isConverted |= values.replace(name, original.get(name), value);
            }
        }
        return isConverted ? new OriginTrackedMapPropertySource(file.getName(), values) : file;
    }

    /** Reads the changed properties, because a wrapper decrypts them only then. */
    private static PropertySource<?> readable(PropertySource<?> document, Set<String> changed) {
        for (String name : changed) {
            try {
                var unused = document.getProperty(name);
            } catch (RuntimeException failure) {
                throw new UnusableConfigException(document.getName() + " fails while decrypting property '" + name
                        + "': " + new RedactedException(failure).getMessage());
            }
        }
        return document;
    }
}
