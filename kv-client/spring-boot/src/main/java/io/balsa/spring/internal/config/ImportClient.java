package io.balsa.spring.internal.config;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientObserver;
import io.balsa.spring.BalsaClientCustomizer;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.internal.config.ConfigImport.Connection;
import io.balsa.spring.internal.embedded.OnEmbeddedNode;
import io.balsa.spring.internal.settings.BlankProperties;
import io.balsa.spring.internal.settings.ClientSettings;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;

/** Creates the dedicated client of the {@code balsa:} imports, which are loaded before any bean exists. */
final class ImportClient {
    private ImportClient() {}

    static Connection open(Environment environment) {
        Binder binder = Binder.get(environment);
        Assert.state(
                !OnEmbeddedNode.isEnabled(binder),
                "an embedded node starts only after the configuration has been loaded. Remove the import, or set"
                        + " balsa.embedded.enabled=false and balsa.endpoints");
        BalsaProperties properties = binder.bindOrCreate(
                "balsa",
                Bindable.of(BalsaProperties.class),
                new BlankProperties(BindHandler.DEFAULT, new PropertySourcesPlaceholdersResolver(environment)));
        DefaultSslBundleRegistry bundles = bundles(binder, properties.tls().bundle());
        StaticListableBeanFactory beans = new StaticListableBeanFactory(Map.of("bundles", bundles));
        ClientSettings settings = new ClientSettings(
                properties,
                beans.getBeanProvider(SslBundles.class),
                beans.getBeanProvider(ClientObserver.class),
                beans.getBeanProvider(BalsaClientCustomizer.class));
        ClientBuilder builder = BalsaClient.builder().endpoints(properties.endpoints());
        settings.applyTo(builder);
        return new Connection(builder.build(), properties.deadline(), bundles);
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
}
