package io.balsa.spring.internal.config;

import io.balsa.client.KeyValue;
import io.balsa.spring.internal.config.UnusableConfigException.InPostProcessor;
import java.nio.channels.UnresolvedAddressException;
import java.time.DateTimeException;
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
import org.springframework.core.env.PropertySource;
import org.springframework.util.StringUtils;

/** Applies changed files to a running application, one version at a time, and reports what prevents that. */
final class ConfigUpdates {
    private static final Log LOG = LogFactory.getLog(ConfigUpdates.class);
    /** Bounded, because a listener may be waiting for the shutdown, as in {@code System.exit}. */
    private static final long STOP_SECONDS = 10;

    /** Each retry of a failed refresh rebinds the beans, so they end after about two minutes. */
    private static final long RETRY_SECONDS_MAX = 63;

    private final FileWatch watch;
    private final ImportedFiles files;
    private final Copies copies;
    private final ImportedSources sources;
    private final ConfigImport.Target target;
    private final ScheduledExecutorService thread;
    private final @Nullable CloudRefresh cloud;

    private final AtomicBoolean isQueued = new AtomicBoolean();
    private final ReentrantLock updating = new ReentrantLock();
    private volatile boolean isStopped;
    private volatile @Nullable String rejection;
    private volatile @Nullable String refreshFailure;
    /** The files of the last attempt, unless it has succeeded or will be retried. */
    private @Nullable Map<String, KeyValue> rejected;

    private @Nullable Future<?> retry;
    private boolean hasLoggedOutage;
    private boolean hasLoggedIncomplete;

    ConfigUpdates(
            FileWatch watch,
            ImportedFiles files,
            Copies copies,
            @Nullable CloudRefresh cloud,
            ConfigImport.Target target,
            ScheduledExecutorService thread) {
        this.watch = watch;
        this.files = files;
        this.copies = copies;
        this.target = target;
        this.thread = thread;
        sources = copies.sources();
        this.cloud = cloud;
    }

    void start() {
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
            Version version = files.parse(snapshot, sources.current());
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
            if (unusable instanceof InPostProcessor failed && (waited < RETRY_SECONDS_MAX || failed.isOutage)) {
                rejected = null;
                long pause = Math.min(2 * waited + 1, RETRY_SECONDS_MAX);
                retry = thread.schedule(() -> update(snapshot, pause), pause, TimeUnit.SECONDS);
            }
        }
    }

    /** @throws UnusableConfigException if the application keeps its values */
    private void apply(Version version) {
        Set<String> names = version.changesSince(sources.current());
        checkEncrypted(version, names);
        if (names.isEmpty()) {
            sources.switchTo(version);
        } else if (cloud == null) {
            copies.checkDerived(version, source -> true);
            copies.planSwitch(version).run();
            refreshFailure = null;
        } else {
            synchronized (cloud.lock()) {
                refreshFailure = null;
                target.refresh(() -> refreshOrRevert(cloud, version));
            }
        }
        rejected = null;
        rejection = null;
        if (!names.isEmpty()) {
            LOG.info("Loaded the configuration of revision " + version.revision() + "; changed properties: "
                    + names.size());
            warnOfFixedSources();
            target.changed(version.revision(), names);
        }
    }

    /** Nothing shows what a value was derived from, so holding back a push for its sake would hold back all. */
    private void warnOfFixedSources() {
        List<String> fixed = cloud != null && cloud.runsPostProcessors() ? List.of() : copies.fixedSources();
        if (!fixed.isEmpty()) {
            LOG.warn("A push runs no post-processor in this application, so the property sources " + fixed
                    + " keep their values. If one is derived from a changed property, restart the application");
        }
    }

    /** Reads the changed values through jasypt, which decrypts them only then, and rejects unusable {@code {cipher}} ones. */
    private void checkEncrypted(Version version, Set<String> names) {
        for (PropertySource<?> source : version.sources().values()) {
            List<String> own = names.stream().filter(source::containsProperty).toList();
            PropertySource<?> wrapped = own.isEmpty() ? source : Libraries.wrap(copies.context(), source);
            for (String name : own) {
                String value;
                try {
                    value = String.valueOf(wrapped.getProperty(name));
                } catch (RuntimeException failure) {
                    throw new UnusableConfigException(source.getName() + " fails while decrypting property '" + name
                            + "': " + new RedactedException(failure).getMessage());
                }
                if (value.startsWith("{cipher}") && Libraries.HAS_CLOUD && (cloud == null || !cloud.decrypts())) {
                    throw new UnusableConfigException("'" + name + "' is encrypted, and Spring Cloud's refresh is"
                            + " not in use; revert it, or restart the application");
                }
            }
        }
    }

    /**
     * Only a refresh shows whether the post-processors and beans accept a version. If not, a second one restores the
     * previous version, and with it the sources that the first has replaced or stopped, such as Azure Key Vault's.
     */
    private void refreshOrRevert(CloudRefresh refresh, Version version) {
        Version previous = sources.current();
        Set<String> present = Copies.byName(copies.context().getEnvironment()).keySet();
        Throwable failure = refresh(refresh, version);
        if (failure == null) {
            return;
        }
        boolean isApplied = refresh.hasApplied();
        copies.removeDerivedExcept(present);
        Throwable again = refresh(refresh, previous);
        String reason = new RedactedException(failure).getMessage();
        if (failure instanceof UnusableConfigException unusable) {
            throw unusable;
        } else if (!isApplied) {
            throw new InPostProcessor(
                    "the refresh for revision " + version.revision() + " fails with " + reason, again != null);
        } else if (again == null) {
            throw new UnusableConfigException("revision " + version.revision() + " has a value that does not bind: "
                    + reason + ". It holds back later pushes too; revert it, or restart the application");
        }
        // The change is not the cause, and a broken bean must not block all changes.
        refresh.steps(version).forEach(this::attempt);
    }

    /** Returns the first failure that prevents a version, or that an invalid value explains, and reports the others. */
    private @Nullable Throwable refresh(CloudRefresh refresh, Version version) {
        for (Runnable step : refresh.steps(version)) {
            Throwable failure = run(step);
            if (failure != null && (!refresh.hasApplied() || isInvalidValue(failure))) {
                return failure;
            }
            report(failure);
        }
        return null;
    }

    /** Logs an outage and an incomplete push when they begin, although their descriptions may change. */
    private void logWarnings() {
        String outage = watch.outage;
        String incomplete = incomplete();
        if (outage != null && !hasLoggedOutage) {
            LOG.warn("Cannot read the configuration; retrying: " + outage);
        }
        if (incomplete != null && !hasLoggedIncomplete) {
            LOG.warn(StringUtils.capitalize(incomplete));
        }
        hasLoggedOutage = outage != null;
        hasLoggedIncomplete = incomplete != null;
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
        return Stream.of(watch.outage, incomplete(), rejection, refreshFailure).filter(Objects::nonNull);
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
