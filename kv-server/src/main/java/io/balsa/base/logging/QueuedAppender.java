package io.balsa.base.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;

/** Passes records to another appender through {@link LogQueue#SERVER}. Thread-safe. */
final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private final Appender<ILoggingEvent> target;
    private final boolean needsCaller;

    private QueuedAppender(Appender<ILoggingEvent> target, boolean needsCaller) {
        this.target = target;
        this.needsCaller = needsCaller;
    }

    /**
     * Puts the queue in front of all appenders.
     *
     * @param needsCaller whether a layout may print the calling method, which is slow to find
     */
    static void wrapAll(LoggerContext context, boolean needsCaller) {
        for (Logger logger : context.getLoggerList()) {
            // The iterator is a snapshot.
            logger.iteratorForAppenders().forEachRemaining(target -> {
                QueuedAppender queued = new QueuedAppender(target, needsCaller);
                queued.setContext(context);
                queued.start();
                logger.detachAppender(target);
                logger.addAppender(queued);
            });
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        event.prepareForDeferredProcessing();
        if (needsCaller) {
            var _ = event.getCallerData();
        }
        LogQueue.SERVER.add(() -> target.doAppend(event), event.getLevel().isGreaterOrEqual(Level.ERROR));
    }

    @Override
    public void stop() {
        super.stop();
        LogQueue.SERVER.flush();
        target.stop();
    }
}
