package io.balsa.spring.internal.config;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataResource;

/** Gives Spring Boot the marker of a {@link Slot} in place of its files. */
final class SlotLoader implements ConfigDataLoader<SlotLoader.Resource> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, Resource resource) {
        return resource.slot.isProfileSpecific()
                ? new ConfigData(List.of(resource.slot.marker()), ConfigData.Option.PROFILE_SPECIFIC)
                : new ConfigData(List.of(resource.slot.marker()));
    }

    static final class Resource extends ConfigDataResource {
        private final Slot slot;

        Resource(Slot slot) {
            this.slot = slot;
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
