package io.balsa.spring;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;

/** A bean that collects the starter's warnings and errors. */
public final class Warnings extends AppenderBase<ILoggingEvent> implements InitializingBean, DisposableBean {
    public final List<String> messages = new CopyOnWriteArrayList<>();
    final List<String> errors = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.spring");

    @Override
    public void afterPropertiesSet() {
        start();
        logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getLevel().equals(Level.WARN)) {
            messages.add(event.getFormattedMessage());
        } else if (event.getLevel().equals(Level.ERROR)) {
            errors.add(event.getFormattedMessage());
        }
    }

    @Override
    public void destroy() {
        logger.detachAppender(this);
    }
}
