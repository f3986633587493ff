package io.balsa.cli.launch;

import io.balsa.base.logging.LogQueue;
import io.balsa.server.ServerRunner;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the process if a graceful shutdown hangs. That is as safe as a crash, which loses no acknowledged write. */
final class ShutdownLimit {
    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.launch.ShutdownLimit");

    /** Exceeds the waits for a successor and for requests in flight. The chart's preStop hook relies on this limit. */
    private static final Duration LIMIT = Duration.ofSeconds(25);

    private ShutdownLimit() {}

    /** Runs {@code shutdown} and flushes the log. Halts the JVM unless the shutdown ends in time. */
    static void run(Runnable shutdown) {
        boolean hasEnded = endsWithin(LIMIT, shutdown);
        if (!hasEnded) {
            LOG.error("halted because the shutdown took more than {} s; check the disk", LIMIT.toSeconds());
        }
        LogQueue.SERVER.flushBeforeExit();
        if (!hasEnded) {
            Runtime.getRuntime().halt(ServerRunner.EXIT_HALTED);
        }
    }

    private static boolean endsWithin(Duration limit, Runnable task) {
        Thread thread = new Thread(task, "shutdown");
        thread.start();
        try {
            thread.join(limit.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive();
    }
}
