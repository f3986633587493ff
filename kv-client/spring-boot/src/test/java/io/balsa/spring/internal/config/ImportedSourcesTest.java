package io.balsa.spring.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySourcesPropertyResolver;

final class ImportedSourcesTest {
    private static final List<String> NAMES = List.of("application");

    private final ConfigDataLocation location = ConfigDataLocation.of("balsa:p");
    private final List<Slot> slots = List.of(new Slot(location, NAMES, true), new Slot(location, NAMES, false));
    private final ImportedSources imported = new ImportedSources();
    private final List<String> observed = new ArrayList<>();

    private final MutablePropertySources sources = new MutablePropertySources() {
        @Override
        public void addFirst(PropertySource<?> source) {
            super.addFirst(source);
            observe(this);
        }

        @Override
        public void addAfter(String name, PropertySource<?> source) {
            super.addAfter(name, source);
            observe(this);
        }

        @Override
        public void replace(String name, PropertySource<?> source) {
            super.replace(name, source);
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

    private ImportedSources.Plan install(Map<String, Object> profile, Map<String, Object> base) {
        return install(profile, base, null);
    }

    /** @param decrypted what a post-processor puts before the files, if anything */
    private ImportedSources.Plan install(
            Map<String, Object> profile, Map<String, Object> base, @Nullable Map<String, Object> decrypted) {
        Map<Slot, List<PropertySource<?>>> documents = new LinkedHashMap<>();
        documents.put(slots.get(0), List.of(new MapPropertySource("balsa:profile", profile)));
        documents.put(slots.get(1), List.of(new MapPropertySource("balsa:base", base)));
        ImportedSources.Generation next = imported.prepare(new Version(1, List.of(), documents));
        Map<String, PropertySource<?>> after = new LinkedHashMap<>();
        if (decrypted != null) {
            after.put("decrypted", new MapPropertySource("decrypted", decrypted));
        }
        next.sources().forEach((marker, ofSlot) -> {
            ofSlot.forEach(document -> after.put(document.getName(), document));
            after.put(marker, Objects.requireNonNull(sources.get(marker)));
        });
        return imported.install(
                new ImportedSources.Plan(next, Sources.byName(sources), after, false, Map.of()), sources);
    }

    @BeforeEach
    void installFirstVersion() {
        slots.forEach(slot -> sources.addLast(slot.marker()));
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
    void decryptedValuesAppearChangeAndDisappearWithTheirFiles() {
        install(Map.of("host", "cipher"), Map.of("port", 2), Map.of("host", "db2"));
        install(Map.of("host", "cipher"), Map.of("port", 3), Map.of("host", "db3"));
        install(Map.of("host", "db4"), Map.of("port", 4));

        assertThat(observed.stream().distinct()).containsExactly("db1:5432/old", "db2:2", "db3:3", "db4:4");
        assertThat(sources).hasSize(4);
    }

    @Test
    void aRevertIsOneStepAlsoForCopiesOfEitherVersion() {
        install(Map.of("host", "cipher"), Map.of("port", 2), Map.of("host", "db2"));
        MutablePropertySources older = new MutablePropertySources(sources);
        ImportedSources.Plan revert = install(Map.of("host", "db3"), Map.of("port", 3, "path", "/bad"));
        MutablePropertySources newer = new MutablePropertySources(sources);
        observed.clear();

        ImportedSources.Plan again = imported.install(revert, sources);
        List.of(older, newer).forEach(this::observe);
        assertThat(observed).isSubsetOf("db3:3/bad", "db2:2").endsWith("db2:2", "db2:2", "db2:2");

        imported.install(again, sources);
        assertThat(observed).containsOnly("db3:3/bad", "db2:2").endsWith("db3:3/bad");
        assertThat(sources).hasSize(4);
    }

    @Test
    void aCopyOfTheOldSourcesSeesNoCiphertext() {
        MutablePropertySources child = new MutablePropertySources(sources);
        install(Map.of("host", "cipher"), Map.of("port", 2), Map.of("host", "db2"));

        assertThat(new PropertySourcesPropertyResolver(child).getProperty("host"))
                .isEqualTo("db2");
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
