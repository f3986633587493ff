package io.balsa.spring.lock;

import io.balsa.client.BalsaException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * Retries the releases of ShedLock locks until they succeed or the client is closed. A release must be idempotent and
 * thread-safe. This class is thread-safe, and has a thread only while it has work.
 */
final class Releases {
    private static final Log LOG = LogFactory.getLog(Releases.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Map<Runnable, String> pendingKeys = new ConcurrentHashMap<>();
    private final ScheduledThreadPoolExecutor background;

    Releases() {
        // Not CompletableFuture's shared timer, whose thread would keep the application's class loader forever.
        ClassLoader application = Thread.currentThread().getContextClassLoader();
        background = new ScheduledThreadPoolExecutor(1, task -> newThread(task, application));
        background.setKeepAliveTime(5, TimeUnit.SECONDS);
        background.allowCoreThreadTimeOut(true);
    }

    private static Thread newThread(Runnable task, @Nullable ClassLoader loader) {
        Thread thread = new Thread(task, "balsa-shedlock-release");
        thread.setDaemon(true);
        thread.setContextClassLoader(loader);
        return thread;
    }

    /** Runs a release on the calling thread, and continues in the background if it fails. */
    void run(String key, Runnable release) {
        try {
            release.run();
        } catch (RuntimeException failure) {
            retry(key, release, failure);
        }
    }

    /** Runs a release in the background, and warns of the failure that made this necessary. */
    void retry(String key, Runnable release, RuntimeException cause) {
        LOG.warn("The ShedLock lock '" + key + "' may be held without a running task. Its release is retried while this"
                + " instance runs; after that, delete the key or wait for lockAtMostFor. Cause: " + cause.getMessage());
        pendingKeys.put(release, key);
        runAfter(PAUSE, key, release);
    }

    void runAfter(Duration delay, String key, Runnable release) {
        var _ = background.schedule(
                () -> attempt(key, release), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
    }

    private void attempt(String key, Runnable release) {
        try {
            complete(key, release);
        } catch (BalsaException failure) {
            if (!failure.code().equals("closed")) {
                pendingKeys.put(release, key);
                runAfter(PAUSE, key, release);
            }
        }
    }

    /**
     * Completes the failed releases of a key before it is locked again, so that they do not pile up during an outage.
     *
     * @throws BalsaException if one fails again
     */
    void completePending(String key) {
        pendingKeys.forEach((release, pendingKey) -> {
            if (pendingKey.equals(key)) {
                complete(key, release);
            }
        });
    }

    private void complete(String key, Runnable release) {
        release.run();
        if (pendingKeys.remove(release) != null) {
            LOG.info("Released the ShedLock lock '" + key + "'");
        }
    }
}
