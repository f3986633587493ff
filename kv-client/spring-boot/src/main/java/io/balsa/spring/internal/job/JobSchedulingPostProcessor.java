package io.balsa.spring.internal.job;

import java.lang.reflect.Method;
import java.time.ZoneId;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.RuntimeBeanReference;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfiguration;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringValueResolver;

/**
 * Extends Spring's processor of {@code @Scheduled}, so that the stored record determines when a {@code @LeaderOnly}
 * method runs. An interceptor alone could not do that: it neither knows the scheduled time nor can start a run.
 */
public final class JobSchedulingPostProcessor extends ScheduledAnnotationBeanPostProcessor {
    private final LeaderOnlyPostProcessor proxies;
    private final JobRegistrar registrar;
    /** Spring 6 files a bean's tasks under its proxy but destroys the target, so it would never cancel them. */
    private final Map<Object, Object> proxiesByTarget = Collections.synchronizedMap(new IdentityHashMap<>());

    private StringValueResolver placeholders = text -> text;

    JobSchedulingPostProcessor(LeaderOnlyPostProcessor proxies, JobRegistrar registrar) {
        super(registrar);
        this.proxies = proxies;
        this.registrar = registrar;
    }

    /**
     * Replaces the processor that {@code @EnableScheduling} defines. An application's own processor is kept. The bean is
     * found by its type, because its name differs between Spring 6 and 7.
     */
    public static void install(ConfigurableListableBeanFactory factory) {
        for (String name : factory.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, false, false)) {
            if (factory instanceof BeanDefinitionRegistry registry
                    && registry.containsBeanDefinition(name)
                    && isSpringsDefault(registry.getBeanDefinition(name), factory)) {
                registry.removeBeanDefinition(name);
                registry.registerBeanDefinition(name, definition());
            }
        }
    }

    /** Tests the type of the defining configuration, because an application can change the names of beans. */
    private static boolean isSpringsDefault(BeanDefinition definition, ConfigurableListableBeanFactory factory) {
        String configuration = definition.getFactoryBeanName();
        Class<?> type = configuration == null ? null : factory.getType(configuration, false);
        return type != null && ClassUtils.getUserClass(type) == SchedulingConfiguration.class;
    }

    private static BeanDefinition definition() {
        RootBeanDefinition definition = new RootBeanDefinition(JobSchedulingPostProcessor.class);
        definition.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
        definition.setFactoryMethodName("create");
        definition
                .getConstructorArgumentValues()
                .addIndexedArgumentValue(0, new RuntimeBeanReference(LeaderOnlyPostProcessor.class));
        return definition;
    }

    static JobSchedulingPostProcessor create(LeaderOnlyPostProcessor proxies) {
        return new JobSchedulingPostProcessor(proxies, new JobRegistrar());
    }

    @Override
    protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
        Runnable registration = () -> super.processScheduled(scheduled, method, bean);
        Job job = proxies.job(bean, method).orElse(null);
        if (job == null) {
            registration.run();
        } else {
            proxiesByTarget.put(LeaderOnlyPostProcessor.target(bean), bean);
            registrar.register(proxies.registry(), job, cronZone(scheduled), registration);
        }
    }

    private @Nullable ZoneId cronZone(Scheduled scheduled) {
        String zone = scheduled.cron().isEmpty() ? null : placeholders.resolveStringValue(scheduled.zone());
        return zone == null || zone.isBlank()
                ? null
                : TimeZone.getTimeZone(zone).toZoneId();
    }

    @Override
    public void setEmbeddedValueResolver(StringValueResolver resolver) {
        super.setEmbeddedValueResolver(resolver);
        placeholders = resolver;
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return proxiesByTarget.containsKey(LeaderOnlyPostProcessor.target(bean)) || super.requiresDestruction(bean);
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String beanName) {
        Object proxy = proxiesByTarget.remove(LeaderOnlyPostProcessor.target(bean));
        if (proxy != null) {
            super.postProcessBeforeDestruction(proxy, beanName);
        }
        super.postProcessBeforeDestruction(bean, beanName);
    }
}
