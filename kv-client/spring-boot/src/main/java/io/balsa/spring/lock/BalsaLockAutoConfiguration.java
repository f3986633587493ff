package io.balsa.spring.lock;

import io.balsa.client.BalsaClient;
import io.balsa.spring.BalsaAutoConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.StringUtils;

/**
 * Creates a {@link BalsaLockProvider} and a {@link BalsaLockRegistry}, unless the application defines its own. Both
 * are lazy, so that an application that only has their libraries needs no namespace.
 */
@AutoConfiguration(after = BalsaAutoConfiguration.class)
@ConditionalOnSingleCandidate(BalsaClient.class)
@ConditionalOnExpression("'${balsa.locks.enabled:}'.trim() matches '(?i)(true)?'") // Absent, blank or true.
@EnableConfigurationProperties(LockProperties.class)
public class BalsaLockAutoConfiguration {
    /** Creates the configuration. Spring Boot calls this constructor. */
    public BalsaLockAutoConfiguration() {}

    private static String namespace(LockProperties properties, Environment environment) {
        String namespace = properties.namespace();
        String name = StringUtils.hasText(namespace) ? namespace : environment.getProperty("spring.application.name");
        if (name == null || name.isBlank()) {
            // Any default would be shared by unrelated applications, which would then skip each other's jobs.
            throw new IllegalStateException("The locks have no namespace. Set spring.application.name or"
                    + " balsa.locks.namespace, or turn them off with balsa.locks.enabled=false.");
        }
        return name;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockProvider.class)
    static class ShedLock {
        @Bean
        @Lazy
        @ConditionalOnMissingBean(LockProvider.class)
        BalsaLockProvider balsaLockProvider(BalsaClient client, LockProperties properties, Environment environment) {
            return new BalsaLockProvider(client, "balsa/shedlock/" + namespace(properties, environment) + "/");
        }

        /** With {@code @EnableSchedulerLock}, creates the provider at startup. ShedLock would wait for the first job. */
        @Bean
        @ConditionalOnBean(type = "net.javacrumbs.shedlock.spring.ExtendedLockConfigurationExtractor")
        SmartInitializingSingleton balsaLockProviderCheck(ObjectProvider<BalsaLockProvider> providers) {
            return () -> providers.forEach(provider -> {});
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    static class Integration {
        @Bean
        @Lazy
        @ConditionalOnMissingBean(LockRegistry.class)
        BalsaLockRegistry balsaLockRegistry(BalsaClient client, LockProperties properties, Environment environment) {
            return new BalsaLockRegistry(client, namespace(properties, environment) + "/", properties.ttl());
        }

        @Bean
        RegistryTypeCheck balsaRegistryTypeCheck(ConfigurableListableBeanFactory beans) {
            return new RegistryTypeCheck(beans);
        }
    }
}
