package io.balsa.spring.internal.config;

import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * The imported property sources, which are views of the current {@link Version}. One write therefore replaces the content
 * of all, also behind a wrapper and in a child context. Thread-safe.
 */
final class ImportedSources {
    /** An unlisted property, by which a view is recognized behind a wrapper. */
    private static final String PROBE = "balsa:view";

    private volatile Version current = Version.NONE;
    private volatile @Nullable Version offered;

    Version current() {
        return current;
    }

    void switchTo(Version version) {
        current = version;
    }

    /** Runs a refresh. The views that are created meanwhile show the version, and the others do not yet. */
    void offer(Version version, Runnable refresh) {
        offered = version;
        try {
            refresh.run();
        } finally {
            offered = null;
        }
    }

    /** Returns the sources of a slot, highest precedence first. Spring Cloud needs them to have a local file's type. */
    @SuppressWarnings("ReferenceEquality") // A view belongs to one refresh.
    List<PropertySource<?>> views(Slot slot, Runnable beforeRead) {
        Version own = offered;
        return slot.sourceNames().stream()
                .<PropertySource<?>>map(name -> new OriginTrackedMapPropertySource(name, new View(() -> {
                    beforeRead.run();
                    return (own != null && own == offered ? own : current).content(name);
                })))
                .toList();
    }

    /** Returns whether a source passes its lookups to a view, as opposed to being a copy of one. */
    static boolean follows(PropertySource<?> source) {
        return source.getProperty(PROBE) != null;
    }

    private static final class View extends AbstractMap<String, Object> {
        private final Supplier<Map<String, Object>> content;

        View(Supplier<Map<String, Object>> content) {
            this.content = content;
        }

        @Override
        public @Nullable Object get(@Nullable Object key) {
            return PROBE.equals(key) ? PROBE : content.get().get(key);
        }

        @Override
        public boolean containsKey(@Nullable Object key) {
            return content.get().containsKey(key);
        }

        @Override
        public Set<String> keySet() {
            return content.get().keySet();
        }

        @Override
        public Set<Map.Entry<String, Object>> entrySet() {
            return content.get().entrySet();
        }

        /** Omits the values, which a debug log would otherwise show. */
        @Override
        public String toString() {
            return "imported properties";
        }
    }
}
