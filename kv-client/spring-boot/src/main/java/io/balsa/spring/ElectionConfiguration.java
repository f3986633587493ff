package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.spring.internal.config.RefreshedJobs;
import io.balsa.spring.internal.election.Candidacies;
import io.balsa.spring.internal.election.TransactionGuard;
import io.balsa.spring.internal.job.JobMetrics;
import io.balsa.spring.internal.job.JobMonitor;
import io.balsa.spring.internal.job.JobRegistry;
import io.balsa.spring.internal.job.JobSchedulingPostProcessor;
import io.balsa.spring.internal.job.LeaderOnlyPostProcessor;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.transaction.ConfigurableTransactionManager;

/** The beans behind {@link LeaderOnly} and the leadership events. They are idle until an election is joined. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({ElectionProperties.class, HealthCheckProperties.class, JobProperties.class})
class ElectionConfiguration {
    @Bean
    Candidacies balsaCandidacies(
            ElectionProperties properties,
            HealthCheckProperties checkProperties,
            ObjectProvider<LeaderHealthCheck> checks,
            ObjectProvider<BalsaClient> client,
            ApplicationContext context) {
        return new Candidacies(
                properties,
                checkProperties,
                () -> checks.orderedStream().toList(),
                context.getEnvironment(),
                client::getObject,
                context);
    }

    @Bean
    LeaderElections balsaLeaderElections(Candidacies candidacies) {
        return new LeaderElections(candidacies);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LeaderOnlyPostProcessor balsaLeaderOnlyPostProcessor(ApplicationContext context) {
        return new LeaderOnlyPostProcessor(context);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static BeanFactoryPostProcessor balsaJobScheduling() {
        return JobSchedulingPostProcessor::install;
    }

    @Bean
    JobRegistry balsaJobRegistry(Candidacies elections, JobProperties properties) {
        return new JobRegistry(elections, properties);
    }

    @Bean
    @Lazy(false)
    JobMonitor balsaJobMonitor(JobRegistry jobs) {
        return new JobMonitor(jobs);
    }

    @Bean
    ApplicationListener<AvailabilityChangeEvent<?>> balsaCandidacy(Candidacies elections) {
        return event -> {
            if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
                elections.applicationIsReady();
            }
        };
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class Metrics {
        @Bean
        JobMetrics balsaJobMetrics(JobRegistry jobs) {
            return new JobMetrics(jobs);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RefreshScopeRefreshedEvent.class)
    static class Refreshes {
        @Bean
        RefreshedJobs balsaRefreshedJobs(ConfigurableListableBeanFactory beans, LeaderOnlyPostProcessor jobs) {
            return new RefreshedJobs(beans, jobs::beanNames);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ConfigurableTransactionManager.class)
    static class Transactions {
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static TransactionGuard balsaTransactionGuard() {
            return new TransactionGuard();
        }
    }
}
