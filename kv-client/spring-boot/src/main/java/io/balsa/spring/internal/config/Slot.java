package io.balsa.spring.internal.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * An empty property source that marks where imported files belong. An import has two, because Spring Boot gives
 * profile-specific files a different precedence. Spring Cloud's refresh endpoint replaces only these markers, so it
 * cannot discard the last good values.
 */
final class Slot extends MapPropertySource {
    static final String SCHEME = "balsa:";

    private final ConfigDataLocation location;
    private final boolean profileSpecific;

    Slot(ConfigDataLocation location, boolean profileSpecific) {
        super(SCHEME + prefixOf(location) + (profileSpecific ? " (profiles)" : ""), Map.of());
        this.location = location;
        this.profileSpecific = profileSpecific;
    }

    private static String prefixOf(ConfigDataLocation location) {
        String prefix = StringUtils.trimTrailingCharacter(location.getNonPrefixedValue(SCHEME), '/');
        Assert.hasText(prefix, "The import '" + location + "' needs a key prefix, such as balsa:config/orders");
        return prefix + "/";
    }

    /** Returns the slots of an environment, highest precedence first. */
    static List<Slot> in(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(Slot.class::isInstance)
                .map(Slot.class::cast)
                .toList();
    }

    ConfigDataLocation location() {
        return location;
    }

    boolean isProfileSpecific() {
        return profileSpecific;
    }

    /** Returns the key prefix that all files of this import share. */
    String stem() {
        return prefixOf(location) + "application";
    }

    /** Returns the keys of the files that belong here if they exist, highest precedence first. */
    List<String> keys(Environment environment, List<String> extensions) {
        List<String> names = new ArrayList<>();
        if (profileSpecific) {
            String[] active = environment.getActiveProfiles();
            for (String profile : active.length > 0 ? active : environment.getDefaultProfiles()) {
                names.add(0, stem() + "-" + profile);
            }
        } else {
            names.add(stem());
        }
        return names.stream()
                .flatMap(name -> extensions.stream().map(extension -> name + "." + extension))
                .toList();
    }
}
