package io.balsa.cli.launch;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.balsa.base.logging.LogQueue;
import io.balsa.base.platform.Daemons;
import io.balsa.base.platform.ProgramFiles;
import io.balsa.server.ServerRunner;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Halts a standalone server that has run out of memory, or cannot load code after an update of its files. Netty, Vert.x
 * and executors catch such errors and continue, which can leave a server that runs but does not respond. This class sees
 * the errors that are logged or uncaught, and {@link MemoryWatchdog} detects the rest. It changes the whole JVM, so an
 * embedded server does not use it. Thread-safe.
 */
final class FatalErrorExit {
    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.launch.FatalErrorExit");
    private static final int RESERVE_BYTES = 256 << 10;
    private static final int CAUSES_MAX = 8;

    // Prepared in advance, because even resolving a string constant allocates memory.
    private final String format = "halted because the JVM is out of memory: {}. Raise BALSA_HEAP or -Xmx for the heap,"
            + " or -XX:MaxDirectMemorySize for direct memory";
    private final byte[] lastResort =
            "balsa: halted because the JVM is out of memory\n".getBytes(StandardCharsets.UTF_8);
    private final FileOutputStream standardError = new FileOutputStream(FileDescriptor.err);
    private final ProgramFiles files = new ProgramFiles();
    private final LogQueue log = LogQueue.SERVER;
    private final Runtime jvm = Runtime.getRuntime();

    /** Released before the error is logged, so that logging has some free memory. */
    @SuppressWarnings("UnusedVariable")
    private volatile byte @Nullable [] reserve = new byte[RESERVE_BYTES];

    private boolean exiting;

    private FatalErrorExit() {}

    static void install() {
        FatalErrorExit exit = new FatalErrorExit();
        // Loads the classes that the checks and Runtime.halt need now, because loading them would fail once memory has
        // run out.
        exit.check(new IllegalStateException(), true);
        exit.jvm.removeShutdownHook(Thread.currentThread());
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            exit.check(failure, true);
            LOG.error("uncaught error in thread {}", thread.getName(), failure);
        });
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logging) {
            logging.addTurboFilter(exit.new LoggedErrors());
        }
        Daemons.start("balsa-memory", () -> new MemoryWatchdog(exit).run());
    }

    /** @param isUnexpected false for debug output, in which libraries report the optional classes that they lack */
    private void check(@Nullable Throwable failure, boolean isUnexpected) {
        Throwable cause = failure;
        for (int i = 0; i < CAUSES_MAX && cause != null; i++, cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                exit(cause.getMessage(), failure);
            } else if (isUnexpected && cause instanceof Error) {
                String change = files.explain(cause);
                if (change != null) {
                    exitAfterUpdate(change);
                }
            }
        }
    }

    /** Logs no stack trace, because that needs further classes. */
    private synchronized void exitAfterUpdate(String reason) {
        try {
            LOG.error("halted because {}. Restart the server", reason);
            log.flushBeforeExit();
        } finally {
            jvm.halt(ServerRunner.EXIT_HALTED);
        }
    }

    /** Logs the reason and halts the JVM. Returns only from the reentrant call that its own logging causes. */
    synchronized void exit(@Nullable String reason, @Nullable Throwable failure) {
        if (exiting) {
            return;
        }
        exiting = true;
        reserve = null;
        try {
            long dropped = log.dropped();
            boolean isQueued = tryLog(reason, failure);
            boolean isWritten = log.flushBeforeExit() && isQueued && log.dropped() == dropped;
            if (!isWritten && !log.isWriting()) { // Standard error may hang along with the log.
                writeLastResort();
            }
        } finally {
            jvm.halt(ServerRunner.EXIT_HALTED);
        }
    }

    private boolean tryLog(@Nullable String reason, @Nullable Throwable failure) {
        try {
            LOG.error(format, reason, failure);
            return true;
        } catch (RuntimeException | Error cannotLog) {
            return false;
        }
    }

    private void writeLastResort() {
        try {
            standardError.write(lastResort);
        } catch (IOException closed) {
            // Nothing can be printed; the exit code still reports the failure.
        }
    }

    /** Sees every logging call before its level is checked, and before anything is allocated for it. */
    private final class LoggedErrors extends TurboFilter {
        @Override
        public FilterReply decide(
                @Nullable Marker marker,
                ch.qos.logback.classic.Logger logger,
                Level level,
                @Nullable String message,
                @Nullable Object @Nullable [] arguments,
                @Nullable Throwable failure) {
            boolean isUnexpected = level.isGreaterOrEqual(Level.WARN);
            check(failure, isUnexpected);
            if (arguments != null
                    && arguments.length > 0
                    && arguments[arguments.length - 1] instanceof Throwable last) {
                check(last, isUnexpected);
            }
            return FilterReply.NEUTRAL;
        }
    }
}
