package io.balsa.spring.internal.config;

import static java.util.Collections.disjoint;
import static org.springframework.aop.framework.AopProxyUtils.getSingletonTarget;
import static org.springframework.beans.BeanUtils.instantiateClass;
import static org.springframework.boot.context.properties.bind.BindMethod.VALUE_OBJECT;
import static org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form.UNIFORM;
import static org.springframework.util.ClassUtils.getQualifiedName;
import static org.springframework.util.ClassUtils.getUserClass;

import java.beans.PropertyDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.util.Assert;

/**
 * Takes removed values out of {@code @ConfigurationProperties} beans, because {@code spring-cloud-context} 4 rebinds only
 * those that exist. It binds a new instance and copies the affected property, so the other properties never change.
 */
@Order(Ordered.LOWEST_PRECEDENCE - 1) // After jasypt has wrapped the new sources, and before the rebinding.
record RemovedValues(ConfigurableApplicationContext context, ConfigurationPropertiesRebinder rebinder)
        implements ApplicationListener<EnvironmentChangeEvent> {
    @Override
    public void onApplicationEvent(EnvironmentChangeEvent event) {
        List<String> keys = new ArrayList<>(event.getKeys());
        keys.removeIf(context.getEnvironment()::containsProperty);
        var removed = keys.stream().map(Layers::root).distinct().toList();
        for (String name : rebinder.getBeanNames()) {
            if (!context.containsBean(name)) {
                continue; // The rebinder also lists the objects from createBean, which it uses itself for proxied
                // beans.
            }
            Object bean = withoutProxies(context.getBean(name));
            var found = ConfigurationPropertiesBean.get(context, bean, name);
            boolean isExcluded =
                    !disjoint(rebinder.getNeverRefreshable(), List.of(name, getQualifiedName(bean.getClass())));
            if (found != null && found.asBindTarget().getBindMethod() != VALUE_OBJECT && !isExcluded) {
                var prefix = ConfigurationPropertyName.of(found.getAnnotation().prefix());
                removed.stream().filter(prefix::isAncestorOf).forEach(key -> reset(bean, name, key, prefix));
            }
        }
    }

    private static Object withoutProxies(Object bean) {
        Object target = getSingletonTarget(bean);
        return target == null ? bean : withoutProxies(target);
    }

    private void reset(Object bean, String name, ConfigurationPropertyName key, ConfigurationPropertyName prefix) {
        try {
            var binder = context.getBean(ConfigurationPropertiesBindingPostProcessor.class);
            Object fresh = binder.postProcessBeforeInitialization(instantiateClass(getUserClass(bean)), name);
            copy(
                    new BeanWrapperImpl(fresh),
                    new BeanWrapperImpl(bean),
                    key.subName(prefix.getNumberOfElements()),
                    context.getBeanFactory().getMergedBeanDefinition(name).getFactoryMethodName() != null);
        } catch (RuntimeException failure) {
            LogFactory.getLog(getClass()).warn("Cannot reset " + key + " in " + name, new RedactedException(failure));
        }
    }

    @SuppressWarnings("unchecked") // Both objects have the same class.
    private static void copy(
            BeanWrapperImpl from, BeanWrapperImpl to, ConfigurationPropertyName path, boolean isFromFactory) {
        for (PropertyDescriptor property : to.getPropertyDescriptors()) {
            String name = property.getName();
            if (name.equalsIgnoreCase(path.getElement(0, UNIFORM))) {
                Object value = from.getPropertyValue(name);
                Object old = to.getPropertyValue(name);
                if (old != null && value != null && path.getNumberOfElements() > 1 && !(old instanceof Map)) {
                    copy(new BeanWrapperImpl(value), new BeanWrapperImpl(old), path.subName(1), isFromFactory);
                } else if (to.isWritableProperty(name)) {
                    Assert.state(value != null || !isFromFactory, "its @Bean method may have set a default");
                    to.setPropertyValue(name, value);
                } else if (old instanceof Map<?, ?> map && value instanceof Map<?, ?> entries) {
                    map.keySet().retainAll(entries.keySet());
                    ((Map<Object, Object>) map).putAll(entries);
                } else if (old instanceof Collection<?> list && value instanceof Collection<?> elements) {
                    list.clear();
                    ((Collection<Object>) list).addAll(elements);
                }
            }
        }
    }
}
