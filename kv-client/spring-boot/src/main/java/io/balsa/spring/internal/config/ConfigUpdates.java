package io.balsa.spring.internal.config;

import io.balsa.client.KeyValue;
import io.balsa.spring.internal.config.UnusableConfigException.InPostProcessor;
import java.nio.channels.UnresolvedAddressException;
import java.time.DateTimeException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.TypeMismatchException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.core.convert.ConversionException;
import org.springframework.util.StringUtils;

/** Applies changed files to a running application, one version at a time, and reports what prevents that. */
public final class ConfigUpdates {
    private static final Log LOG = LogFactory.getLog(ConfigUpdates.class);
    /** Bounded, because a listener may be waiting for the shutdown, as in {@code System.exit}. */
    private static final long STOP_SECONDS = 10;

    private static final long RETRY_SECONDS_MAX = 60;

    /** The application's part in an update. */
    public interface Target {
        /**
         * Runs the refresh of the beans.
         *
         * @param refresh the action that destroys and recreates them
         */
        void refresh(Runnable refresh);

        /**
         * Announces a change, after the beans have been refreshed.
         *
         * @param revision the revision of the files
         * @param names the names of the changed properties
         */
        void changed(long revision, Set<String> names);
    }

    private final FileWatch watch;
    private final ImportedFiles files;
    private final Replay replay;
    private final ImportedSources sources;
    private final Target target;
    private final ScheduledExecutorService thread;
    private final CreationGate gate = new CreationGate();
    private final @Nullable CloudRefresh cloud;
    /** Held while a change is applied. Spring Cloud's refresh takes the same lock, so the two never run concurrently. */
    private final Object lock;

    private final AtomicBoolean isQueued = new AtomicBoolean();
    private final ReentrantLock updating = new ReentrantLock();
    private volatile boolean isStopped;
    private volatile @Nullable String rejection;
    private volatile @Nullable String refreshFailure;
    /** The files of the last attempt, unless it has succeeded or will be retried. */
    private @Nullable Map<String, KeyValue> rejected;

    private @Nullable Future<?> retry;
    private Set<String> logged = Set.of();

    ConfigUpdates(FileWatch watch, ImportedFiles files, Replay replay, Target target, ScheduledExecutorService thread) {
        this.watch = watch;
        this.files = files;
        this.replay = replay;
        this.target = target;
        this.thread = thread;
        sources = replay.sources();
        cloud = Libraries.HAS_CLOUD ? new CloudRefresh(replay.context(), gate) : null;
        lock = cloud == null ? replay.context().getEnvironment() : cloud.lock();
    }

    void start() {
        if (cloud != null) {
            Runnable decryptAgain = () -> replay.install(replay.plan(sources.version()), gate);
            cloud.afterBootstrapRefresh(updating::isHeldByCurrentThread, () -> attempt(decryptAgain));
        }
        logWarnings();
        watch.subscribe(() -> {
            if (!isQueued.getAndSet(true)) {
                thread.execute(this::update);
            }
        });
    }

    private void update() {
        isQueued.set(false);
        attempt(this::logWarnings);
        watch.takeChanged().ifPresent(snapshot -> update(snapshot, 0));
    }

    /** @param waited the seconds since the previous attempt with this snapshot, or 0 */
    private void update(FileWatch.Snapshot snapshot, long waited) {
        if (retry != null) {
            retry.cancel(false);
        }
        updating.lock();
        try {
            attempt(() -> apply(snapshot, waited));
        } finally {
            updating.unlock();
        }
    }

    private void apply(FileWatch.Snapshot snapshot, long waited) {
        try {
            Version version = files.parse(snapshot, sources.version());
            // A reconnection must not repeat a rejected change.
            if (!snapshot.files().equals(rejected)) {
                rejected = snapshot.files();
                apply(version);
            }
        } catch (UnusableConfigException unusable) {
            if (waited == 0) {
                LOG.warn("Keeping the last good configuration: " + unusable.getMessage());
            }
            rejection = unusable.getMessage();
            if (unusable instanceof InPostProcessor) {
                rejected = null;
                long pause = Math.min(2 * waited + 1, RETRY_SECONDS_MAX);
                retry = thread.schedule(() -> update(snapshot, pause), pause, TimeUnit.SECONDS);
            }
        }
    }

    /** @throws UnusableConfigException if the application keeps its values */
    private void apply(Version version) {
        Set<String> names = version.changesSince(sources.version());
        synchronized (lock) {
            if (names.isEmpty()) {
                sources.relabel(version);
            } else {
                Replay.Change revert = replay.install(replay.plan(version), gate);
                refreshFailure = null;
                target.refresh(() -> refreshOrRevert(version, revert, names));
            }
        }
        rejected = null;
        rejection = null;
        logWarnings();
        if (!names.isEmpty()) {
            LOG.info("Loaded the configuration of revision " + version.revision() + "; changed properties: "
                    + names.size());
            target.changed(version.revision(), names);
        }
    }

    /** Only creating a bean shows whether it accepts a value, so a bad value is in the environment until then. */
    private void refreshOrRevert(Version version, Replay.Change revert, Set<String> names) {
        List<Runnable> steps = cloud == null ? List.of() : cloud.steps(names);
        RedactedException invalid = refreshUntilInvalid(steps);
        if (invalid == null) {
            return;
        }
        Replay.Change change = replay.install(revert, gate);
        if (refreshUntilInvalid(steps) == null) {
            throw new UnusableConfigException("revision " + version.revision() + " has a value that does not bind: "
                    + invalid.getMessage() + ". It holds back later pushes too; revert it, or restart the application");
        }
        replay.install(change, gate); // The change is not the cause, and a broken bean must not block all changes.
        steps.forEach(this::attempt);
    }

    /** Refreshes the beans, and returns the first failure that an invalid value explains. */
    private @Nullable RedactedException refreshUntilInvalid(List<Runnable> steps) {
        for (Runnable step : steps) {
            Throwable failure = run(step);
            if (failure != null && isInvalidValue(failure)) {
                return new RedactedException(failure);
            }
            report(failure);
        }
        return null;
    }

    /** Logs each state of the watch and of the files when it begins, although its description may change. */
    private void logWarnings() {
        Map<String, @Nullable String> states = new LinkedHashMap<>();
        String outage = watch.outage;
        states.put("outage", outage == null ? null : "cannot read the configuration; retrying: " + outage);
        states.put("incomplete", incomplete());
        states.values().removeIf(Objects::isNull);
        Map<String, @Nullable String> begun = new LinkedHashMap<>(states);
        begun.keySet().removeAll(logged);
        begun.values().forEach(state -> LOG.warn(StringUtils.capitalize(String.valueOf(state))));
        logged = states.keySet();
    }

    private @Nullable String incomplete() {
        String push = watch.incomplete;
        return push == null ? null : push + "; keeping the current values. If it was interrupted, repeat it";
    }

    /** Returns whether a value explains a failure, as opposed to a passing cause such as an unreachable database. */
    private static boolean isInvalidValue(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof BindException
                        || cause instanceof TypeMismatchException
                        || cause instanceof ConversionException
                        || cause instanceof DateTimeException
                        || (cause instanceof IllegalArgumentException && !(cause instanceof UnresolvedAddressException))
                        // Spring drops the cause of this one.
                        || String.valueOf(cause.getMessage()).startsWith("Encountered invalid @Scheduled"));
    }

    /** Runs a step, whose failure must not prevent the others. */
    private void attempt(Runnable step) {
        report(run(step));
    }

    private @Nullable Throwable run(Runnable step) {
        try {
            if (!isStopped) {
                step.run();
            }
            return null;
        } catch (Throwable failure) {
            return failure;
        }
    }

    private void report(@Nullable Throwable failure) {
        if (failure != null) {
            RedactedException redacted = new RedactedException(failure);
            LOG.warn("The refresh failed: " + redacted.getMessage(), redacted);
            refreshFailure = "the refresh failed: " + redacted.getMessage();
        }
    }

    /** Returns what prevents changes or has failed in the last one, without any value. */
    Stream<String> problems() {
        return Stream.of(watch.outage, incomplete(), rejection, refreshFailure)
                .filter(Objects::nonNull);
    }

    /** Waits for the current step, so that no bean is created while the context destroys the others. */
    void stop() {
        isStopped = true;
        try {
            if (updating.tryLock(STOP_SECONDS, TimeUnit.SECONDS)) {
                updating.unlock();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
