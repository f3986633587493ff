package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientObserver;
import io.balsa.spring.internal.embedded.EmbeddedConfiguration;
import io.balsa.spring.internal.health.Boot3HealthConfiguration;
import io.balsa.spring.internal.health.Boot4HealthConfiguration;
import io.balsa.spring.internal.settings.BlankProperties;
import io.balsa.spring.internal.settings.ClientSettings;
import io.balsa.telemetry.ClientMetrics;
import io.balsa.telemetry.ClientTracing;
import io.micrometer.core.instrument.MeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/**
 * Creates a {@link BalsaClient} bean from {@link BalsaProperties}, unless the application defines one. The client
 * connects on first use and is closed after all beans that depend on it. All {@link ClientObserver} beans are
 * registered with it. If {@link EmbeddedProperties} are set, it also starts a node, and the client is the node's.
 */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@EnableConfigurationProperties(BalsaProperties.class)
@Import({
    EmbeddedConfiguration.class,
    ElectionConfiguration.class,
    Boot3HealthConfiguration.class,
    Boot4HealthConfiguration.class
})
public class BalsaAutoConfiguration {
    /** Creates the configuration. Spring Boot calls this constructor. */
    public BalsaAutoConfiguration() {}

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ConfigurationPropertiesBindHandlerAdvisor balsaBlankProperties(Environment environment) {
        return parent -> new BlankProperties(parent, new PropertySourcesPlaceholdersResolver(environment));
    }

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    BalsaClient balsaClient(
            BalsaProperties properties,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<ClientObserver> observers,
            ObjectProvider<BalsaClientCustomizer> customizers) {
        ClientBuilder builder = BalsaClient.builder().endpoints(properties.endpoints());
        new ClientSettings(properties, bundles, observers, customizers).applyTo(builder);
        return builder.build();
    }

    /** Provides the client metrics, which Spring Boot binds to each meter registry. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class Metrics {
        @Bean
        @ConditionalOnMissingBean
        ClientMetrics balsaClientMetrics() {
            return new ClientMetrics();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(OpenTelemetry.class)
    static class Tracing {
        @Bean
        BalsaClientCustomizer balsaClientTracing(ObjectProvider<OpenTelemetry> openTelemetry) {
            return builder -> openTelemetry.ifAvailable(found -> builder.observer(new ClientTracing(found)));
        }
    }
}
