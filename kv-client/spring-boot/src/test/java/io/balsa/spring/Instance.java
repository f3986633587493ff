package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.bootstrap.LoggingSystemShutdownListener;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.scheduling.annotation.EnableScheduling;

/** One running instance of an application, with the leadership events that it has received. */
public final class Instance implements AutoCloseable {
    /** Few auto-configurations, so that an instance starts quickly. */
    @EnableScheduling
    @ImportAutoConfiguration({
        BalsaAutoConfiguration.class,
        TaskSchedulingAutoConfiguration.class,
        LifecycleAutoConfiguration.class,
        ApplicationAvailabilityAutoConfiguration.class
    })
    static class Application {}

    public static class Recorder {
        public final BlockingQueue<LeadershipEvent> events = new LinkedBlockingQueue<>();

        @EventListener
        @Order(Ordered.HIGHEST_PRECEDENCE)
        void on(LeadershipEvent event) {
            events.add(event);
        }
    }

    public final Recorder recorder = new Recorder();
    final SpringApplication application;
    public final ConfigurableApplicationContext context;

    /** @param beans objects, or classes for Spring to instantiate */
    public Instance(List<String> properties, Object... beans) {
        ApplicationContextInitializer<GenericApplicationContext> registration = starting -> {
            register(starting, Recorder.class, recorder);
            for (Object bean : beans) {
                if (bean instanceof Class<?> type) {
                    starting.registerBean(type);
                } else {
                    register(starting, bean.getClass(), bean);
                }
            }
        };
        application = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .initializers(registration)
                .properties("spring.main.banner-mode=off", "spring.task.scheduling.pool.size=3", "balsa.deadline=1m")
                .properties(properties.toArray(String[]::new))
                .build();
        // This listener of Spring Cloud resets the logging, which would detach the Warnings of running instances.
        application.setListeners(application.getListeners().stream()
                .filter(listener -> !(listener instanceof LoggingSystemShutdownListener))
                .toList());
        context = application.run();
    }

    private static <T> void register(GenericApplicationContext context, Class<T> type, Object bean) {
        context.registerBean(type, () -> type.cast(bean));
    }

    public static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(10))
                .until(condition);
    }

    public static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(1, TimeUnit.MINUTES), "nothing arrived within a minute");
    }

    public <T extends LeadershipEvent> T nextEvent(Class<T> type) throws InterruptedException {
        LeadershipEvent event = next(recorder.events);
        assertThat(event).isInstanceOf(type);
        return type.cast(event);
    }

    public LeaderElections elections() {
        return context.getBean(LeaderElections.class);
    }

    String resolve(String placeholders) {
        return context.getEnvironment().resolveRequiredPlaceholders(placeholders);
    }

    BalsaClient client() {
        return context.getBean(BalsaClient.class);
    }

    /** Returns once the shutdown has reached the elections. */
    public CompletableFuture<Void> beginClose() {
        LeaderElections elections = elections();
        CompletableFuture<Void> closed = CompletableFuture.runAsync(this::close, task -> new Thread(task).start());
        eventually(() -> !elections.isRunning());
        return closed;
    }

    @Override
    public void close() {
        context.close();
    }
}
