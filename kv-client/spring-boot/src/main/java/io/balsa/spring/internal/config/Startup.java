package io.balsa.spring.internal.config;

import io.balsa.spring.internal.config.ConfigImport.Connection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.Assert;

/**
 * One start of an application: it collects the slots that Spring Boot resolves, loads them once, and checks the result of
 * the later post-processors. Spring Boot creates the resolver and the post-processor itself, also in Spring Cloud's
 * refresh, so they find this object through an empty property source, the <i>link</i>.
 */
public final class Startup {
    /** The name of the link, and of its unlisted property. */
    static final String LINK = "balsa-imports";

    private final SpringApplication application;
    private final ConfigurableEnvironment environment;
    private final ConfigImport imported;
    /** Whether this is a bootstrap context of Spring Cloud, which adds its slots to its application's imports. */
    private final boolean isBootstrap;

    private final Map<String, Slot> slots = new HashMap<>();
    private volatile boolean isLoaded;
    private @Nullable RuntimeException failure;
    private Set<String> sourcesAtLoad = Set.of();
    private Map<String, Object> settingsAtLoad = Map.of();

    /**
     * Links an environment to its start.
     *
     * @param application the application
     * @param environment its environment, which no post-processor has seen yet
     * @param connector creates a client from the local properties
     */
    public Startup(
            SpringApplication application,
            ConfigurableEnvironment environment,
            Function<Environment, Connection> connector) {
        this.application = application;
        this.environment = environment;
        MutablePropertySources all = environment.getPropertySources();
        ConfigImport previous = of(environment).map(other -> other.imported).orElse(null);
        PropertySource<?> bootstrap = all.get("bootstrap");
        isBootstrap = previous != null && bootstrap != null && bootstrap.containsProperty("spring.config.name");
        imported = isBootstrap
                ? Objects.requireNonNull(previous)
                : new ConfigImport(connector, application.getClassLoader(), new Link(this));
        if (previous != null && previous.isClosed()) { // Spring Cloud's restart uses the environment again.
            previous.sources.current().sources().keySet().forEach(all::remove);
            all.remove(Copies.DECRYPTED);
            imported.derived.addAll(previous.derived);
        }
        all.addLast(new Link(this));
    }

    static Optional<Startup> of(ConfigurableEnvironment environment) {
        return Optional.ofNullable(environment.getPropertySources().get(LINK))
                .map(link -> link.getProperty(LINK) instanceof Startup startup ? startup : null);
    }

    /** Returns the sources of a slot. At startup, they are empty until all local files are loaded. */
    List<PropertySource<?>> sources(Slot slot) {
        MutablePropertySources all = environment.getPropertySources();
        if (!imported.isAttached() && slots.putIfAbsent(slot.name(), slot) == null) {
            Assert.state(
                    !isLoaded,
                    "A post-processor has added the import '" + slot.location() + "' after the imports were loaded."
                            + " Declare it in " + ConnectionSettings.PLACES);
            slot.sourceNames().forEach(all::remove); // A child application may have inherited them.
        }
        // The class path orders post-processors of the same order, so one of them may read before ours has run.
        return imported.sources.views(slot, () -> {
            if (!isLoaded && all.contains(slot.name())) {
                load();
            }
        });
    }

    void postProcess(ConfigurableEnvironment processed) {
        if (processed.equals(environment)) {
            load();
        } else {
            imported.prepareRefresh(processed);
        }
    }

    /** Loads the files, or repeats the failure, which another post-processor may have caught. */
    private synchronized void load() {
        if (!isLoaded) {
            isLoaded = true;
            sourcesAtLoad = Copies.byName(environment).keySet();
            List<Slot> ordered = sourcesAtLoad.stream()
                    .filter(slots::containsKey)
                    .map(slots::get)
                    .toList();
            try {
                if (!ordered.isEmpty()) {
                    if (ConnectionSettings.isEnabled(environment)) {
                        imported.load(ordered, environment);
                        ConfigurationPropertyCaching.get(environment).clear(); // A binding may be in progress.
                    }
                    settingsAtLoad = ConnectionSettings.of(environment, imported.sources.current());
                }
                if (!isBootstrap) {
                    imported.checkFound();
                }
            } catch (RuntimeException thrown) {
                failure = thrown;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Checks the environment after the last post-processor.
     *
     * @throws IllegalStateException if one has changed the connection's settings
     */
    public void finish() {
        load();
        if (!settingsAtLoad.isEmpty()) {
            Set<String> changed =
                    Version.differences(settingsAtLoad, ConnectionSettings.of(environment, imported.sources.current()));
            Assert.state(
                    changed.isEmpty(),
                    "An EnvironmentPostProcessor has changed " + String.join(", ", changed)
                            + " after the balsa: imports" + " were loaded. " + ConnectionSettings.HINT);
        }
        if (imported.isEmpty()) {
            environment.getPropertySources().remove(LINK);
        } else if (!isBootstrap) {
            imported.processed = Copies.byName(environment);
            imported.processed.keySet().stream()
                    .filter(name -> !sourcesAtLoad.contains(name))
                    .forEach(imported.derived::add);
        }
    }

    /**
     * {@return whether this is a start of an application}
     *
     * @param other any application
     */
    public boolean belongsTo(SpringApplication other) {
        return application.equals(other);
    }

    /** {@return the imports whose changes this application receives, if any} */
    public Optional<ConfigImport> ownImport() {
        return isBootstrap || imported.isEmpty() ? Optional.empty() : Optional.of(imported);
    }

    /** It must be enumerable, or binding would call the getters of all properties that no source mentions. */
    private static final class Link extends EnumerablePropertySource<Startup> {
        Link(Startup startup) {
            super(LINK, startup);
        }

        @Override
        public String[] getPropertyNames() {
            return new String[0];
        }

        @Override
        public boolean containsProperty(String property) {
            return property.equals(LINK);
        }

        @Override
        public @Nullable Object getProperty(String property) {
            return containsProperty(property) ? getSource() : null;
        }
    }
}
