package io.balsa.spring;

import io.balsa.spring.internal.config.ConfigImport;
import io.balsa.spring.internal.config.ConfigUpdates;
import io.balsa.spring.internal.config.PostProcessors;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Connects the imports to their application's lifecycle, health and elections. It ignores child contexts' events. The
 * imports of Spring Cloud's bootstrap context pass to the main context, which has the beans and listeners.
 */
final class ConfigImportLifecycle implements ApplicationListener<ApplicationEvent> {
    private static final String BOOTSTRAP_BEAN = "balsaBootstrapImport";

    private final ConfigImport imported;
    private final DefaultSslBundleRegistry bundles;
    private final boolean isBootstrap;
    private final AtomicBoolean isTaken = new AtomicBoolean();
    private volatile @Nullable ConfigurableApplicationContext bootstrapContext;
    private volatile @Nullable ConfigurableApplicationContext context;

    /** Holds an import for the main context. A bean that is a listener itself would receive each event twice. */
    private record BootstrapImport(ConfigImportLifecycle lifecycle) {}

    ConfigImportLifecycle(
            ConfigImport imported, DefaultSslBundleRegistry bundles, ConfigurableEnvironment environment) {
        this.imported = imported;
        this.bundles = bundles;
        PropertySource<?> bootstrap = environment.getPropertySources().get("bootstrap");
        isBootstrap = bootstrap != null && bootstrap.containsProperty("spring.config.name");
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof ApplicationStartedEvent started
                && started.getApplicationContext().equals(context)) {
            start(started.getApplicationContext());
        } else if (event instanceof ContextClosedEvent closed && isOwn(closed.getApplicationContext())) {
            imported.close();
        }
    }

    private boolean isOwn(@Nullable ApplicationContext other) {
        return other != null && (other.equals(context) || other.equals(bootstrapContext));
    }

    /** Closes the imports of a starting application, and removes their files. */
    void discard(ConfigurableEnvironment environment) {
        imported.close();
        imported.removeFrom(environment);
    }

    void failed(ApplicationFailedEvent event) {
        if ((context == null && bootstrapContext == null) || isOwn(event.getApplicationContext())) {
            imported.close();
        }
    }

    /**
     * Attaches an application's imports, and those of its bootstrap context.
     *
     * @param own the imports that the application has loaded itself, if any
     */
    static void attach(
            ConfigurableApplicationContext created, PostProcessors processors, @Nullable ConfigImportLifecycle own) {
        if (own != null && own.isBootstrap) {
            own.bootstrapContext = created;
            created.getBeanFactory().registerSingleton(BOOTSTRAP_BEAN, new BootstrapImport(own));
            return;
        }
        ConfigImportLifecycle inherited = created.getParent() instanceof ConfigurableApplicationContext parent
                        && parent.getBeanFactory().getSingleton(BOOTSTRAP_BEAN) instanceof BootstrapImport found
                        && !found.lifecycle.isTaken.getAndSet(true)
                ? found.lifecycle
                : null;
        if (own != null && inherited != null) {
            own.imported.absorb(inherited.imported);
        }
        ConfigImportLifecycle active = own != null ? own : inherited;
        if (active != null) {
            active.context = created;
            active.imported.attach(created, processors);
            BalsaHealth.Check check = details -> details.accept("config", active.imported.details());
            created.getBeanFactory().registerSingleton("balsaConfigHealthCheck", check);
        }
    }

    private void start(ConfigurableApplicationContext started) {
        for (String name : bundles.getBundleNames()) {
            started.getBeanProvider(SslBundles.class)
                    .ifAvailable(reloaded ->
                            reloaded.addBundleUpdateHandler(name, bundle -> bundles.updateBundle(name, bundle)));
        }
        LeaderElections elections =
                started.getBeanProvider(LeaderElections.class).getIfAvailable();
        imported.start(started, new Application(started, elections));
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
