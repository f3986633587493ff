package io.balsa.spring;

import io.balsa.client.BalsaClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;

/** The beans behind {@link LeaderOnly} and the leadership events. They are idle until an election is joined. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(ElectionProperties.class)
class ElectionConfiguration {
    @Bean
    LeaderElections balsaLeaderElections(
            ElectionProperties properties, ObjectProvider<BalsaClient> client, ApplicationContext context) {
        return new LeaderElections(properties, context.getEnvironment(), client::getObject, context);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LeaderOnlyPostProcessor balsaLeaderOnlyPostProcessor(ApplicationContext context) {
        return new LeaderOnlyPostProcessor(context);
    }
}
