package io.balsa.spring.internal.config;

import io.balsa.spring.internal.config.UnusableConfigException.InPostProcessor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration.RefreshProperties;
import org.springframework.cloud.bootstrap.encrypt.EnvironmentDecryptApplicationInitializer;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.refresh.LegacyContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Refreshes beans like Spring Cloud's {@code ContextRefresher}, but without reloading the local files. Only this class
 * refers to the optional {@code spring-cloud-context}.
 */
final class CloudRefresh {
    /** The name of the property source with the plain text of all {@code {cipher}} values. */
    static final String DECRYPTED = "decrypted";

    private static final String SCOPE = "refresh";

    private final ConfigurableApplicationContext context;
    private final @Nullable RefreshScope scope;

    CloudRefresh(ConfigurableApplicationContext context, CreationGate gate) {
        this.context = context;
        scope = context.getBeanFactory().getRegisteredScope(SCOPE) instanceof RefreshScope found ? found : null;
        if (scope != null) {
            context.getBeanFactory().registerScope(SCOPE, gate.guard(scope));
        }
    }

    /** Makes {@code /actuator/refresh} copy the {@link RefreshLink} into its temporary environment. */
    static void retainLink(ConfigurableApplicationContext context, PropertySource<?> link) {
        // A post-processor may replace it with a copy, which is empty.
        MutablePropertySources sources = context.getEnvironment().getPropertySources();
        context.addApplicationListener(
                new Listener(() -> sources.contains(link.getName()), () -> sources.replace(link.getName(), link)));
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

    /** Runs post-processors on an environment, and then decrypts it if a bootstrap context has done so at startup. */
    static <T> T decryptAfter(Supplier<T> processors, ApplicationContext context, ConfigurableEnvironment environment) {
        var decryption = context.getBeanProvider(EnvironmentDecryptApplicationInitializer.class);
        decryption.ifUnique(unused -> environment.getPropertySources().remove(DECRYPTED));
        T result = processors.get();
        GenericApplicationContext holder = new GenericApplicationContext();
        holder.setEnvironment(environment);
        try {
            decryption.ifUnique(initializer -> initializer.initialize(holder));
        } catch (RuntimeException failure) {
            throw new InPostProcessor("the change fails with " + new RedactedException(failure).getMessage());
        }
        return result;
    }

    /**
     * Runs an action after each {@code /actuator/refresh} with a bootstrap context, before any bean is refreshed. Such a
     * refresh replaces all decrypted values with those of the bootstrap context's files.
     *
     * @param isPush whether the current thread applies a push, which holds the same monitor
     */
    void afterBootstrapRefresh(BooleanSupplier isPush, Runnable action) {
        if (lock() instanceof LegacyContextRefresher refresher) {
            context.addApplicationListener(
                    new Listener(() -> Thread.holdsLock(refresher) && !isPush.getAsBoolean(), action));
        }
    }

    /** Runs an action after a change of the environment, before the other listeners. */
    @Order(Ordered.HIGHEST_PRECEDENCE)
    private record Listener(BooleanSupplier when, Runnable action)
            implements ApplicationListener<EnvironmentChangeEvent> {
        @Override
        public void onApplicationEvent(EnvironmentChangeEvent event) {
            if (when.getAsBoolean()) {
                action.run();
            }
        }
    }

    /** Returns the monitor that {@code /actuator/refresh} holds while it replaces property sources. */
    Object lock() {
        Object refresher = context.getBeanProvider(ContextRefresher.class).getIfUnique();
        return refresher == null ? context.getEnvironment() : refresher;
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
        for (String name : context.getBeanDefinitionNames()) {
            BeanDefinition definition = context.getBeanFactory().getBeanDefinition(name);
            if (SCOPE.equals(definition.getScope()) && !definition.isLazyInit()) {
                steps.add(() -> context.getBean(name));
            }
        }
        return steps;
    }
}
