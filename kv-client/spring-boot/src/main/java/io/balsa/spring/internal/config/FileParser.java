package io.balsa.spring.internal.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.support.SpringFactoriesLoader;

/** Parses a file with Spring's loaders, and selects the documents that apply to this application. */
final class FileParser {
    private static final Pattern YAML_POSITION = Pattern.compile("(?m)^ in '\\w+', (line \\d+, column \\d+):$");
    /** The properties that Spring Boot has already evaluated when the files are loaded. */
    private static final Pattern LOCAL_ONLY =
            Pattern.compile("spring\\.(config\\.import|profiles(\\.(active|default|include|group\\..*))?)(\\[\\d+])?");

    private final Map<String, PropertySourceLoader> loaders = new LinkedHashMap<>();
    private final Environment environment;

    FileParser(Environment environment, @Nullable ClassLoader classLoader) {
        this.environment = environment;
        for (PropertySourceLoader loader :
                SpringFactoriesLoader.loadFactories(PropertySourceLoader.class, classLoader)) {
            for (String extension : loader.getFileExtensions()) {
                loaders.putIfAbsent(extension, loader);
            }
        }
    }

    /** Returns the supported file extensions, highest precedence first. */
    List<String> extensions() {
        return List.copyOf(loaders.keySet());
    }

    /**
     * Returns the active documents of a file, highest precedence first.
     *
     * @param format one of the {@link #extensions}
     * @throws UnusableConfigException if the file is invalid
     */
    List<EnumerablePropertySource<?>> parse(String key, String format, byte[] content) {
        List<EnumerablePropertySource<?>> active = new ArrayList<>();
        for (EnumerablePropertySource<?> document : load(key, format, new StoredFile(key, format, content))) {
            if (isActive(key, document)) {
                rejectLocalOnly(key, document);
                active.addFirst(document);
            }
        }
        return active;
    }

    private List<EnumerablePropertySource<?>> load(String key, String format, StoredFile file) {
        try {
            PropertySourceLoader loader = Objects.requireNonNull(loaders.get(format));
            return loader.load(file.getDescription(), file).stream()
                    .<EnumerablePropertySource<?>>map(document -> (EnumerablePropertySource<?>) document)
                    .toList();
        } catch (IOException | RuntimeException | StackOverflowError failure) { // YAML anchors can form a cycle.
            throw new UnusableConfigException(key, "does not parse: " + describe(failure));
        }
    }

    private static String describe(Throwable failure) {
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
        String message = String.valueOf(failure.getMessage());
        if (message.startsWith("special characters")) {
            return "it has control characters";
        }
        if (message.startsWith("Malformed \\u")) {
            return "it has a malformed \\uxxxx escape";
        }
        var positions = YAML_POSITION.matcher(message).results().map(position -> " at " + position.group(1));
        return cause.getClass().getSimpleName() + positions.reduce("", (context, problem) -> problem);
    }

    private boolean isActive(String key, PropertySource<?> document) {
        Binder binder = new Binder(
                ConfigurationPropertySources.from(document), new PropertySourcesPlaceholdersResolver(environment));
        CloudPlatform platform = Objects.requireNonNullElse(CloudPlatform.getActive(environment), CloudPlatform.NONE);
        try {
            String[] profiles = binder.bind("spring.config.activate.on-profile", String[].class)
                    .orElse(new String[0]);
            return (profiles.length == 0 || environment.matchesProfiles(profiles))
                    && binder.bind("spring.config.activate.on-cloud-platform", CloudPlatform.class)
                                    .orElse(platform)
                            == platform;
        } catch (BindException | IllegalArgumentException invalid) {
            throw new UnusableConfigException(key, "has an invalid spring.config.activate condition");
        }
    }

    private static void rejectLocalOnly(String key, EnumerablePropertySource<?> document) {
        for (String name : document.getPropertyNames()) {
            if (LOCAL_ONLY.matcher(name).matches()) {
                throw new UnusableConfigException(key, "sets " + name + ", which belongs in the local configuration");
            }
        }
    }
}
