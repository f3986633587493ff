package io.balsa.base.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.status.NopStatusListener;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback, which loads this class as a service. A server logs to standard output, and a
 * {@link #forClientCommand client command} to standard error. {@code BALSA_LOG_LEVEL} sets the level, which is INFO by
 * default for a server.
 *
 * <p>The configuration is in code because parsing a logback.xml would take a large part of the startup time. If such a
 * file exists, or {@code -Dlogback.configurationFile} names one, it is used instead.
 */
public final class Logging extends ContextAwareBase implements Configurator {
    private static final String LEVEL = "BALSA_LOG_LEVEL";
    private static final String CLIENT_COMMAND_PROPERTY = "balsa.log.command";

    private static volatile Format format = Format.TEXT;

    /** The values of {@code --log-format}. */
    public enum Format {
        TEXT,
        JSON
    }

    /**
     * Sets the format of all later records.
     *
     * @throws IllegalArgumentException if a Logback configuration file would override it
     */
    public static void use(Format wanted) {
        if (wanted == Format.JSON && hasConfigurationFile()) {
            throw new IllegalArgumentException(
                    "--log-format json cannot be combined with a Logback configuration file");
        }
        format = wanted;
    }

    /** Sends all later records through {@link LogQueue#SERVER}, which must be flushed before the process ends. */
    public static void useQueue() {
        // LMDB's loader flushes System.out, and would wait there for a blocked log. Each write is flushed anyway.
        System.setOut(new PrintStream(System.out, true) {
            @Override
            public void flush() {}
        });
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            QueuedAppender.wrapAll(context, hasConfigurationFile());
        }
    }

    private static boolean hasConfigurationFile() {
        return System.getProperty("logback.configurationFile") != null
                || Logging.class.getResource("/logback.xml") != null
                || Logging.class.getResource("/logback-test.xml") != null;
    }

    /**
     * Configures logging for a client command, whose standard output is reserved for its result. Logs go to standard
     * error, at level WARN by default. Netty and Vert.x are silenced, because they log warnings on a busy machine. Must
     * be called before the first logger is created.
     */
    public static void forClientCommand() {
        System.setProperty(CLIENT_COMMAND_PROPERTY, "true");
        // For the warnings of the Java client.
        System.setProperty("java.util.logging.SimpleFormatter.format", "balsa: %5$s%6$s%n");
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (hasConfigurationFile()) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        // Suppress Logback's own status report, which would precede the first log record.
        context.getStatusManager().add(new NopStatusListener());
        Line line = new Line();
        line.setContext(context);
        line.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.setLayout(line);
        encoder.start();
        boolean forClientCommand = Boolean.getBoolean(CLIENT_COMMAND_PROPERTY);
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setName(forClientCommand ? "stderr" : "stdout");
        console.setTarget(forClientCommand ? "System.err" : "System.out");
        console.setEncoder(encoder);
        console.start();
        context.getLogger("io.netty").setLevel(forClientCommand ? Level.OFF : Level.WARN);
        context.getLogger("io.vertx").setLevel(forClientCommand ? Level.OFF : Level.WARN);
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.toLevel(level(), forClientCommand ? Level.WARN : Level.INFO));
        root.addAppender(console);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private static @Nullable String level() {
        String property = System.getProperty(LEVEL);
        return property == null ? System.getenv(LEVEL) : property;
    }

    /**
     * Formats a record, followed by any stack trace. It avoids Logback's pattern layout, whose initialization would
     * slow down startup.
     *
     * <p>Example: {@code 2026-11-02T09:15:04.012+01:00 INFO  [raft] RaftLoop: ...}
     */
    public static final class Line extends LayoutBase<ILoggingEvent> {
        private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX");
        private static final int LEVEL_WIDTH = 5;

        @Override
        public String doLayout(ILoggingEvent event) {
            if (format == Format.JSON) {
                return JsonLogRecord.of(event);
            }
            StringBuilder line = new StringBuilder(160);
            TIME.formatTo(OffsetDateTime.ofInstant(event.getInstant(), ZoneId.systemDefault()), line);
            String level = event.getLevel().toString();
            line.append(' ').append(level).append(" ".repeat(Math.max(0, LEVEL_WIDTH - level.length())));
            line.append(" [").append(event.getThreadName()).append("] ");
            String logger = event.getLoggerName();
            line.append(logger, logger.lastIndexOf('.') + 1, logger.length()).append(": ");
            line.append(event.getFormattedMessage()).append(System.lineSeparator());
            IThrowableProxy thrown = event.getThrowableProxy();
            if (thrown != null) {
                line.append(ThrowableProxyUtil.asString(thrown));
            }
            return line.toString();
        }
    }
}
