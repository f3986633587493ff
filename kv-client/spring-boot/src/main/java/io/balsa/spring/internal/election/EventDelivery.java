package io.balsa.spring.internal.election;

import static org.springframework.context.support.AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.util.ErrorHandler;

/** Publishes an event as a context does, but can continue with the next listener after one has failed. */
final class EventDelivery {
    private EventDelivery() {}

    /**
     * Notifies the listeners of a context and its ancestors. An application's own multicaster keeps its policy for failures.
     *
     * @param failures receives the failure of each listener; if it is null, the first failure is thrown
     */
    static void publish(ApplicationContext context, Object event, @Nullable ErrorHandler failures) {
        SimpleApplicationEventMulticaster copy =
                context instanceof ConfigurableApplicationContext own ? copyOfDefault(own.getBeanFactory()) : null;
        if (copy == null) {
            context.publishEvent(event);
            return;
        }
        copy.setErrorHandler(failures);
        copy.multicastEvent(new PayloadApplicationEvent<>(context, event));
        ApplicationContext parent = context.getParent();
        if (parent != null) {
            publish(parent, event, failures);
        }
    }

    /** Returns a multicaster with the listeners of Spring's default one, or null if that is not in use. */
    private static @Nullable SimpleApplicationEventMulticaster copyOfDefault(ConfigurableListableBeanFactory beans) {
        if (beans.containsBeanDefinition(APPLICATION_EVENT_MULTICASTER_BEAN_NAME)
                || !(beans.getSingleton(APPLICATION_EVENT_MULTICASTER_BEAN_NAME)
                        instanceof ApplicationEventMulticaster original)) {
            return null;
        }
        SimpleApplicationEventMulticaster copy = new SimpleApplicationEventMulticaster(beans);
        // Only these methods reveal a multicaster's listeners. The predicates remove none.
        original.removeApplicationListeners(listener -> {
            copy.addApplicationListener(listener);
            return false;
        });
        original.removeApplicationListenerBeans(name -> {
            copy.addApplicationListenerBean(name);
            return false;
        });
        return copy;
    }
}
