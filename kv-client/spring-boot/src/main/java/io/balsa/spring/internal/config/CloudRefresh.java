package io.balsa.spring.internal.config;

import static io.balsa.spring.internal.config.Copies.DECRYPTED;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration.RefreshProperties;
import org.springframework.cloud.bootstrap.encrypt.EnvironmentDecryptApplicationInitializer;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.refresh.LegacyContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Hands a version over to Spring Cloud's refresh, which runs the post-processors on a copy of the environment, and takes
 * over its sources. Only this class, {@link RemovedValues} and {@link RefreshedJobs} refer to the optional
 * {@code spring-cloud-context}.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class CloudRefresh implements ApplicationListener<EnvironmentChangeEvent> {
    static final String SCOPE = "refresh";

    private final ConfigurableApplicationContext context;
    private final ContextRefresher refresher;
    private final Copies copies;
    private final PropertySource<?> link;
    /** What a push does between the new environment and the rebinding of beans. Guarded by the {@link #lock}. */
    private @Nullable Runnable commit;

    private boolean hasApplied;

    /** Whether the standard refresh would miss the files, or drop the wrappers that an initializer or bean has given them. */
    private final boolean isUnsuitable;

    @SuppressWarnings("ReferenceEquality") // Property sources are equal if their names are.
    private CloudRefresh(
            ContextRefresher refresher,
            Copies copies,
            PropertySource<?> link,
            Map<String, PropertySource<?>> processed) {
        this.refresher = refresher;
        this.copies = copies;
        this.link = link;
        context = copies.context();
        Map<String, PropertySource<?>> live = Copies.byName(context.getEnvironment());
        isUnsuitable = refresher instanceof LegacyContextRefresher
                || copies.sources().current().sources().keySet().stream()
                        .filter(name -> live.containsKey(name) && processed.containsKey(name))
                        .anyMatch(name -> Libraries.unwrap(Objects.requireNonNull(live.get(name)))
                                != Libraries.unwrap(Objects.requireNonNull(processed.get(name))));
    }

    /**
     * Returns the refresh of a started context, or null if it is disabled.
     *
     * @param processed the sources as the last post-processor left them
     */
    static @Nullable CloudRefresh of(Copies copies, PropertySource<?> link, Map<String, PropertySource<?>> processed) {
        ConfigurableApplicationContext context = copies.context();
        for (ContextRefresher own :
                context.getBeansOfType(ContextRefresher.class).values()) {
            CloudRefresh refresh = new CloudRefresh(own, copies, link, processed);
            refresh.restoreLink();
            context.addApplicationListener(refresh);
            context.getBeanProvider(ConfigurationPropertiesRebinder.class)
                    .ifUnique(rebinder -> context.addApplicationListener(new RemovedValues(context, rebinder)));
            return refresh;
        }
        return null;
    }

    /** Makes each refresh copy the link into its temporary environment. */
    static void retainLink(ConfigurableApplicationContext context) {
        context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {
            /** The refresher keeps this first list. A rebinding may clear it, and give the properties a copy. */
            private @Nullable List<String> retained;

            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof RefreshProperties properties) {
                    if (retained == null) {
                        retained = Objects.requireNonNullElseGet(
                                properties.getAdditionalPropertySourcesToRetain(), ArrayList::new);
                        properties.setAdditionalPropertySourcesToRetain(retained);
                    }
                    if (!retained.contains(Startup.LINK)) {
                        retained.add(Startup.LINK);
                    }
                }
                return bean;
            }
        });
    }

    /** A post-processor may have replaced the link with a copy, which is empty. */
    private void restoreLink() {
        if (context.getEnvironment().getPropertySources().contains(Startup.LINK)) {
            context.getEnvironment().getPropertySources().replace(Startup.LINK, link);
        }
    }

    /** Returns the monitor that {@code /actuator/refresh} holds. */
    Object lock() {
        return refresher;
    }

    /** Returns the steps of {@link ContextRefresher#refresh}, which can fail independently. The first applies the version. */
    List<Runnable> steps(Version version) {
        hasApplied = false;
        List<Runnable> steps = new ArrayList<>();
        steps.add(isUnsuitable ? () -> switchTo(version) : () -> handOver(version));
        steps.add(() -> context.getBean(RefreshScope.class).refreshAll());
        // Spring Cloud would recreate a bean only on its next use, too late to revert a version that the bean rejects.
        for (String name : context.getBeanDefinitionNames()) {
            BeanDefinition definition = context.getBeanFactory().getBeanDefinition(name);
            if (SCOPE.equals(definition.getScope()) && !definition.isLazyInit()) {
                steps.add(() -> context.getBean(name));
            }
        }
        return steps;
    }

    boolean runsPostProcessors() {
        return !isUnsuitable;
    }

    /** Returns whether a push decrypts {@code {cipher}} values. */
    boolean decrypts() {
        return !isUnsuitable || refresher instanceof LegacyContextRefresher;
    }

    /** Returns whether the latest {@link #steps} have changed the environment, so that only beans can have failed. */
    boolean hasApplied() {
        return hasApplied;
    }

    @SuppressWarnings("ReferenceEquality") // Property sources are equal if their names are.
    private void handOver(Version version) {
        Map<String, PropertySource<?>> before = Copies.byName(context.getEnvironment());
        commit = () -> {
            Copies.byName(context.getEnvironment()).keySet().stream()
                    .filter(name -> !before.containsKey(name))
                    .forEach(copies.derived()::add);
            copies.checkDerived(version, source -> before.get(source.getName()) == source);
            copies.sources().switchTo(version);
            hasApplied = true;
        };
        try {
            copies.sources().offer(version, refresher::refreshEnvironment);
        } finally {
            commit = null;
        }
    }

    /** Replaces an unsuitable refresh, and runs no post-processor. */
    private void switchTo(Version version) {
        Set<String> names = version.changesSince(copies.sources().current());
        copies.checkDerived(version, source -> !decrypts() || !source.getName().equals(DECRYPTED));
        Runnable change = copies.planSwitch(version);
        if (decrypts()) {
            decrypt(version);
        }
        change.run();
        hasApplied = true;
        context.publishEvent(new EnvironmentChangeEvent(context, names));
    }

    @Override
    public void onApplicationEvent(EnvironmentChangeEvent event) {
        if (Thread.holdsLock(refresher) && context.equals(event.getSource())) {
            restoreLink();
            Runnable pending = commit;
            commit = null;
            if (pending != null) {
                pending.run();
            } else if (refresher instanceof LegacyContextRefresher) {
                decrypt(copies.sources().current()); // /actuator/refresh has kept only the bootstrap context's secrets.
            }
        }
    }

    /** Decrypts the {@code {cipher}} values of the environment with a version, as a bootstrap context does at startup. */
    private void decrypt(Version version) {
        MutablePropertySources trial = new MutablePropertySources();
        Map<String, PropertySource<?>> all = Copies.byName(context.getEnvironment());
        all.putAll(version.sources());
        all.values().forEach(source -> trial.addLast(Libraries.unwrap(source)));
        GenericApplicationContext holder = new GenericApplicationContext();
        holder.setEnvironment(new AbstractEnvironment(trial) {});
        context.getBeanProvider(EnvironmentDecryptApplicationInitializer.class).ifUnique(one -> one.initialize(holder));
        PropertySource<?> plain =
                Objects.requireNonNullElse(trial.get(DECRYPTED), new MapPropertySource(DECRYPTED, Map.of()));
        MutablePropertySources live = context.getEnvironment().getPropertySources();
        if (live.contains(DECRYPTED)) {
            live.replace(DECRYPTED, plain);
        } else {
            live.addFirst(plain);
        }
    }
}
