package io.balsa.spring.internal.config;

import io.balsa.client.BalsaClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.config.ConfigDataNotFoundAction;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.Assert;

/** The {@code balsa:} imports of one application, from their first load until it stops. */
public final class ConfigImport implements AutoCloseable {
    /** The servers' limit on the prefixes of a watch. */
    private static final int PREFIXES_MAX = 16;

    private final ConfigurableEnvironment environment;
    private final BalsaClient client;
    private final List<Slot> slots;
    private final ImportedFiles files;
    private final ImportedSources sources;
    private final FileWatch watch;
    private final ConfigUpdates updates;
    private final ScheduledThreadPoolExecutor thread;

    /**
     * Prepares the imports of an environment.
     *
     * @param environment an environment for which {@link #isRequested} is true
     * @param client a dedicated client, which this object closes
     * @param classLoader the application's class loader
     */
    public ConfigImport(ConfigurableEnvironment environment, BalsaClient client, @Nullable ClassLoader classLoader) {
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
        slots = Slot.in(environment);
        files = new ImportedFiles(slots, environment, classLoader);
        sources = new ImportedSources(slots);
        watch = new FileWatch(client, files.watched(), files.keys(), thread);
        updates = new ConfigUpdates(watch, files, sources, thread);
    }

    /**
     * {@return whether the application imports anything from Balsa}
     *
     * @param environment the environment, after Spring Boot has processed its imports
     */
    public static boolean isRequested(ConfigurableEnvironment environment) {
        return !Slot.in(environment).isEmpty();
    }

    /**
     * Adds the current files to the environment.
     *
     * @param deadline how long to wait for the cluster
     * @throws ConfigDataLocationNotFoundException if a mandatory import has no files
     * @throws IllegalStateException if a file is invalid, or a mandatory import cannot be read
     */
    public void load(Duration deadline) {
        Assert.state(
                slots.stream().map(Slot::stem).distinct().count() <= PREFIXES_MAX,
                "An application can import at most " + PREFIXES_MAX + " balsa: prefixes");
        try {
            watch.start(deadline);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while importing the configuration", interrupted);
        }
        String outage = watch.outage().orElse("");
        FileWatch.Snapshot snapshot = watch.takeChanged().orElse(null);
        Version version = snapshot == null ? sources.version() : files.parse(snapshot, sources.version());
        for (Slot slot : mandatorySlots()) {
            String failed = "Cannot import '" + slot.location() + "': ";
            Assert.state(snapshot != null, failed + outage);
            if (!files.importsAny(slot, version.files())) {
                throw new ConfigDataLocationNotFoundException(
                        slot.location(),
                        failed + "there is no key " + slot.stem()
                                + ".yml or .properties, and none for an active profile",
                        null);
            }
        }
        sources.install(version, environment.getPropertySources());
    }

    private List<Slot> mandatorySlots() {
        ConfigDataNotFoundAction action = Binder.get(environment)
                .bind("spring.config.on-not-found", ConfigDataNotFoundAction.class)
                .orElse(ConfigDataNotFoundAction.FAIL);
        return slots.stream()
                .filter(slot -> action == ConfigDataNotFoundAction.FAIL
                        && !slot.location().isOptional())
                .toList();
    }

    /** {@return the object that applies later changes, once it is started} */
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
