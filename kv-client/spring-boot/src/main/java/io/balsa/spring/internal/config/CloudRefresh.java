package io.balsa.spring.internal.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.Scope;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration.RefreshProperties;
import org.springframework.cloud.bootstrap.encrypt.EnvironmentDecryptApplicationInitializer;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.refresh.LegacyContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Refreshes beans like Spring Cloud's {@code ContextRefresher}, but without reloading the local files. Only this class
 * refers to the optional {@code spring-cloud-context}.
 */
final class CloudRefresh {
    /** The name of the property source with the plain text of all {@code {cipher}} values. */
    static final String DECRYPTED = "decrypted";

    private static final String SCOPE = "refresh";

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final @Nullable RefreshScope scope;

    CloudRefresh(ConfigurableApplicationContext context, CreationGate gate) {
        this.context = context;
        beans = context.getBeanFactory();
        Scope registered = beans.getRegisteredScope(SCOPE);
        scope = registered != null && CreationGate.unguarded(registered) instanceof RefreshScope found ? found : null;
        if (registered != null && scope != null) {
            beans.registerScope(SCOPE, gate.guard(registered));
        }
    }

    /** Makes {@code /actuator/refresh} copy the {@link RefreshLink} into its temporary environment. */
    static void retainLink(ConfigurableApplicationContext context) {
        context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof RefreshProperties properties) {
                    // The refresher keeps the first list, and a rebinding may clear it, so it is changed in place.
                    List<String> retained = Objects.requireNonNullElseGet(
                            properties.getAdditionalPropertySourcesToRetain(), ArrayList::new);
                    if (!retained.contains(RefreshLink.NAME)) {
                        retained.add(RefreshLink.NAME);
                    }
                    properties.setAdditionalPropertySourcesToRetain(retained);
                }
                return bean;
            }
        });
    }

    /** Decrypts an environment as the bootstrap context, if there is one, has decrypted the application's. */
    static void decryptLikeBootstrap(ConfigurableApplicationContext context, ConfigurableEnvironment environment) {
        context.getBeanProvider(EnvironmentDecryptApplicationInitializer.class).ifUnique(decryption -> {
            GenericApplicationContext holder = new GenericApplicationContext();
            holder.setEnvironment(environment);
            decryption.initialize(holder);
        });
    }

    /**
     * Runs an action after each {@code /actuator/refresh} with a bootstrap context, before any bean is refreshed. Such a
     * refresh replaces all decrypted values with those of the bootstrap context's files.
     */
    void afterBootstrapRefresh(Runnable action) {
        if (lock() instanceof LegacyContextRefresher refresher) {
            context.addApplicationListener(new SmartApplicationListener() {
                @Override
                public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
                    return type == EnvironmentChangeEvent.class;
                }

                @Override
                public int getOrder() {
                    return HIGHEST_PRECEDENCE;
                }

                @Override
                public void onApplicationEvent(ApplicationEvent event) {
                    if (Thread.holdsLock(refresher)) {
                        action.run();
                    }
                }
            });
        }
    }

    /** Returns the monitor that {@code /actuator/refresh} holds while it replaces property sources. */
    Object lock() {
        return Objects.requireNonNullElse(
                context.getBeanProvider(ContextRefresher.class).getIfUnique(), context.getEnvironment());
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
