package io.balsa.spring.internal.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/** Applies changed files to a running application, one version at a time, and reports what prevents that. */
public final class ConfigUpdates {
    private static final Log LOG = LogFactory.getLog(ConfigUpdates.class);
    /** Bounded, because a listener may be waiting for the shutdown, as in {@code System.exit}. */
    private static final long STOP_SECONDS = 10;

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
    private final Executor thread;
    private final CreationGate gate = new CreationGate();
    private final AtomicBoolean isQueued = new AtomicBoolean();
    private final ReentrantLock updating = new ReentrantLock();
    private volatile boolean isStopped;
    private volatile @Nullable String rejection;
    private volatile @Nullable String refreshFailure;
    private boolean isOutageLogged;

    ConfigUpdates(FileWatch watch, ImportedFiles files, ImportedSources sources, Executor thread) {
        this.watch = watch;
        this.files = files;
        this.sources = sources;
        this.thread = thread;
    }

    /**
     * Starts applying changes, including those since the first load.
     *
     * @param context the started application
     * @param target its part in each update
     */
    public void start(ConfigurableApplicationContext context, Target target) {
        boolean hasCloud = ClassUtils.isPresent(
                "org.springframework.cloud.context.scope.refresh.RefreshScope",
                getClass().getClassLoader());
        Function<Set<String>, List<Runnable>> refreshSteps =
                hasCloud ? new CloudRefresh(context, gate)::steps : names -> List.of();
        Consumer<Version> apply = version -> {
            Set<String> names = version.changesSince(sources.version());
            gate.whileIdle(
                    () -> sources.install(version, context.getEnvironment().getPropertySources()));
            if (!names.isEmpty()) {
                LOG.info("Loaded the configuration of revision " + version.revision() + "; changed properties: "
                        + names.size());
                refreshFailure = null;
                target.refresh(() -> refreshSteps.apply(names).forEach(this::attempt));
                attempt(() -> target.changed(version.revision(), names));
            }
        };
        watch.subscribe(() -> {
            if (!isQueued.getAndSet(true)) {
                thread.execute(() -> update(apply));
            }
        });
    }

    private void update(Consumer<Version> apply) {
        isQueued.set(false);
        updating.lock();
        try {
            attempt(() -> {
                logOutage();
                watch.takeChanged().flatMap(this::parse).ifPresent(apply);
            });
        } finally {
            updating.unlock();
        }
    }

    private void logOutage() {
        String outage = watch.outage().orElse(null);
        if (outage != null && !isOutageLogged) {
            LOG.warn("Cannot read the configuration; retrying: " + outage);
        }
        isOutageLogged = outage != null;
    }

    private Optional<Version> parse(FileWatch.Snapshot snapshot) {
        try {
            Version version = files.parse(snapshot, sources.version());
            rejection = null;
            return Optional.of(version);
        } catch (UnusableConfigException unusable) {
            LOG.warn("Keeping the last good configuration: " + unusable.getMessage());
            rejection = unusable.getMessage();
            return Optional.empty();
        }
    }

    /** Runs a step, whose failure must not prevent the others. */
    private void attempt(Runnable step) {
        try {
            if (!isStopped) {
                step.run();
            }
        } catch (Throwable failure) {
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
        List<String> problems = Stream.of(watch.outage().orElse(null), rejection, refreshFailure)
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
