package io.balsa.spring.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySourcesPropertyResolver;

final class ImportedSourcesTest {
    private final ConfigDataLocation location = ConfigDataLocation.of("balsa:p");
    private final List<Slot> slots = List.of(new Slot(location, true), new Slot(location, false));
    private final ImportedSources imported = new ImportedSources(slots);
    private final List<String> observed = new ArrayList<>();

    private final MutablePropertySources sources = new MutablePropertySources() {
        @Override
        public void addBefore(String name, PropertySource<?> source) {
            super.addBefore(name, source);
            observe(this);
        }

        @Override
        public @Nullable PropertySource<?> remove(String name) {
            PropertySource<?> removed = super.remove(name);
            observe(this);
            return removed;
        }
    };

    private void observe(MutablePropertySources from) {
        observed.add(new PropertySourcesPropertyResolver(from).resolvePlaceholders("${host}:${port}${path:}"));
    }

    private void install(Map<String, Object> profile, Map<String, Object> base) {
        imported.install(
                new Version(
                        1,
                        List.of(),
                        List.of(
                                List.of(new MapPropertySource("profile", profile)),
                                List.of(new MapPropertySource("base", base)))),
                sources);
    }

    @BeforeEach
    void installFirstVersion() {
        slots.forEach(sources::addLast);
        install(Map.of("host", "db1"), Map.of("port", 5432, "path", "/old"));
        observed.clear();
    }

    @Test
    void noStepOfAnUpdateShowsHalfOfIt() {
        install(Map.of("host", "db2"), Map.of("port", 6432));

        assertThat(observed).containsOnly("db2:6432");
        assertThat(sources).hasSize(4);
    }

    @Test
    void aLookupInProgressFindsAPropertyThatMovesToASourceItHasPassed() {
        MutablePropertySources remaining = new MutablePropertySources();
        sources.stream().skip(2).forEach(remaining::addLast);
        install(Map.of("host", "db2", "port", 6432), Map.of());

        assertThat(new PropertySourcesPropertyResolver(remaining).getProperty("port"))
                .isEqualTo("6432");
    }
}
