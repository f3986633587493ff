package io.balsa.spring;

import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/** An application's environment post-processor. Spring creates it, so a test sets its behavior for the whole JVM. */
class OwnPostProcessor implements Ordered {
    static volatile Consumer<ConfigurableEnvironment> action = environment -> {};
    /** The action of a second post-processor, which follows the first. */
    static volatile Consumer<ConfigurableEnvironment> later = environment -> {};

    static volatile int order = LOWEST_PRECEDENCE;

    static void reset() {
        action = environment -> {};
        later = environment -> {};
        order = LOWEST_PRECEDENCE;
    }

    @Override
    public int getOrder() {
        return order;
    }

    static final class Boot3 extends OwnPostProcessor implements org.springframework.boot.env.EnvironmentPostProcessor {
        @Override
        public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
            action.accept(environment);
        }
    }

    static final class LaterBoot3 implements org.springframework.boot.env.EnvironmentPostProcessor {
        @Override
        public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
            later.accept(environment);
        }
    }

    static final class LaterBoot4 implements EnvironmentPostProcessor {
        @Override
        public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
            later.accept(environment);
        }
    }

    static final class Boot4 extends OwnPostProcessor implements EnvironmentPostProcessor {
        /** The bootstrap registry of the running action. */
        private static volatile @Nullable ConfigurableBootstrapContext registry;

        private static volatile @Nullable SpringApplication running;

        private final ConfigurableBootstrapContext own;

        Boot4(ConfigurableBootstrapContext own) {
            this.own = own;
        }

        /** Registers a text, and reports the one that the registry has when it closes. */
        static void register(String text, Consumer<String> onClose) {
            ConfigurableBootstrapContext current = Objects.requireNonNull(registry);
            current.register(String.class, unused -> text);
            current.addCloseListener(closed -> {
                String registered = closed.getBootstrapContext().get(String.class);
                onClose.accept(Objects.requireNonNull(registered));
            });
        }

        static SpringApplication application() {
            return Objects.requireNonNull(running);
        }

        /** Reads a property through an object that Spring Boot has registered, and one that each run registers. */
        static String lookUp(String name) {
            ConfigurableBootstrapContext current = Objects.requireNonNull(registry);
            Binder binder = Objects.requireNonNull(current.get(Binder.class));
            current.register(
                    String.class, unused -> binder.bind(name, String.class).get());
            return Objects.requireNonNull(current.get(String.class));
        }

        @Override
        public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
            registry = own;
            running = application;
            action.accept(environment);
        }
    }
}
