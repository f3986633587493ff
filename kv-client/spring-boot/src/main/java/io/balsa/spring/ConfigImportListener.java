package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientObserver;
import io.balsa.spring.internal.config.ConfigImport;
import io.balsa.spring.internal.config.PostProcessors;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/** Loads the {@code balsa:} imports for {@link ConfigImportHook}, with a dedicated client: no bean exists yet. */
final class ConfigImportListener implements SmartApplicationListener {
    private static final Set<Class<?>> EVENTS = Set.of(
            ApplicationStartingEvent.class,
            ApplicationEnvironmentPreparedEvent.class,
            ApplicationContextInitializedEvent.class,
            ApplicationFailedEvent.class);

    private final AtomicReference<@Nullable ApplicationStartingEvent> starting = new AtomicReference<>();
    private volatile @Nullable PostProcessors processors;
    private volatile @Nullable ConfigImportLifecycle lifecycle;

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return EVENTS.contains(type);
    }

    /** Returns a position directly after the environment post-processors. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 11;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        PostProcessors running = processors;
        ConfigImportLifecycle added = lifecycle;
        if (event instanceof ApplicationStartingEvent start) {
            starting.set(start);
            processors = null;
            lifecycle = null;
        } else if (event instanceof ApplicationEnvironmentPreparedEvent prepared && running != null) {
            running.finished();
            loadLateImports(prepared, running);
        } else if (event instanceof ApplicationContextInitializedEvent initialized && running != null) {
            ConfigImportLifecycle.attach(initialized.getApplicationContext(), running, added);
        } else if (event instanceof ApplicationFailedEvent failed && added != null && running != null) {
            added.failed(failed); // Spring Boot does not report an early failure to a listener that was just added.
            running.explain(failed.getException());
        }
    }

    /** Adds the imported files to the environment, once for each start of the application. */
    void load(ConfigurableEnvironment environment, SpringApplication application) {
        ApplicationStartingEvent start = starting.getAndSet(null);
        if (start == null) {
            return;
        }
        PostProcessors running = new PostProcessors(application, environment, start);
        processors = running;
        if (isEnabled(environment) && ConfigImport.isRequested(environment)) {
            // A later post-processor may provide or decrypt the client's settings.
            ConfigurableEnvironment settings = running.preview();
            if (isEnabled(settings)) {
                load(environment, settings, application, running);
            }
        }
    }

    /** Loads the imports, possibly for the second time, if a post-processor after the hook has added one. */
    private void loadLateImports(ApplicationEnvironmentPreparedEvent prepared, PostProcessors running) {
        ConfigurableEnvironment environment = prepared.getEnvironment();
        ConfigImportLifecycle early = lifecycle;
        if (isEnabled(environment)
                && ConfigImport.isRequested(environment)
                && (early == null || early.discardIfIncomplete())) {
            load(environment, environment, prepared.getSpringApplication(), running);
        }
    }

    private static boolean isEnabled(ConfigurableEnvironment environment) {
        Binder binder = Binder.get(environment);
        String name = "balsa.config.enabled";
        return !StringUtils.hasText(binder.bind(name, String.class).orElse(""))
                || binder.bind(name, Boolean.class).get();
    }

    private void load(
            ConfigurableEnvironment environment,
            ConfigurableEnvironment settings,
            SpringApplication application,
            PostProcessors running) {
        Binder binder = Binder.get(settings);
        Assert.state(
                !OnEmbeddedNode.isEnabled(binder),
                "spring.config.import=balsa: cannot be used with an embedded node, which starts only after the"
                        + " configuration has been loaded. Remove the import, or set balsa.embedded.enabled=false"
                        + " and balsa.endpoints.");
        BalsaProperties properties = binder.bindOrCreate(
                "balsa",
                Bindable.of(BalsaProperties.class),
                new BlankProperties(BindHandler.DEFAULT, new PropertySourcesPlaceholdersResolver(settings)));
        DefaultSslBundleRegistry bundles = bundles(binder, properties.tls().bundle());
        ConfigImport imported =
                new ConfigImport(environment, settings, client(properties, bundles), application.getClassLoader());
        ConfigImportLifecycle added = new ConfigImportLifecycle(imported, bundles, environment);
        lifecycle = added;
        application.addListeners(added);
        imported.load(properties.deadline(), running);
    }

    /** Loads only the client's bundle, because the others may depend on imported properties. */
    private static DefaultSslBundleRegistry bundles(Binder binder, @Nullable String name) {
        DefaultSslBundleRegistry registry = new DefaultSslBundleRegistry();
        if (name != null) {
            SslProperties.Bundles all =
                    binder.bindOrCreate("spring.ssl", SslProperties.class).getBundle();
            Optional.ofNullable(all.getPem().get(name))
                    .map(PropertiesSslBundle::get)
                    .or(() -> Optional.ofNullable(all.getJks().get(name)).map(PropertiesSslBundle::get))
                    .ifPresent(bundle -> registry.registerBundle(name, bundle));
        }
        return registry;
    }

    private static BalsaClient client(BalsaProperties properties, SslBundles bundles) {
        StaticListableBeanFactory beans = new StaticListableBeanFactory(Map.of("bundles", bundles));
        ClientSettings settings = new ClientSettings(
                properties,
                beans.getBeanProvider(SslBundles.class),
                beans.getBeanProvider(ClientObserver.class),
                beans.getBeanProvider(BalsaClientCustomizer.class));
        ClientBuilder builder = BalsaClient.builder().endpoints(properties.endpoints());
        settings.applyTo(builder);
        return builder.build();
    }
}
