package io.balsa.spring;

import java.util.function.Consumer;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/** An application's environment post-processor. Spring creates it, so a test sets its behavior for the whole JVM. */
class OwnPostProcessor implements Ordered {
    static volatile Consumer<ConfigurableEnvironment> action = environment -> {};
    static volatile int order = LOWEST_PRECEDENCE;

    static void reset() {
        action = environment -> {};
        order = LOWEST_PRECEDENCE;
    }

    @Override
    public int getOrder() {
        return order;
    }

    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        action.accept(environment);
    }

    static final class Boot3 extends OwnPostProcessor
            implements org.springframework.boot.env.EnvironmentPostProcessor {}

    static final class Boot4 extends OwnPostProcessor implements EnvironmentPostProcessor {}
}
