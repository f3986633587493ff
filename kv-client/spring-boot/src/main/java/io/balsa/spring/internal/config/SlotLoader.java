package io.balsa.spring.internal.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.PropertySource;

/** Gives Spring Boot the sources of a {@link Slot}. */
final class SlotLoader implements ConfigDataLoader<SlotLoader.Resource> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, Resource resource) {
        List<PropertySource<?>> sources = new ArrayList<>(resource.sources);
        Collections.reverse(sources); // A later one has a higher precedence.
        return resource.slot.isProfileSpecific()
                ? new ConfigData(sources, ConfigData.Option.PROFILE_SPECIFIC)
                : new ConfigData(sources);
    }

    static final class Resource extends ConfigDataResource {
        private final Slot slot;
        private final List<PropertySource<?>> sources;

        Resource(Slot slot, List<PropertySource<?>> sources) {
            this.slot = slot;
            this.sources = sources;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Resource resource && slot.name().equals(resource.slot.name());
        }

        @Override
        public int hashCode() {
            return slot.name().hashCode();
        }

        @Override
        public String toString() {
            return slot.name();
        }
    }
}
