package io.balsa.spring.internal.config;

import io.balsa.spring.ConfigChangedEvent;
import io.balsa.spring.internal.election.Candidacies;
import io.balsa.spring.internal.health.BalsaHealth;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Connects the {@code balsa:} imports to their application's lifecycle, health and elections. */
@Order(Ordered.HIGHEST_PRECEDENCE + 11) // Directly after the environment post-processors.
final class ConfigImportListener implements ApplicationListener<SpringApplicationEvent> {
    /** The latest start. An application keeps its listeners when it restarts. */
    private volatile @Nullable Startup startup;

    /** Begins a start, before Spring Cloud's bootstrap context and the post-processors. */
    @Order(Ordered.HIGHEST_PRECEDENCE + 4)
    static final class Early implements ApplicationListener<ApplicationEnvironmentPreparedEvent> {
        @Override
        public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
            for (Object listener : event.getSpringApplication().getListeners()) {
                if (listener instanceof ConfigImportListener imports) {
                    imports.startup =
                            new Startup(event.getSpringApplication(), event.getEnvironment(), ImportClient::open);
                }
            }
        }
    }

    @Override
    public void onApplicationEvent(SpringApplicationEvent event) {
        Startup current = startup;
        if (current == null || !current.belongsTo(event.getSpringApplication())) {
            return; // The event of a child context.
        }
        switch (event) {
            case ApplicationEnvironmentPreparedEvent _ -> current.finish();
            case ApplicationContextInitializedEvent initialized ->
                current.ownImport().ifPresent(imported -> attach(imported, initialized.getApplicationContext()));
            case ApplicationStartedEvent started ->
                current.ownImport().ifPresent(imported -> start(imported, started.getApplicationContext()));
            case ApplicationFailedEvent _ -> current.ownImport().ifPresent(ConfigImport::close);
            default -> {}
        }
    }

    private static void attach(ConfigImport imported, ConfigurableApplicationContext context) {
        imported.attach(context);
        BalsaHealth.Check check = details -> details.accept("config", imported.details());
        context.getBeanFactory().registerSingleton("balsaConfigHealthCheck", check);
        context.addApplicationListener(event -> {
            if (event instanceof ContextClosedEvent closed && context.equals(closed.getApplicationContext())) {
                imported.close();
            }
        });
    }

    private static void start(ConfigImport imported, ConfigurableApplicationContext context) {
        context.getBeanProvider(SslBundles.class).ifAvailable(imported::follow);
        Candidacies elections = context.getBeanProvider(Candidacies.class).getIfAvailable();
        imported.start(context, new Application(context, elections));
    }

    private record Application(
            ConfigurableApplicationContext context,
            @Nullable Candidacies elections) implements ConfigImport.Target {
        @Override
        public void refresh(Runnable refresh) {
            if (elections == null) {
                refresh.run();
            } else {
                elections.keepCandidaciesDuring(refresh);
            }
        }

        @Override
        public void changed(long revision, Set<String> names) {
            context.publishEvent(new ConfigChangedEvent(revision, names));
        }
    }
}
