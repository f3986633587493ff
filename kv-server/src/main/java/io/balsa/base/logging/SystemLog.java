package io.balsa.base.logging;

import io.balsa.base.platform.Platform;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/**
 * An SLF4J logger that writes to {@link System.Logger}. Libraries log only warnings and errors, as in a standalone
 * server. Their logger names are prefixed with {@code io.balsa.lib}, so that they are not mistaken for the
 * application's own copies of those libraries.
 */
final class SystemLog extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1;

    private static volatile Level limit = Level.ALL;

    private final transient System.Logger target;
    private final Level lowest;

    SystemLog(String name) {
        boolean own = name.startsWith("io.balsa.");
        this.name = name;
        this.target = System.getLogger(own ? name : "io.balsa.lib." + name);
        this.lowest = own ? Level.ALL : Level.WARNING;
    }

    static void limit(Level level) {
        limit = level;
    }

    private boolean isEnabled(Level level) {
        // The limit hides the warnings that a test provokes. That about the platform is not one of them.
        Level floor = limit == Level.ERROR && name.equals(Platform.class.getName()) ? Level.WARNING : limit;
        return level.getSeverity() >= Math.max(lowest.getSeverity(), floor.getSeverity()) && target.isLoggable(level);
    }

    @Override
    public boolean isTraceEnabled() {
        return isEnabled(Level.TRACE);
    }

    @Override
    public boolean isDebugEnabled() {
        return isEnabled(Level.DEBUG);
    }

    @Override
    public boolean isInfoEnabled() {
        return isEnabled(Level.INFO);
    }

    @Override
    public boolean isWarnEnabled() {
        return isEnabled(Level.WARNING);
    }

    @Override
    public boolean isErrorEnabled() {
        return isEnabled(Level.ERROR);
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    protected void handleNormalizedLoggingCall(
            org.slf4j.event.Level level,
            @Nullable Marker marker,
            String pattern,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        Level mapped = level == org.slf4j.event.Level.WARN ? Level.WARNING : Level.valueOf(level.name());
        String message = MessageFormatter.basicArrayFormat(pattern, arguments);
        String origin = Thread.currentThread().getName();
        LogQueue.SERVER.add(() -> log(origin, mapped, message, thrown), mapped == Level.ERROR);
    }

    /**
     * Writes a record under the name of the thread that logged it. The JDK's default format prints this method's name.
     */
    private void log(String origin, Level level, String message, @Nullable Throwable thrown) {
        Thread writer = Thread.currentThread();
        String own = writer.getName();
        writer.setName(origin);
        try {
            target.log(level, message, thrown);
        } finally {
            writer.setName(own);
        }
    }
}
