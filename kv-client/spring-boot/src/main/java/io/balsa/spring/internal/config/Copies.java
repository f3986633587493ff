package io.balsa.spring.internal.config;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Finds the copies of imported values, such as decrypted ones, that would hide a change.
 *
 * @param derived the names of the sources that post-processors have added after the files were loaded
 * @param overrides the properties that such a source was found to set although no file did, so that it copies nothing
 */
record Copies(
        ConfigurableApplicationContext context, ImportedSources sources, Set<String> derived, Set<String> overrides) {
    /** The name of Spring Cloud's source with the plain text of all {@code {cipher}} values. */
    static final String DECRYPTED = "decrypted";

    /** Returns the sources by name, highest precedence first, without Spring Boot's adapter of them. */
    static Map<String, PropertySource<?>> byName(ConfigurableEnvironment environment) {
        Map<String, PropertySource<?>> sources = new LinkedHashMap<>();
        environment.getPropertySources().forEach(source -> sources.put(source.getName(), source));
        sources.values().removeIf(ConfigurationPropertySources::isAttachedConfigurationPropertySource);
        return sources;
    }

    /**
     * Checks that no derived source overrides a value that a version changes.
     *
     * @param isStale whether a derived source was created from the current version, as opposed to the next one
     * @throws UnusableConfigException if one does
     */
    void checkDerived(Version next, Predicate<PropertySource<?>> isStale) {
        Version current = sources.current();
        Set<String> changed = new TreeSet<>(Version.differences(current.values(), next.values()));
        byName(context.getEnvironment()).forEach((name, source) -> {
            if (isDerived(name) && !ImportedSources.follows(source) && isStale.test(source)) {
                var roots = names(source).map(Layers::root).collect(Collectors.toSet());
                for (String property : changed) {
                    if (source.containsProperty(property)
                            ? !isOverride(property)
                            : roots.contains(Layers.root(property))) {
                        throw hidden(property, name);
                    }
                }
            }
            changed.removeIf(property -> source.containsProperty(property)
                    || current.content(name).containsKey(property)
                    || next.content(name).containsKey(property));
        });
    }

    private boolean isDerived(String source) {
        return derived.contains(source) || source.equals(DECRYPTED);
    }

    /** Returns whether a derived source has a property that no other source had, as an environment variable might. */
    private boolean isOverride(String property) {
        Version current = sources.current();
        if (!current.values().containsKey(property)
                && byName(context.getEnvironment()).values().stream()
                        .filter(other -> !isDerived(other.getName())
                                && !current.sources().containsKey(other.getName()))
                        .noneMatch(other -> other.containsProperty(property))) {
            overrides.add(property);
        }
        return overrides.contains(property);
    }

    /**
     * Checks that a version adds no secret of a kind that only a post-processor has decrypted, because none will run.
     *
     * @throws UnusableConfigException if it does
     */
    private void checkNewSecrets(Version next) {
        Map<String, String> before = sources.current().values();
        Set<String> markers = new HashSet<>();
        byName(context.getEnvironment()).forEach((name, source) -> {
            PropertySource<?> copy = Libraries.unwrap(source);
            if ((derived.contains(name) || next.sources().containsKey(name)) && !ImportedSources.follows(copy)) {
                before.forEach((property, text) -> {
                    String marker = Secrets.markerOf(text);
                    Object plain = marker.isEmpty() ? null : copy.getProperty(property);
                    if (plain != null && !plain.toString().startsWith(marker) && !overrides.contains(property)) {
                        markers.add(marker);
                    }
                });
            }
        });
        if (Libraries.HAS_CLOUD) {
            markers.remove("{cipher}"); // ConfigUpdates knows whether a push decrypts these.
        }
        next.values().forEach((property, text) -> {
            if (!text.equals(before.get(property)) && markers.contains(Secrets.markerOf(text))) {
                throw new UnusableConfigException("'" + property + "' is encrypted, and its post-processor runs only at"
                        + " startup; revert it, or restart the application");
            }
        });
    }

    /**
     * Returns the action that switches to a version without running any post-processor. It also updates the copies that
     * have replaced imported sources, which keep the values that they have converted.
     *
     * @throws UnusableConfigException if the version changes or adds such a value
     */
    Runnable planSwitch(Version next) {
        Version current = sources.current();
        List<PropertySource<?>> copies = byName(context.getEnvironment()).values().stream()
                .filter(source -> current.sources().containsKey(source.getName()) && !ImportedSources.follows(source))
                .toList();
        Set<String> changed = next.changesSince(current);
        Map<List<String>, Object> converted = new HashMap<>();
        for (PropertySource<?> copy : copies) {
            current.content(copy.getName()).forEach((property, original) -> {
                String text = original.toString();
                Object value = Libraries.unwrap(copy).getProperty(property);
                if (value != null && !text.equals(value.toString()) && !text.contains("${")) {
                    if (changed.contains(property)) {
                        throw hidden(property, copy.getName());
                    }
                    converted.put(List.of(property, text), value);
                }
            });
        }
        checkNewSecrets(next);
        return () -> {
            sources.switchTo(next);
            for (PropertySource<?> copy : copies) {
                Map<String, Object> values = new LinkedHashMap<>(next.content(copy.getName()));
                values.replaceAll(
                        (property, value) -> converted.getOrDefault(List.of(property, value.toString()), value));
                PropertySource<?> updated = new OriginTrackedMapPropertySource(copy.getName(), values);
                context.getEnvironment().getPropertySources().replace(copy.getName(), Libraries.wrap(context, updated));
            }
            context.getEnvironment().getPropertySources().forEach(Libraries::clearCache);
        };
    }

    /**
     * Returns the names of the derived sources with fixed values, which only their post-processors can update. Other
     * kinds, such as Azure Key Vault's, get their values themselves.
     */
    List<String> fixedSources() {
        return byName(context.getEnvironment()).values().stream()
                .filter(source -> derived.contains(source.getName())
                        && !source.getName().equals(DECRYPTED)
                        && Libraries.unwrap(source) instanceof MapPropertySource fixed
                        && !fixed.getSource().isEmpty())
                .map(PropertySource::getName)
                .toList();
    }

    /** Removes the sources that a rejected version has added. The next refresh replaces the decrypted values itself. */
    void removeDerivedExcept(Set<String> kept) {
        derived.stream()
                .filter(name -> !kept.contains(name) && !name.equals(DECRYPTED))
                .forEach(context.getEnvironment().getPropertySources()::remove);
    }

    private static Stream<String> names(PropertySource<?> source) {
        return source instanceof EnumerablePropertySource<?> listed
                ? Stream.of(listed.getPropertyNames())
                : Stream.of();
    }

    private static UnusableConfigException hidden(String property, String source) {
        return new UnusableConfigException(
                "a post-processor's copy in the property source '" + source + "' would hide the" + " change of '"
                        + property + "'. It holds back later pushes too; revert it, or restart the application");
    }
}
