package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientObserver;
import io.balsa.spring.internal.config.ConfigImport;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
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

/** Loads the {@code balsa:} imports, if there are any, with a dedicated client: no bean exists yet. */
final class ConfigImportListener implements SmartApplicationListener {
    private volatile @Nullable ConfigImportLifecycle lifecycle;

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type == ApplicationEnvironmentPreparedEvent.class || type == ApplicationFailedEvent.class;
    }

    /** Returns a position after the environment post-processors, and before the setup of logging. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 11;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        ConfigImportLifecycle added = lifecycle;
        if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
            load(prepared);
        } else if (event instanceof ApplicationFailedEvent failed && added != null) {
            added.failed(failed); // Spring Boot does not report an early failure to a listener that was just added.
        }
    }

    private void load(ApplicationEnvironmentPreparedEvent event) {
        ConfigurableEnvironment environment = event.getEnvironment();
        if (!ConfigImport.isRequested(environment)) {
            return;
        }
        Binder binder = Binder.get(environment);
        Assert.state(
                !OnEmbeddedNode.isEnabled(binder),
                "spring.config.import=balsa: cannot be used with an embedded node, which starts only after the"
                        + " configuration has been loaded. Remove the import, or set balsa.embedded.enabled=false"
                        + " and balsa.endpoints.");
        BalsaProperties properties = binder.bindOrCreate(
                "balsa",
                Bindable.of(BalsaProperties.class),
                new BlankProperties(BindHandler.DEFAULT, new PropertySourcesPlaceholdersResolver(environment)));
        DefaultSslBundleRegistry bundles = bundles(binder, properties.tls().bundle());
        ConfigImport imported = new ConfigImport(
                environment,
                client(properties, bundles),
                event.getSpringApplication().getClassLoader());
        ConfigImportLifecycle added = new ConfigImportLifecycle(imported, bundles);
        lifecycle = added;
        event.getSpringApplication().addListeners(added);
        imported.load(properties.deadline());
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
