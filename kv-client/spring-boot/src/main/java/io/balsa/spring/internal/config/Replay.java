package io.balsa.spring.internal.config;

import io.balsa.spring.internal.config.ImportedSources.Generation;
import io.balsa.spring.internal.config.PostProcessors.Trial;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.util.function.SingletonSupplier;

/**
 * Determines how a version changes the environment, by repeating the post-processors on a trial environment with its
 * files. Only what the files cause counts: trials with the current files reveal the values that would differ
 * anyway, such as random ones.
 */
final class Replay {
    private final ConfigurableApplicationContext context;
    private final ImportedSources sources;
    private final PostProcessors processors;

    Replay(ConfigurableApplicationContext context, ImportedSources sources, PostProcessors processors) {
        this.context = context;
        this.sources = sources;
        this.processors = processors;
        if (Libraries.HAS_CLOUD) {
            processors.added().add(CloudRefresh.DECRYPTED);
        }
    }

    /** @throws UnusableConfigException if a post-processor fails, or a value cannot be decrypted */
    ImportedSources.Plan plan(Version version) {
        Map<String, PropertySource<?>> live = PostProcessors.byName(context.getEnvironment());
        Generation next = sources.prepare(version);
        Map<String, PropertySource<?>> input = input(live, next);
        Trial trial = process(input);
        Supplier<Trial> control = SingletonSupplier.of(() -> process(input(live, sources.generation())));
        Supplier<Trial> repeated = SingletonSupplier.of(() -> process(input(live, sources.generation())));
        rejectFailures(version, trial, control);
        Map<String, PropertySource<?>> output = trial.sources();
        boolean keepsWrappers = hasUnknownWrappers(live, control);

        Map<String, PropertySource<?>> results = new HashMap<>();
        Set<String> changed = version.changesSince(sources.version());
        for (String name : next.names()) {
            PropertySource<?> document = output.get(name);
            if (document != null) {
                results.put(name, readable(wrap(document), changed));
            }
        }
        Map<String, @Nullable PropertySource<?>> derived = new HashMap<>();
        for (String name : derivedNames(input, output, next)) {
            PropertySource<?> result = live.get(name);
            if (!values(result).equals(values(output.get(name)))) {
                // A refresh with a bootstrap context leaves wrong values in this source, which the trial corrects.
                result = name.equals(CloudRefresh.DECRYPTED) && version.equals(sources.version())
                        ? output.get(name)
                        : new Trials(trial, control.get(), repeated.get()).derive(name, result, changed);
            }
            if (isReplaced(live.get(name), result)) {
                result = result == null ? null : wrap(result);
                derived.put(name, result);
            }
            if (result != null && !input.containsKey(name)) {
                results.put(name, result);
                processors.added().add(name);
            }
        }
        List<String> order = new ArrayList<>(output.keySet());
        // A source that stays only for values that the files do not cause keeps its position.
        int position = 0;
        for (String name : live.keySet()) {
            if (order.contains(name)) {
                position = order.indexOf(name) + 1;
            } else if (results.containsKey(name) || derived.get(name) != null) {
                order.add(position++, name);
            }
        }
        return new ImportedSources.Plan(next, order, results, derived, keepsWrappers);
    }

    private Trial process(Map<String, PropertySource<?>> input) {
        Trial trial = processors.runAll(input);
        try {
            if (Libraries.HAS_CLOUD) {
                CloudRefresh.decryptLikeBootstrap(context, trial);
            }
        } catch (RuntimeException failure) {
            trial.failures.put("the bootstrap context", failure);
        }
        return trial;
    }

    /** Returns the application's sources as they would be before the post-processors, with a generation's files. */
    private Map<String, PropertySource<?>> input(Map<String, PropertySource<?>> live, Generation generation) {
        for (String marker : generation.sources().keySet()) {
            if (!live.containsKey(marker)) {
                throw new UnusableConfigException("the application has removed the property source '" + marker + "'");
            }
        }
        Map<String, PropertySource<?>> input = new LinkedHashMap<>();
        live.forEach((name, source) -> {
            generation.sources().getOrDefault(name, List.of()).forEach(file -> input.put(file.getName(), file));
            if (!sources.isInstalled(name) && !processors.added().contains(name)) {
                input.put(name, unwrap(source));
            }
        });
        return input;
    }

    private void rejectFailures(Version version, Trial trial, Supplier<Trial> control) {
        trial.failures.forEach((processor, failure) -> {
            // One that fails with any files cannot be repeated, so its first result stays.
            if (!processors.hasFailedWithoutFiles(processor)
                    || !control.get().failures.containsKey(processor)) {
                String remedy = control.get().failures.containsKey(processor)
                        ? ". It fails with the current files too. If it works only at startup, add it to "
                                + PostProcessors.RUN_ONCE
                        : "";
                throw new UnusableConfigException.InPostProcessor("revision " + version.revision() + " fails in "
                        + processor + ": " + new RedactedException(failure).getMessage() + remedy);
            }
        });
    }

    /** Returns whether something other than a post-processor or jasypt has wrapped the imported sources. */
    private boolean hasUnknownWrappers(Map<String, PropertySource<?>> live, Supplier<Trial> control) {
        boolean found = false;
        for (PropertySource<?> wrapped : live.values()) {
            PropertySource<?> source = unwrap(wrapped);
            if (sources.isInstalled(source.getName())
                    && !SourceView.isUnwrapped(source)
                    && !isCreatedIn(control.get(), source.getClass())) {
                if (!SourceView.isBehind(source)) {
                    throw new UnusableConfigException("the application has replaced '" + source.getName()
                            + "' with a copy, outside an EnvironmentPostProcessor; restart it to apply the change");
                }
                found = true;
            }
        }
        return found;
    }

    private boolean isCreatedIn(Trial trial, Class<?> type) {
        return trial.sources().values().stream()
                .anyMatch(source -> sources.isInstalled(source.getName())
                        && !SourceView.isUnwrapped(source)
                        && source.getClass() == type);
    }

    /** Reads the changed properties, because a wrapper decrypts them only then. */
    private static PropertySource<?> readable(PropertySource<?> document, Set<String> changed) {
        for (String name : SourceView.names(document)) {
            try {
                if (changed.contains(name)) {
                    var unused = document.getProperty(name);
                }
            } catch (RuntimeException failure) {
                throw new UnusableConfigException(document.getName() + " fails while decrypting property '" + name
                        + "': " + new RedactedException(failure).getMessage());
            }
        }
        return document;
    }

    /** Returns the names of the other sources that post-processors have added or replaced, now or earlier. */
    private Collection<String> derivedNames(
            Map<String, PropertySource<?>> input, Map<String, PropertySource<?>> output, Generation next) {
        Set<String> names = new LinkedHashSet<>(processors.added());
        output.forEach((name, source) -> {
            if (isReplaced(input.get(name), source)) {
                names.add(name);
            }
        });
        next.names().forEach(names::remove);
        names.removeIf(sources::isInstalled);
        return names;
    }

    /** One trial with the new files, and two with the current ones. */
    private record Trials(Trial next, Trial control, Trial repeated) {
        /**
         * Returns the source that the application should have under a name: {@code live} itself if no value changes.
         *
         * @param changed the properties that have changed in the files
         */
        @Nullable
        PropertySource<?> derive(String name, @Nullable PropertySource<?> live, Set<String> changed) {
            PropertySource<?> output = next.sources().get(name);
            Map<String, Object> now = values(live);
            Map<String, Object> after = values(output);
            Map<String, Object> before = values(control.sources().get(name));
            Map<String, Object> again = values(repeated.sources().get(name));
            Map<String, Object> result = new LinkedHashMap<>(after);
            now.forEach((property, value) -> {
                boolean isUnaffected = Objects.equals(before.get(property), after.get(property));
                boolean isRandom = !Objects.equals(before.get(property), again.get(property));
                boolean isUnrepeatable = !before.containsKey(property) && !after.containsKey(property);
                if (isUnrepeatable || ((isUnaffected || isRandom) && !changed.contains(property))) {
                    result.put(property, value);
                }
            });
            if (result.equals(now) || (live == null && before.equals(after))) {
                return live;
            }
            return result.equals(after) ? output : new MapPropertySource(name, result);
        }
    }

    private static Map<String, Object> values(@Nullable PropertySource<?> wrapped) {
        Map<String, Object> values = new LinkedHashMap<>();
        if (wrapped != null) {
            PropertySource<?> source = unwrap(wrapped);
            for (String name : SourceView.names(source)) {
                Object value = source.getProperty(name);
                if (value != null) {
                    values.put(name, value);
                }
            }
        }
        return values;
    }

    private PropertySource<?> wrap(PropertySource<?> source) {
        return Libraries.HAS_JASYPT ? Jasypt.wrap(context, source) : source;
    }

    private static PropertySource<?> unwrap(PropertySource<?> source) {
        return Libraries.HAS_JASYPT ? Jasypt.unwrap(source) : source;
    }

    @SuppressWarnings("ReferenceEquality") // Property sources are equal if their names are.
    private static boolean isReplaced(@Nullable PropertySource<?> old, @Nullable PropertySource<?> now) {
        return old != now;
    }
}
