package io.balsa.spring.internal.health;

import io.balsa.client.BalsaClient;
import io.balsa.spring.internal.job.JobRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adapts {@link BalsaHealth} to the health API of Spring Boot 4. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
public class Boot4HealthConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = "balsaHealthIndicator")
    @ConditionalOnEnabledHealthIndicator("balsa")
    HealthIndicator balsaHealthIndicator(
            BalsaClient client, JobRegistry jobs, ObjectProvider<BalsaHealth.Check> checks) {
        BalsaHealth balsa = new BalsaHealth(client, jobs, checks.stream().toList());
        return new AbstractHealthIndicator(BalsaHealth.FAILURE_MESSAGE) {
            @Override
            protected void doHealthCheck(Health.Builder health) {
                balsa.check(health::withDetail);
                health.up();
            }
        };
    }
}
