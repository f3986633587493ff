package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientObserver;
import io.balsa.telemetry.ClientMetrics;
import io.balsa.telemetry.ClientTracing;
import io.micrometer.core.instrument.MeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import java.nio.file.Path;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Creates a {@link BalsaClient} bean from {@link BalsaProperties}, unless the application defines one. The client
 * connects on first use and is closed after all beans that depend on it. All {@link ClientObserver} beans are
 * registered with it.
 */
@AutoConfiguration
@EnableConfigurationProperties(BalsaProperties.class)
public class BalsaAutoConfiguration {
    /** Creates the configuration. Spring Boot calls this constructor. */
    public BalsaAutoConfiguration() {}

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    BalsaClient balsaClient(
            BalsaProperties properties,
            ObjectProvider<ClientObserver> observers,
            ObjectProvider<BalsaClientCustomizer> customizers) {
        ClientBuilder builder = BalsaClient.builder()
                .endpoints(properties.endpoints())
                .deadline(properties.deadline())
                .consistency(properties.consistency());
        if (properties.token() != null) {
            builder.token(properties.token());
        }
        if (properties.tokenFile() != null) {
            builder.tokenFile(properties.tokenFile());
        }
        addTls(properties.tls(), builder);
        observers.orderedStream().forEach(builder::observer);
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        return builder.build();
    }

    private static void addTls(BalsaProperties.Tls tls, ClientBuilder builder) {
        if (tls.trust() != null) {
            builder.trust(tls.trust());
        }
        Path certificate = tls.certificate();
        if (certificate != null) {
            builder.certificate(certificate, tls.key() == null ? certificate : tls.key());
        } else if (tls.key() != null) {
            throw new IllegalArgumentException("balsa.tls.key requires balsa.tls.certificate");
        }
    }

    /** Spring Boot binds them to each registry. */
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

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static class Healthy {
        @Bean
        @ConditionalOnMissingBean(name = "balsaHealthIndicator")
        @ConditionalOnEnabledHealthIndicator("balsa")
        HealthIndicator balsaHealthIndicator(BalsaClient client) {
            return new BalsaHealth(client);
        }
    }
}
