package io.balsa.spring.internal.config;

import org.jspecify.annotations.Nullable;
import org.springframework.core.env.EnumerablePropertySource;

/**
 * A source that lists no property, reports its use to {@link Reads}, and returns an object for its own name. It must be
 * enumerable, or binding would call the getters of all properties that no source mentions.
 */
final class EmptySource extends EnumerablePropertySource<Object> {
    EmptySource(String name, Object content) {
        super(name, content);
    }

    @Override
    public String[] getPropertyNames() {
        Reads.listed();
        return new String[0];
    }

    @Override
    public boolean containsProperty(String property) {
        return getProperty(property) != null;
    }

    @Override
    public @Nullable Object getProperty(String property) {
        Reads.requested(property);
        return property.equals(getName()) ? getSource() : null;
    }
}
