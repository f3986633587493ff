package io.balsa.spring.internal.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.Environment;

/** The properties that determine whether and from where the files are loaded. */
final class ConnectionSettings {
    static final String PLACES = "local files, environment variables or system properties";
    static final String HINT = "The import takes its connection's settings from " + PLACES
            + ", before a post-processor can provide or decrypt them";

    private static final String ENABLED = "balsa.config.enabled";
    private static final List<String> NAMES =
            List.of("endpoints", "token", "token-file", "tls.bundle", "tls.trust", "tls.certificate", "tls.key");

    private ConnectionSettings() {}

    static boolean isEnabled(Environment environment) {
        Binder binder = Binder.get(environment);
        return binder.bind(ENABLED, String.class).orElse("").isBlank()
                || binder.bind(ENABLED, Boolean.class).get();
    }

    /**
     * Returns the values by name. It omits those that the files set to a secret or a placeholder, which a post-processor
     * may resolve for the application's client.
     */
    static Map<String, Object> of(Environment environment, Version imported) {
        Map<String, Bindable<?>> types = new HashMap<>(Map.of(ENABLED, Bindable.of(String.class)));
        Binder binder = Binder.get(environment);
        if (!imported.equals(Version.NONE)) {
            NAMES.forEach(name -> types.put("balsa." + name, Bindable.listOf(String.class)));
            String bundle = binder.bind("balsa.tls.bundle", String.class).orElse("");
            for (String format : bundle.isBlank() ? List.<String>of() : List.of("pem.", "jks.")) {
                types.put("spring.ssl.bundle." + format + bundle, Bindable.mapOf(String.class, String.class));
            }
        }
        Map<String, Object> values = new HashMap<>();
        types.forEach((text, type) -> {
            ConfigurationPropertyName name = Layers.root(text);
            boolean isResolvedLater = imported.values().entrySet().stream()
                    .filter(one -> one.getValue().contains("${")
                            || !Secrets.markerOf(one.getValue()).isEmpty())
                    .map(one -> Layers.root(one.getKey()))
                    .anyMatch(root -> name.equals(root) || name.isAncestorOf(root));
            values.put(
                    text,
                    isResolvedLater
                            ? ""
                            : binder.bind(name, type).map(String::valueOf).orElse(""));
        });
        return values;
    }
}
