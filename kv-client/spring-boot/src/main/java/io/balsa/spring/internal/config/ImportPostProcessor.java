package io.balsa.spring.internal.config;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/** Loads the imports directly after Spring Boot has loaded the local files. Boot 4 has moved the interface. */
class ImportPostProcessor implements Ordered {
    static final class Boot3 extends ImportPostProcessor
            implements org.springframework.boot.env.EnvironmentPostProcessor {}

    static final class Boot4 extends ImportPostProcessor implements org.springframework.boot.EnvironmentPostProcessor {}

    @Override
    public int getOrder() {
        return ConfigDataEnvironmentPostProcessor.ORDER + 1;
    }

    /** Implements the method of both interfaces. Spring Boot 4.0 calls both, and the second call has no effect. */
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        Startup.of(environment).ifPresent(startup -> startup.postProcess(environment));
    }
}
