package io.balsa.spring.internal.config;

import java.util.Set;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ApplicationListener;

/**
 * Recreates the {@code @RefreshScope} beans that have jobs, after any refresh. Spring Cloud would recreate a bean only on its next use,
 * so the job would stop, while this instance remains its leader.
 */
public final class RefreshedJobs implements ApplicationListener<RefreshScopeRefreshedEvent> {
    private static final Log LOG = LogFactory.getLog("io.balsa.spring.RefreshedJobs");

    private final ConfigurableListableBeanFactory beans;
    private final Supplier<Set<String>> namesWithJobs;

    public RefreshedJobs(ConfigurableListableBeanFactory beans, Supplier<Set<String>> namesWithJobs) {
        this.beans = beans;
        this.namesWithJobs = namesWithJobs;
    }

    @Override
    public void onApplicationEvent(RefreshScopeRefreshedEvent event) {
        for (String name : namesWithJobs.get()) {
            if (beans.containsBeanDefinition(name)
                    && CloudRefresh.SCOPE.equals(beans.getBeanDefinition(name).getScope())) {
                recreate(name);
            }
        }
    }

    /** A broken bean must fail neither the refresh nor the other jobs. */
    private void recreate(String name) {
        try {
            beans.getBean(name);
        } catch (BeansException failure) {
            LOG.warn(
                    "Cannot recreate the bean '" + name + "'; its jobs do not run until a refresh succeeds",
                    new RedactedException(failure));
        }
    }
}
