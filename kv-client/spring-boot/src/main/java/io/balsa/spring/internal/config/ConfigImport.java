package io.balsa.spring.internal.config;

import io.balsa.client.BalsaClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.config.ConfigDataNotFoundAction;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.Assert;

/** The {@code balsa:} imports of one application, from their first load until it stops. */
public final class ConfigImport implements AutoCloseable {
    private static final FileWatch.Snapshot NOTHING = new FileWatch.Snapshot(0, Map.of(), Set.of());

    private final ConfigurableEnvironment environment;
    private final BalsaClient client;
    private final ImportedFiles files;
    final ImportedSources sources = new ImportedSources();
    private final ScheduledThreadPoolExecutor thread;
    private final Duration deadline;
    /** The time that the startup has spent waiting for the cluster, as opposed to running post-processors. */
    private long waitedNanos;

    private volatile PostProcessors processors;
    private volatile FileWatch watch;
    private volatile @Nullable ConfigUpdates updates;

    /**
     * Starts reading the imports of an environment.
     *
     * @param environment an environment that has {@link #requested} imports
     * @param processors its post-processors
     * @param client a dedicated client, which this object closes
     * @param deadline how long to wait for the cluster
     * @param classLoader the application's class loader
     */
    public ConfigImport(
            ConfigurableEnvironment environment,
            PostProcessors processors,
            BalsaClient client,
            Duration deadline,
            @Nullable ClassLoader classLoader) {
        this.environment = environment;
        this.processors = processors;
        this.client = client;
        this.deadline = deadline;
        ThreadFactory factory = task -> {
            Thread created = new Thread(task, "balsa-config");
            created.setDaemon(true);
            created.setContextClassLoader(classLoader);
            return created;
        };
        thread = new ScheduledThreadPoolExecutor(1, factory, new ThreadPoolExecutor.DiscardPolicy());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        files = new ImportedFiles(requested(environment), environment, classLoader);
        watch = new FileWatch(client, files.selection(), thread);
    }

    /**
     * {@return the positions of what an application imports from Balsa, unless a running import fills them}
     *
     * @param environment the environment, after Spring Boot has processed its imports
     */
    public static List<Slot> requested(ConfigurableEnvironment environment) {
        // The temporary application of Spring Cloud's refresh is closed at once, so its files would never change.
        return Slot.in(environment).stream()
                .filter(slot -> !environment.getPropertySources().contains("refreshArgs"))
                .filter(slot -> RefreshLink.of(environment).sources(slot).isEmpty())
                .toList();
    }

    /**
     * Adds the current files to the environment.
     *
     * @param isFinal whether the settings are final. If not, it does not wait during an outage.
     * @return the files, or null if the settings are not final and the cluster has not delivered any
     * @throws ConfigDataLocationNotFoundException if a mandatory import has no files
     * @throws IllegalStateException if a file is invalid, a push is incomplete, or a mandatory import cannot be read
     */
    public @Nullable Version load(boolean isFinal) {
        long startNanos = System.nanoTime();
        boolean hasResponse = watch.await(deadline.minusNanos(waitedNanos), isFinal);
        waitedNanos += System.nanoTime() - startNanos;
        String outage = watch.outage;
        FileWatch.Snapshot snapshot = watch.takeChanged().orElse(null);
        String incomplete = watch.incomplete;
        if (snapshot == null && !isFinal) {
            Assert.state(!hasResponse, "The cluster has denied the import");
            return null;
        }
        Assert.state(
                snapshot != null || incomplete == null,
                "Cannot import the configuration: " + incomplete + ". If it was interrupted, repeat it");
        Version version = files.parse(snapshot == null ? NOTHING : snapshot, Version.NONE);
        var action = Binder.get(environment).bind("spring.config.on-not-found", ConfigDataNotFoundAction.class);
        for (Slot slot : version.documents().keySet()) {
            if (action.orElse(null) != ConfigDataNotFoundAction.IGNORE
                    && !slot.location().isOptional()) {
                String failed = "Cannot import '" + slot.location() + "': ";
                Assert.state(snapshot != null, failed + outage);
                files.missing(slot, version).ifPresent(missing -> {
                    throw new ConfigDataLocationNotFoundException(slot.location(), failed + missing, null);
                });
            }
        }
        sources.installFirst(version, environment.getPropertySources());
        return version;
    }

    /**
     * Removes the files of the closed imports from an environment that a restart uses again.
     *
     * @param environment any environment
     */
    public static void removeClosed(ConfigurableEnvironment environment) {
        RefreshLink.of(environment).closed().forEach(closed -> closed.removeFrom(environment));
    }

    /**
     * Removes the files of these imports.
     *
     * @param target an environment that has them
     */
    public void removeFrom(ConfigurableEnvironment target) {
        MutablePropertySources all = target.getPropertySources();
        Sources.byName(all).keySet().stream().filter(sources::isInstalled).forEach(all::remove);
    }

    /**
     * Takes over the imports of a bootstrap context and closes them, so that a push remains a single change.
     *
     * @param other loaded imports, whose sources are now in this environment with a lower precedence
     */
    public void absorb(ConfigImport other) {
        other.close();
        watch.close();
        boolean isReachable = watch.outage == null;
        files.absorb(other.files);
        sources.absorb(other.sources);
        processors.inherit(other.processors);
        watch = new FileWatch(client, files.selection(), thread);
        watch.await(isReachable ? deadline : Duration.ZERO, true);
    }

    /**
     * Connects the imports to the context that will receive their changes.
     *
     * @param context the context, which has no beans yet
     * @param applied the post-processors of its environment, which differ from those of a bootstrap context
     */
    public void attach(ConfigurableApplicationContext context, PostProcessors applied) {
        applied.inherit(processors);
        processors = applied;
        if (Libraries.HAS_CLOUD) {
            ConfigurableEnvironment own = context.getEnvironment();
            RefreshLink.of(own).closed().forEach(closed -> applied.inherit(closed.processors));
            PropertySource<?> decrypted = own.getPropertySources().get(CloudRefresh.DECRYPTED);
            if (decrypted != null) {
                own.getPropertySources().replace(decrypted.getName(), sources.follow(decrypted.getName(), decrypted));
            }
            CloudRefresh.retainLink(context, RefreshLink.add(own, this));
        }
    }

    /**
     * Starts applying changes, including those since the first load.
     *
     * @param context the attached context, which has started
     * @param target its part in each update
     */
    public void start(ConfigurableApplicationContext context, ConfigUpdates.Target target) {
        updates = new ConfigUpdates(watch, files, new Replay(context, sources, processors), target, thread);
        updates.start();
    }

    /** {@return the health details, which contain no values} */
    public Map<String, Object> details() {
        Version version = sources.version();
        Map<String, Object> details = new LinkedHashMap<>(Map.of("revision", version.revision()));
        details.put("files", version.files());
        List<String> problems = updates == null ? List.of() : updates.problems().toList();
        if (!problems.isEmpty()) {
            details.put("problems", problems);
        }
        return details;
    }

    boolean isClosed() {
        return thread.isShutdown();
    }

    @Override
    public void close() {
        Optional.ofNullable(updates).ifPresent(ConfigUpdates::stop);
        thread.shutdown();
        client.close();
    }
}
