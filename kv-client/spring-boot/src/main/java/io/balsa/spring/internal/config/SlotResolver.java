package io.balsa.spring.internal.config;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;

/** Turns each {@code balsa:} location into {@link Slot}s, without contacting the cluster. */
final class SlotResolver implements ConfigDataLocationResolver<SlotLoader.Resource> {
    /** Sees no configuration file, so that, as for local files, none can set {@code spring.config.name}. */
    private final Binder initial;

    SlotResolver(Binder initial) {
        this.initial = initial;
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.getValue().contains(Slot.SCHEME)
                && Stream.of(location.split()).anyMatch(part -> part.hasPrefix(Slot.SCHEME));
    }

    @Override
    public List<SlotLoader.Resource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return slot(location, false);
    }

    @Override
    public List<SlotLoader.Resource> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        return slot(location, true);
    }

    private List<SlotLoader.Resource> slot(ConfigDataLocation location, boolean isProfileSpecific) {
        String[] names =
                initial.bind("spring.config.name", String[].class).orElse(new String[] {Location.DEFAULT_NAME});
        Slot slot = new Slot(location, List.of(names), isProfileSpecific);
        Object link = initial.bind(Startup.LINK, Object.class).orElse(null);
        return List.of(
                new SlotLoader.Resource(slot, link instanceof Startup startup ? startup.sources(slot) : List.of()));
    }
}
