package io.balsa.spring;

import io.balsa.spring.internal.config.ConfigImport;
import io.balsa.spring.internal.config.ConfigUpdates;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;

/** Connects the imports to their application's lifecycle, health and elections. It ignores child contexts' events. */
final class ConfigImportLifecycle implements ApplicationListener<ApplicationEvent> {
    private final ConfigImport imported;
    private final DefaultSslBundleRegistry bundles;
    private volatile @Nullable ConfigurableApplicationContext context;
    private volatile boolean hasFailed;

    ConfigImportLifecycle(ConfigImport imported, DefaultSslBundleRegistry bundles) {
        this.imported = imported;
        this.bundles = bundles;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        ConfigurableApplicationContext own = context;
        if (event instanceof ApplicationContextInitializedEvent initialized && own == null && !hasFailed) {
            attach(initialized.getApplicationContext());
        } else if (event instanceof ApplicationStartedEvent started
                && started.getApplicationContext().equals(own)) {
            start(started.getApplicationContext());
        } else if (event instanceof ContextClosedEvent closed
                && closed.getApplicationContext().equals(own)) {
            imported.close();
        }
    }

    void failed(ApplicationFailedEvent event) {
        ConfigurableApplicationContext own = context;
        if (own == null || own.equals(event.getApplicationContext())) {
            hasFailed = true;
            imported.close();
        }
    }

    private void attach(ConfigurableApplicationContext created) {
        context = created;
        BalsaHealth.Check check =
                details -> details.accept("config", imported.updates().details());
        created.getBeanFactory().registerSingleton("balsaConfigHealthCheck", check);
    }

    private void start(ConfigurableApplicationContext started) {
        for (String name : bundles.getBundleNames()) {
            started.getBeanProvider(SslBundles.class)
                    .ifAvailable(reloaded ->
                            reloaded.addBundleUpdateHandler(name, bundle -> bundles.updateBundle(name, bundle)));
        }
        imported.updates()
                .start(
                        started,
                        new Application(
                                started,
                                started.getBeanProvider(LeaderElections.class).getIfAvailable()));
    }

    private record Application(
            ConfigurableApplicationContext context,
            @Nullable LeaderElections elections) implements ConfigUpdates.Target {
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
