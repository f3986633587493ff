package io.balsa.spring;

import io.balsa.spring.internal.config.PostProcessors;
import io.balsa.spring.internal.config.RefreshLink;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/** Adds the imported files directly after the local ones, so that the other environment post-processors see both. */
class ConfigImportHook implements PostProcessors.Hook, Ordered {
    @Override
    public int getOrder() {
        return ConfigDataEnvironmentPostProcessor.ORDER + 1;
    }

    /** Spring Cloud's refresh calls this too, with a temporary environment and possibly without an application. */
    final void addFiles(ConfigurableEnvironment environment, @Nullable SpringApplication application) {
        if (PostProcessors.isTrial(environment)) {
            return;
        }
        RefreshLink.addRunningImports(environment, application);
        if (application == null) {
            return;
        }
        for (Object listener : application.getListeners()) {
            if (listener instanceof ConfigImportListener imports) {
                imports.load(environment, application);
            }
        }
    }

    static final class Boot3 extends ConfigImportHook implements org.springframework.boot.env.EnvironmentPostProcessor {
        @Override
        public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
            addFiles(environment, application);
        }
    }

    static final class Boot4 extends ConfigImportHook implements EnvironmentPostProcessor {
        @Override
        public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
            addFiles(environment, application);
        }
    }
}
