package io.balsa.spring.internal.settings;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;

/** Binds a blank {@code balsa.*} property as if it were absent, so that {@code ${VARIABLE:}} selects the default. */
public final class BlankProperties extends AbstractBindHandler {
    private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("balsa");

    private final PlaceholdersResolver placeholders;

    public BlankProperties(BindHandler parent, PlaceholdersResolver placeholders) {
        super(parent);
        this.placeholders = placeholders;
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        if (context.getDepth() == 0
                || !ROOT.isAncestorOf(name)
                || name.isLastElementIndexed()
                || !isBlank(name, context)) {
            return super.onStart(name, target, context);
        }
        super.onSuccess(name, target, context, ""); // Otherwise, the property would be rejected as unknown.
        return null;
    }

    private boolean isBlank(ConfigurationPropertyName name, BindContext context) {
        ConfigurationProperty first = null;
        for (ConfigurationPropertySource source : context.getSources()) {
            if (source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT) {
                return false; // An empty YAML section must not hide the properties that another source has in it.
            }
            first = first == null ? source.getConfigurationProperty(name) : first;
        }
        return first != null
                && placeholders.resolvePlaceholders(first.getValue()) instanceof String text
                && text.isBlank();
    }
}
