package io.balsa.spring.internal.config;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Leads from the temporary environment of Spring Cloud's refresh to the running imports. The refresh copies all sources
 * of that environment into the application's. It therefore gets the application's own sources: newly loaded ones would
 * never change again, and without any, its post-processors would drop what they have derived from them.
 */
public final class RefreshLink {
    /** The name of the empty property source that carries the link. */
    static final String NAME = "balsaImports";

    private final List<ImportedSources> imports;

    private RefreshLink(List<ImportedSources> imports) {
        this.imports = imports;
    }

    static void add(ConfigurableEnvironment environment, ImportedSources imported) {
        List<ImportedSources> all = new ArrayList<>(imports(environment));
        all.add(imported);
        PropertySource<RefreshLink> link = new PropertySource<>(NAME, new RefreshLink(all)) {
            @Override
            public @Nullable Object getProperty(String property) {
                return null;
            }
        };
        // The refresh inserts new sources after the previous one that it knows, so both environments need the same
        // order.
        MutablePropertySources sources = environment.getPropertySources();
        if (sources.contains(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME)) {
            sources.addAfter(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, link);
        } else {
            sources.addLast(link);
        }
    }

    private static List<ImportedSources> imports(ConfigurableEnvironment environment) {
        PropertySource<?> source = environment.getPropertySources().get(NAME);
        return source != null && source.getSource() instanceof RefreshLink link ? link.imports : List.of();
    }

    /**
     * Fills the slots that belong to running imports with their current files.
     *
     * @param environment an environment, after Spring Boot has processed its imports
     * @param application its application, if it is known
     */
    public static void addRunningImports(ConfigurableEnvironment environment, @Nullable SpringApplication application) {
        List<ImportedSources> running = imports(environment);
        PostProcessors processors =
                running.isEmpty() || application == null ? null : new PostProcessors(application, environment, null);
        running.forEach(imported -> imported.share(environment.getPropertySources()));
        if (processors != null) {
            processors.imported();
        }
    }

    /** Returns the slots that belong to no running import, highest precedence first. */
    static List<Slot> newSlots(ConfigurableEnvironment environment) {
        List<ImportedSources> running = imports(environment);
        return Slot.in(environment).stream()
                .filter(slot -> running.stream().noneMatch(imported -> imported.has(slot)))
                .toList();
    }
}
