package io.balsa.spring.internal.config;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.config.Profiles;

/** Turns each {@code balsa:} location into {@link Slot}s, without contacting the cluster. */
final class SlotResolver
        implements ConfigDataLocationResolver<SlotResolver.SlotResource>, ConfigDataLoader<SlotResolver.SlotResource> {
    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(Slot.SCHEME);
    }

    @Override
    public List<SlotResource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of(new SlotResource(new Slot(location, false)));
    }

    @Override
    public List<SlotResource> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        return List.of(new SlotResource(new Slot(location, true)));
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, SlotResource resource) {
        return resource.slot.isProfileSpecific()
                ? new ConfigData(List.of(resource.slot), ConfigData.Option.PROFILE_SPECIFIC)
                : new ConfigData(List.of(resource.slot));
    }

    static final class SlotResource extends ConfigDataResource {
        private final Slot slot;

        SlotResource(Slot slot) {
            this.slot = slot;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof SlotResource resource && slot.equals(resource.slot);
        }

        @Override
        public int hashCode() {
            return slot.hashCode();
        }

        @Override
        public String toString() {
            return slot.getName();
        }
    }
}
