package io.balsa.spring.internal.config;

import io.balsa.client.BalsaClient;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.config.ConfigDataNotFoundAction;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.Assert;

/** The {@code balsa:} imports of one application, from their first load until it stops. */
public final class ConfigImport implements AutoCloseable {
    private final ConfigurableEnvironment environment;
    private final BalsaClient client;
    private final List<Slot> slots;
    private final ImportedFiles files;
    private final ImportedSources sources;
    private final ScheduledThreadPoolExecutor thread;
    private final ConfigDataNotFoundAction onNotFound;
    private volatile FileWatch watch;
    private volatile ConfigUpdates updates;
    private volatile Duration deadline = Duration.ZERO;
    private volatile @Nullable PostProcessors processors;

    /**
     * Prepares the imports of an environment.
     *
     * @param environment an environment for which {@link #isRequested} is true
     * @param settings that environment after its post-processors, which determines the profiles
     * @param client a dedicated client, which this object closes
     * @param classLoader the application's class loader
     */
    public ConfigImport(
            ConfigurableEnvironment environment,
            ConfigurableEnvironment settings,
            BalsaClient client,
            @Nullable ClassLoader classLoader) {
        this.environment = environment;
        this.client = client;
        thread = new ScheduledThreadPoolExecutor(
                1,
                task -> {
                    Thread created = new Thread(task, "balsa-config");
                    created.setDaemon(true);
                    created.setContextClassLoader(classLoader);
                    return created;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        slots = RefreshLink.newSlots(environment);
        files = new ImportedFiles(slots, settings, classLoader);
        sources = new ImportedSources(slots);
        watch = new FileWatch(client, files.selection(), thread);
        onNotFound = Binder.get(settings)
                .bind("spring.config.on-not-found", ConfigDataNotFoundAction.class)
                .orElse(ConfigDataNotFoundAction.FAIL);
        updates = new ConfigUpdates(watch, files, sources, thread);
    }

    /**
     * {@return whether the application imports anything from Balsa}
     *
     * @param environment the environment, after Spring Boot has processed its imports
     */
    public static boolean isRequested(ConfigurableEnvironment environment) {
        // The temporary application of Spring Cloud's refresh is closed at once, so its files would never change.
        return !RefreshLink.newSlots(environment).isEmpty()
                && !environment.getPropertySources().contains("refreshArgs");
    }

    /**
     * Adds the current files to the environment.
     *
     * @param deadline how long to wait for the cluster
     * @param running the post-processors, which are being applied to the environment
     * @throws ConfigDataLocationNotFoundException if a mandatory import has no files
     * @throws IllegalStateException if a file is invalid, a push is incomplete, or a mandatory import cannot be read
     */
    public void load(Duration deadline, PostProcessors running) {
        this.deadline = deadline;
        startWatch(deadline);
        String outage = watch.outage().orElse("");
        FileWatch.Snapshot snapshot = watch.takeChanged().orElse(null);
        String incomplete = watch.incomplete().orElse(null);
        if (snapshot == null && incomplete != null) {
            throw new IllegalStateException(
                    "Cannot import the configuration: " + incomplete + ". If it was interrupted, repeat it");
        }
        Version version = snapshot == null ? sources.version() : files.parse(snapshot, sources.version());
        for (Slot slot : slots) {
            if (onNotFound == ConfigDataNotFoundAction.FAIL && !slot.location().isOptional()) {
                String failed = "Cannot import '" + slot.location() + "': ";
                Assert.state(snapshot != null, failed + outage);
                files.missing(slot, version).ifPresent(missing -> {
                    throw new ConfigDataLocationNotFoundException(slot.location(), failed + missing, null);
                });
            }
        }
        sources.installFirst(version, environment.getPropertySources());
        running.imported();
        processors = running;
    }

    /**
     * Closes these imports and removes their files, if the environment has gained another import since they were loaded.
     *
     * @return whether it has
     */
    public boolean discardIfIncomplete() {
        if (RefreshLink.newSlots(environment).stream().allMatch(sources::has)) {
            return false;
        }
        close();
        PostProcessors.byName(environment).keySet().stream()
                .filter(sources::isInstalled)
                .forEach(environment.getPropertySources()::remove);
        return true;
    }

    private void startWatch(Duration wait) {
        try {
            watch.start(wait);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while importing the configuration", interrupted);
        }
    }

    /**
     * Takes over the imports of a bootstrap context and closes them, so that a push remains a single change.
     *
     * @param other loaded imports, whose sources are now in this environment with a lower precedence
     */
    public void absorb(ConfigImport other) {
        other.close();
        watch.close();
        boolean isReachable = watch.outage().isEmpty();
        files.absorb(other.files);
        sources.absorb(other.sources);
        Objects.requireNonNull(processors).inherit(Objects.requireNonNull(other.processors));
        watch = new FileWatch(client, files.selection(), thread);
        updates = new ConfigUpdates(watch, files, sources, thread);
        startWatch(isReachable ? deadline : Duration.ZERO);
    }

    /**
     * Connects the imports to the context that will receive their changes.
     *
     * @param context the context, which has no beans yet
     * @param applied the post-processors of its environment
     */
    public void attach(ConfigurableApplicationContext context, PostProcessors applied) {
        applied.inherit(Objects.requireNonNull(processors));
        processors = applied;
        if (Libraries.HAS_CLOUD) {
            RefreshLink.add(context.getEnvironment(), sources);
            sources.follow(CloudRefresh.DECRYPTED, context.getEnvironment().getPropertySources());
            CloudRefresh.retainLink(context);
        }
    }

    /**
     * Starts applying changes, including those since the first load.
     *
     * @param context the attached context, which has started
     * @param target its part in each update
     */
    public void start(ConfigurableApplicationContext context, ConfigUpdates.Target target) {
        updates.start(context, new Replay(context, sources, Objects.requireNonNull(processors)), target);
    }

    /** {@return the object that applies and reports later changes} */
    public ConfigUpdates updates() {
        return updates;
    }

    @Override
    public void close() {
        updates.stop();
        thread.shutdown();
        client.close();
    }
}
