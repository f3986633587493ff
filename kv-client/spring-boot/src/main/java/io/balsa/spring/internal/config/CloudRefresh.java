package io.balsa.spring.internal.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Refreshes beans like Spring Cloud's {@code ContextRefresher}, but without reloading the environment. Only this class
 * refers to the optional {@code spring-cloud-context}.
 */
final class CloudRefresh {
    private static final String SCOPE = "refresh";

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final @Nullable RefreshScope scope;

    CloudRefresh(ConfigurableApplicationContext context, CreationGate gate) {
        this.context = context;
        beans = context.getBeanFactory();
        scope = beans.getRegisteredScope(SCOPE) instanceof RefreshScope registered ? registered : null;
        if (scope != null) {
            beans.registerScope(SCOPE, gate.guard(scope));
        }
    }

    /** Returns the steps of a refresh, which can fail independently. */
    List<Runnable> steps(Set<String> names) {
        if (scope == null) {
            return List.of();
        }
        List<Runnable> steps = new ArrayList<>();
        steps.add(() -> context.publishEvent(new EnvironmentChangeEvent(context, names)));
        steps.add(scope::refreshAll);
        // Spring Cloud would recreate a bean only on its next use, and its scheduled methods would stop until then.
        for (String name : beans.getBeanDefinitionNames()) {
            BeanDefinition definition = beans.getBeanDefinition(name);
            if (SCOPE.equals(definition.getScope()) && !definition.isLazyInit()) {
                steps.add(() -> beans.getBean(name));
            }
        }
        return steps;
    }
}
