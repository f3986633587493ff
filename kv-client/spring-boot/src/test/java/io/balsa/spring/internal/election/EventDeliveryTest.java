package io.balsa.spring.internal.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.GenericApplicationContext;

/** The parts of a context's own delivery that {@link EventDelivery} must keep. */
final class EventDeliveryTest {
    private final List<Object> received = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();

    @Test
    void parentContextGetsTheEventAfterAListenerHasFailed() {
        try (var parent = new GenericApplicationContext();
                var child = new GenericApplicationContext(parent)) {
            parent.refresh();
            child.refresh();
            parent.addApplicationListener(ApplicationListener.forPayload(received::add));
            child.addApplicationListener(ApplicationListener.forPayload(_ -> {
                throw new IllegalStateException("a failing listener");
            }));

            EventDelivery.publish(child, "lost", failures::add);

            assertThat(received).containsExactly("lost");
            assertThat(failures).hasSize(1);
        }
    }

    @Test
    void multicasterOfTheApplicationIsNotBypassed() {
        List<Runnable> queued = new ArrayList<>();
        SimpleApplicationEventMulticaster own = new SimpleApplicationEventMulticaster();
        own.setTaskExecutor(queued::add);
        try (var context = new GenericApplicationContext()) {
            context.registerBean("applicationEventMulticaster", SimpleApplicationEventMulticaster.class, () -> own);
            context.refresh();
            context.addApplicationListener(ApplicationListener.forPayload(received::add));

            EventDelivery.publish(context, "lost", failures::add);

            assertThat(received).isEmpty();
            assertThat(queued).hasSize(1);
        }
    }
}
