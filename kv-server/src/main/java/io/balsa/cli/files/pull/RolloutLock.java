package io.balsa.cli.files.pull;

import io.balsa.cli.support.ExitCodes;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets hosts switch and reload one at a time.
 *
 * <p>The lock alone cannot stop a bad change, because it passes to the next host after a crash, a restart or an outage.
 * Before its switch, a host therefore also acquires the <em>trial</em> {@code NAME/trying/ID} for that set of files. This
 * second lock outlives the process, and is released only after a successful reload. It holds back no other set of files,
 * so a host that never returns does not block the next change. Unlike a key, it needs no write permission.
 */
final class RolloutLock implements AutoCloseable {
    /** Leaves space for the suffix of a trial. */
    static final int NAME_BYTES_MAX = 200;

    private static final Duration YEAR = Duration.ofDays(365);

    private final BalsaClient client;
    private final DistributedLock lock;
    private final String trials;
    private final String host;
    private final Runnable wake;
    private final Consumer<String> report;

    private @Nullable CompletableFuture<Held> request;

    /**
     * Creates a lock that runs {@code wake} when it is acquired or lost.
     *
     * @param client must not release its locks when it is closed
     */
    RolloutLock(BalsaClient client, String name, String host, Runnable wake, Consumer<String> report) {
        this.client = client;
        this.lock = client.lock(name).value(host);
        this.trials = name + "/trying/";
        this.host = host;
        this.wake = wake;
        this.report = report;
    }

    /** Returns the lock if this host holds it. Otherwise, joins the queue or stays in it, and returns null. */
    @Nullable
    Held poll() {
        if (request != null) {
            try {
                Held held = request.getNow(null);
                if (held == null || held.isAlive()) {
                    return held;
                }
                close();
                report.accept("lost the lock " + lock.name());
            } catch (CompletionException failure) {
                close();
                throw failure.getCause() instanceof BalsaException cause ? cause : failure;
            }
        }
        request = lock.tryAcquire().map(CompletableFuture::completedFuture).orElseGet(this::joinQueue);
        var unused = request.whenComplete(this::onResult);
        return null;
    }

    /** Reports the holder after a failed attempt. Before it, all hosts that see a change would find the lock free. */
    private CompletableFuture<Held> joinQueue() {
        lock.holder()
                .ifPresent(
                        other -> report.accept("waiting for the lock " + lock.name() + ", held by " + other.value()));
        return lock.acquireAsync(YEAR);
    }

    private void onResult(@Nullable Held held, @Nullable Throwable failure) {
        if (held != null) {
            var unused = held.lost().thenRun(wake);
        }
        if (!(failure instanceof CancellationException)) {
            wake.run();
        }
    }

    /** Throws, and releases the lock, if another host has tried these files without success. */
    void requireNoOtherTrial(FileSet files, @Nullable String token) throws PullException {
        Holder trial = client.lock(trials + files.id()).holder().orElse(null);
        if (trial != null && !isOwn(trial, token)) {
            close();
            throw new PullException(
                    ExitCodes.CONDITION_FAILED,
                    "revision " + files.revision() + " is held back, because its reload has not succeeded on "
                            + trial.value() + "; push a fix, roll back, or override this with 'balsa lease revoke "
                            + trial.fence() + "'");
        }
    }

    void beginTrial(FileSet files, String token) throws IOException {
        DistributedLock trial = client.lock(trials + files.id()).ttl(YEAR).value(host + suffix(token));
        if (trial.tryAcquire().isEmpty()
                && trial.holder().filter(holder -> isOwn(holder, token)).isEmpty()) {
            throw new IOException("another host is trying revision " + files.revision());
        }
    }

    /** Releases all trials of this host, including those of earlier processes. */
    void endTrials(@Nullable String token) {
        for (Holder trial : client.locks(trials)) {
            if (isOwn(trial, token)) {
                client.endLease(trial.fence());
            }
        }
    }

    private static boolean isOwn(Holder trial, @Nullable String token) {
        return token != null && trial.value().endsWith(suffix(token));
    }

    private static String suffix(String token) {
        return " (" + token + ")";
    }

    /** Releases the lock or leaves its queue, but keeps the trials. The lock can be requested again. */
    @Override
    public void close() {
        if (request != null) {
            request.cancel(false);
            var unused = request.thenAccept(Held::close);
            request = null;
        }
    }
}
