package io.balsa.spring.internal.config;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Leads from the environments of Spring Cloud's refresh and restart to the imports that have been loaded before. The
 * refresh copies all sources of a temporary environment into the application's. It therefore gets the application's own
 * sources: newly loaded ones would never change again, and without any, its post-processors would drop what they have
 * derived from them.
 */
record RefreshLink(List<ConfigImport> imports) {
    /** The name of the empty property source that carries the link, and of the unlisted property that returns it. */
    static final String NAME = "balsa-imports";

    static RefreshLink of(ConfigurableEnvironment environment) {
        return from(
                environment.getPropertySources().contains(NAME) ? environment.getProperty(NAME, Object.class) : null);
    }

    /** @param property the value of the property, if any */
    static RefreshLink from(@Nullable Object property) {
        return property instanceof RefreshLink link ? link : new RefreshLink(List.of());
    }

    /** Links an environment to one more import, and no longer to closed ones. Returns the source that does so. */
    static PropertySource<?> add(ConfigurableEnvironment environment, ConfigImport imported) {
        List<ConfigImport> all = new ArrayList<>(of(environment).imports);
        all.removeIf(ConfigImport::isClosed);
        all.add(imported);
        PropertySource<?> link = new EmptySource(NAME, new RefreshLink(all));
        // The refresh inserts new sources after the previous one that it knows, so both environments need one order.
        MutablePropertySources sources = environment.getPropertySources();
        if (sources.contains(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME)) {
            sources.addAfter(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, link);
        } else {
            sources.addLast(link);
        }
        return link;
    }

    Stream<ConfigImport> closed() {
        return imports.stream().filter(ConfigImport::isClosed);
    }

    /** Returns the unprocessed sources of a slot, highest precedence first, or none if no running import has it. */
    List<PropertySource<?>> sources(Slot slot) {
        return imports.stream()
                .filter(imported -> !imported.isClosed())
                .flatMap(
                        running -> running.sources.generation().sources().getOrDefault(slot.name(), List.of()).stream())
                .toList();
    }
}
