package io.balsa.spring.lock;

import java.lang.reflect.Field;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.ReflectionUtils;

/**
 * Warns at startup if the registry was injected as Spring Integration 7's {@code LockRegistry<DistributedLock>}, which
 * Spring allows because its supertype is raw. That is not an error, because {@code executeLocked} still works.
 */
record RegistryTypeCheck(ConfigurableListableBeanFactory beans) implements SmartInitializingSingleton {
    private static final Log LOG = LogFactory.getLog(RegistryTypeCheck.class);

    @Override
    public void afterSingletonsInstantiated() {
        for (String registry : beans.getBeanNamesForType(BalsaLockRegistry.class, false, false)) {
            for (String dependent : beans.getDependentBeans(registry)) {
                Object bean = beans.getSingleton(dependent);
                if (bean != null) {
                    ReflectionUtils.doWithFields(bean.getClass(), RegistryTypeCheck::check);
                }
            }
        }
    }

    private static void check(Field field) {
        if (!field.getType().isAssignableFrom(BalsaLockRegistry.class)) {
            return;
        }
        Class<?> lock = ResolvableType.forField(field).as(LockRegistry.class).resolveGeneric(0);
        if (lock != null && !lock.isAssignableFrom(BalsaLock.class)) {
            LOG.warn("Declare " + field.getDeclaringClass().getName() + "." + field.getName() + " as a LockRegistry<?>."
                    + " Balsa's locks are not of the type " + lock.getName()
                    + ", so obtain() can cause a ClassCastException.");
        }
    }
}
