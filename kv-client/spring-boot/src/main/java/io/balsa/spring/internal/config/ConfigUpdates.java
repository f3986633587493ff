package io.balsa.spring.internal.config;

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
import org.springframework.context.ConfigurableApplicationContext;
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
    private final ImportedSources sources;
    private final ScheduledExecutorService thread;
    private final CreationGate gate = new CreationGate();
    private final AtomicBoolean isQueued = new AtomicBoolean();
    private final ReentrantLock updating = new ReentrantLock();
    private volatile boolean isStopped;
    private volatile @Nullable String rejection;
    private volatile @Nullable String refreshFailure;
    private @Nullable Future<?> retry;
    private boolean isOutageLogged;
    private boolean isIncompleteLogged;
    private boolean isRestrictionLogged;

    ConfigUpdates(FileWatch watch, ImportedFiles files, ImportedSources sources, ScheduledExecutorService thread) {
        this.watch = watch;
        this.files = files;
        this.sources = sources;
        this.thread = thread;
    }

    void start(ConfigurableApplicationContext context, Replay replay, Target target) {
        Update update = new Update(context, replay, target);
        logFallbacks(null);
        watch.subscribe(() -> {
            if (!isQueued.getAndSet(true)) {
                thread.execute(() -> update(update));
            }
        });
    }

    /** The changes to one context. They hold a lock, which keeps them apart from Spring Cloud's refresh. */
    private final class Update {
        private final ConfigurableApplicationContext context;
        private final Replay replay;
        private final Target target;
        private final @Nullable CloudRefresh cloud;
        private final Object lock;

        Update(ConfigurableApplicationContext context, Replay replay, Target target) {
            this.context = context;
            this.replay = replay;
            this.target = target;
            cloud = Libraries.HAS_CLOUD ? new CloudRefresh(context, gate) : null;
            lock = cloud == null ? context.getEnvironment() : cloud.lock();
            if (cloud != null) {
                cloud.afterBootstrapRefresh(() -> {
                    if (!updating.isHeldByCurrentThread()) {
                        attempt(() -> install(sources.version()));
                    }
                });
            }
        }

        /** @throws UnusableConfigException if the application keeps its values */
        void apply(Version version) {
            Version previous = sources.version();
            Set<String> names = version.changesSince(previous);
            synchronized (lock) {
                install(version);
                if (!names.isEmpty()) {
                    refreshFailure = null;
                    target.refresh(() -> refreshOrRevert(version, previous, names));
                }
            }
            rejection = null;
            logFallbacks(previous);
            if (!names.isEmpty()) {
                LOG.info("Loaded the configuration of revision " + version.revision() + "; changed properties: "
                        + names.size());
                attempt(() -> target.changed(version.revision(), names));
            }
        }

        private void install(Version version) {
            ImportedSources.Plan plan = replay.plan(version);
            gate.whileIdle(() -> sources.install(plan, context.getEnvironment().getPropertySources()));
        }

        /** Only creating a bean shows whether it accepts a value, so a bad value is in the environment until then. */
        private void refreshOrRevert(Version version, Version previous, Set<String> names) {
            RedactedException invalid = refreshUntilInvalid(names);
            if (invalid == null) {
                return;
            }
            install(previous);
            if (refreshUntilInvalid(names) == null) {
                throw new UnusableConfigException(
                        "revision " + version.revision() + " has a value that does not bind: " + invalid.getMessage());
            }
            install(version); // The change is not the cause, and a broken bean must not block all changes.
            steps(names).forEach(ConfigUpdates.this::attempt);
        }

        /** Refreshes the beans, and returns the first failure that an invalid value explains. */
        private @Nullable RedactedException refreshUntilInvalid(Set<String> names) {
            for (Runnable step : steps(names)) {
                Throwable failure = run(step);
                if (failure != null && isInvalidValue(failure)) {
                    return new RedactedException(failure);
                }
                report(failure);
            }
            return null;
        }

        private List<Runnable> steps(Set<String> names) {
            return cloud == null ? List.of() : cloud.steps(names);
        }
    }

    private void update(Update update) {
        isQueued.set(false);
        whileUpdating(() -> {
            logWatch();
            watch.takeChanged().ifPresent(snapshot -> apply(snapshot, update, 0));
        });
    }

    private void whileUpdating(Runnable step) {
        updating.lock();
        try {
            attempt(step);
        } finally {
            updating.unlock();
        }
    }

    /** @param waited the seconds since the previous attempt with this snapshot, or 0 */
    private void apply(FileWatch.Snapshot snapshot, Update update, long waited) {
        if (retry != null) {
            retry.cancel(false);
        }
        try {
            update.apply(files.parse(snapshot, sources.version()));
        } catch (UnusableConfigException unusable) {
            if (waited == 0) {
                LOG.warn("Keeping the last good configuration: " + unusable.getMessage());
            }
            rejection = unusable.getMessage();
            if (unusable instanceof UnusableConfigException.InPostProcessor) {
                long pause = Math.min(2 * waited + 1, RETRY_SECONDS_MAX);
                retry = thread.schedule(
                        () -> whileUpdating(() -> apply(snapshot, update, pause)), pause, TimeUnit.SECONDS);
            }
        }
    }

    /** Logs each state of the watch when it begins. */
    private void logWatch() {
        String outage = watch.outage().orElse(null);
        if (outage != null && !isOutageLogged) {
            LOG.warn("Cannot read the configuration; retrying: " + outage);
        }
        isOutageLogged = outage != null;
        String incomplete = incomplete();
        if (incomplete != null && !isIncompleteLogged) {
            LOG.warn(StringUtils.capitalize(incomplete));
        }
        isIncompleteLogged = incomplete != null;
        String restriction = watch.restriction().orElse(null);
        if (restriction != null && !isRestrictionLogged) {
            LOG.warn(StringUtils.capitalize(restriction));
        }
        isRestrictionLogged = restriction != null;
    }

    private @Nullable String incomplete() {
        return watch.incomplete()
                .map(push -> push + "; keeping the current values. If it was interrupted, repeat it")
                .orElse(null);
    }

    private void logFallbacks(@Nullable Version logged) {
        sources.version().fallbacks().stream()
                .filter(key -> logged == null || !logged.fallbacks().contains(key))
                .forEach(key -> LOG.warn("Importing " + key + ", because its prefix has no file that"
                        + " spring.config.name selects. Such a file would replace it; to keep it, import it by name"));
        sources.version().replaced().stream()
                .filter(key -> logged == null || !logged.replaced().contains(key))
                .forEach(key -> LOG.warn("Not importing " + key + ", because spring.config.name selects another file"
                        + " under its prefix. To import both, add 'application' to spring.config.name"));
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

    /** {@return the health details, which contain no values} */
    public Map<String, Object> details() {
        Version version = sources.version();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("revision", version.revision());
        details.put("files", version.files());
        List<String> problems = Stream.of(
                        watch.outage().orElse(null),
                        watch.restriction().orElse(null),
                        incomplete(),
                        rejection,
                        refreshFailure)
                .filter(Objects::nonNull)
                .toList();
        if (!problems.isEmpty()) {
            details.put("problems", problems);
        }
        return details;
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
