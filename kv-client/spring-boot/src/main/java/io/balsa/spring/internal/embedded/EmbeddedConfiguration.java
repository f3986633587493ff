package io.balsa.spring.internal.embedded;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientObserver;
import io.balsa.embedded.BalsaNode;
import io.balsa.embedded.NodeBuilder;
import io.balsa.spring.BalsaClientCustomizer;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.EmbeddedProperties;
import io.balsa.spring.internal.health.BalsaHealth;
import io.balsa.spring.internal.settings.ClientSettings;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Starts a node from {@link EmbeddedProperties}. Only this class refers to the optional {@code balsa-embedded}. */
@Configuration(proxyBeanMethods = false)
@Conditional(OnEmbeddedNode.class)
@EnableConfigurationProperties(EmbeddedProperties.class)
public class EmbeddedConfiguration {
    /** Starts the node eagerly, because the other instances need its vote even if this instance never uses it. */
    @Bean(destroyMethod = "close")
    @Lazy(false)
    BalsaNode balsaNode(
            EmbeddedProperties embedded,
            BalsaProperties properties,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<ClientObserver> observers,
            ObjectProvider<BalsaClientCustomizer> customizers,
            ApplicationEventPublisher events) {
        return builder(embedded)
                .client(new ClientSettings(properties, bundles, observers, customizers)::applyTo)
                .onFailure(failure -> AvailabilityChangeEvent.publish(events, failure, LivenessState.BROKEN))
                .start();
    }

    /** Exposes the node's client. It has no destroy method, because the node closes it before stopping. */
    @Bean(destroyMethod = "")
    @ConditionalOnMissingBean
    BalsaClient balsaClient(BalsaNode node) {
        return node.client();
    }

    /**
     * Reports a node that failed during startup as broken again, because Spring Boot marks every started application as
     * live.
     */
    @Bean
    ApplicationListener<ApplicationReadyEvent> balsaNodeLiveness(BalsaNode node, ApplicationEventPublisher events) {
        return ready -> node.failure()
                .ifPresent(failure -> AvailabilityChangeEvent.publish(events, failure, LivenessState.BROKEN));
    }

    /** Replaces Spring Boot's bean. The node is looked up lazily, because starting it can publish an event to this bean. */
    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    @ConditionalOnExpression(
            "'${balsa.readiness.include-node:}'.trim() matches '(?i)(true)?'") // Absent, blank or true.
    ApplicationAvailabilityBean applicationAvailability(ObjectProvider<BalsaNode> node) {
        return new NodeAvailability(() -> node.getObject().isReady());
    }

    @Bean
    BalsaHealth.Check balsaNodeHealthCheck(BalsaNode node) {
        return details -> {
            details.accept("node", Map.of("id", node.id(), "url", node.url()));
            if (node.failure().isPresent()) {
                throw node.failure().get();
            }
        };
    }

    private static NodeBuilder builder(EmbeddedProperties properties) {
        if (properties.dataDir() == null) {
            throw new IllegalArgumentException("balsa.embedded.data-dir is required for an embedded node");
        }
        NodeBuilder builder = BalsaNode.builder().dataDir(properties.dataDir());
        ifSet(properties.id(), builder::id);
        ifSet(properties.clusterId(), builder::clusterId);
        ifSet(properties.http(), builder::http);
        ifSet(properties.advertiseHttp(), builder::advertiseHttp);
        ifSet(properties.etcdPort(), builder::etcdPort);
        ifSet(properties.raft(), builder::raft);
        ifSet(properties.advertiseRaft(), builder::advertiseRaft);
        ifSet(properties.operatorTokenFile(), builder::authentication);
        ifSet(properties.memoryMib(), builder::memoryMib);
        if (!properties.peers().isEmpty()) {
            builder.peers(String.join(",", properties.peers()));
        }
        if (properties.join()) {
            builder.join(true);
        }
        EmbeddedProperties.Tls tls = properties.tls();
        if (tls.certificate() != null && tls.key() != null && tls.ca() != null) {
            builder.tls(tls.certificate(), tls.key(), tls.ca());
        } else if (tls.certificate() != null || tls.key() != null || tls.ca() != null) {
            throw new IllegalArgumentException("balsa.embedded.tls requires all of certificate, key and ca");
        }
        EmbeddedProperties.ElectionTimeout timeout = properties.electionTimeout();
        if (timeout.min() != null && timeout.max() != null) {
            builder.electionTimeout(timeout.min(), timeout.max());
        } else if (timeout.min() != null || timeout.max() != null) {
            throw new IllegalArgumentException("balsa.embedded.election-timeout requires both min and max");
        }
        // An environment variable such as BALSA_EMBEDDED_SETTINGS_QUOTA_MB is bound as "quota.mb".
        properties.settings().forEach((name, value) -> builder.setting(name.replace('.', '-'), value));
        return builder;
    }

    private static <T> void ifSet(@Nullable T value, Consumer<T> setter) {
        if (value != null) {
            setter.accept(value);
        }
    }
}
