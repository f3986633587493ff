package io.balsa.spring.internal.config;

import io.balsa.client.BalsaClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.config.ConfigDataNotFoundAction;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.Assert;

/** The {@code balsa:} imports of one application and its bootstrap context, from their first load until it stops. */
public final class ConfigImport implements AutoCloseable {
    /**
     * A dedicated client, which the imports close.
     *
     * @param client the client
     * @param deadline how long the startup waits for the cluster
     * @param bundles the SSL bundle that the client follows, if any
     */
    public record Connection(BalsaClient client, Duration deadline, DefaultSslBundleRegistry bundles) {}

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

    final ImportedSources sources = new ImportedSources();
    /** The names of the sources that post-processors have added after the files were loaded. */
    final Set<String> derived = ConcurrentHashMap.newKeySet();

    /** The sources as the last post-processor left them. */
    volatile Map<String, PropertySource<?>> processed = Map.of();

    private final Function<Environment, Connection> connector;
    private final PropertySource<?> link;
    private final ImportedFiles files;
    private final ScheduledThreadPoolExecutor thread;
    private final List<Slot> mandatory = new ArrayList<>();
    private FileWatch.Snapshot loaded = new FileWatch.Snapshot(0, Map.of(), Set.of());

    private volatile @Nullable Connection connection;
    private volatile @Nullable FileWatch watch;
    private volatile @Nullable ConfigurableApplicationContext context;
    private volatile @Nullable ConfigUpdates updates;

    ConfigImport(
            Function<Environment, Connection> connector, @Nullable ClassLoader classLoader, PropertySource<?> link) {
        this.connector = connector;
        this.link = link;
        files = new ImportedFiles(classLoader);
        ThreadFactory factory = task -> {
            Thread created = new Thread(task, "balsa-config");
            created.setDaemon(true);
            created.setContextClassLoader(classLoader);
            return created;
        };
        thread = new ScheduledThreadPoolExecutor(1, factory, new ThreadPoolExecutor.DiscardPolicy());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /**
     * Loads the slots of one context. One watch replaces that of a bootstrap context, so that a push remains one change.
     *
     * @throws IllegalStateException if a file is invalid, a push is incomplete, or a mandatory import cannot be read
     */
    void load(List<Slot> slots, Environment environment) {
        files.add(slots, environment);
        Connection opened = connect(environment);
        FileWatch started = new FileWatch(opened.client, files.selection(), thread);
        watch = started;
        started.await(opened.deadline);
        String outage = started.outage;
        FileWatch.Snapshot snapshot = started.takeChanged().orElse(null);
        String incomplete = started.incomplete;
        Assert.state(
                snapshot != null || incomplete == null,
                "Cannot import the configuration: " + incomplete + ". If it was interrupted, repeat it");
        loaded = Objects.requireNonNullElse(snapshot, loaded);
        sources.switchTo(files.parse(loaded, Version.NONE));
        var action = Binder.get(environment).bind("spring.config.on-not-found", ConfigDataNotFoundAction.class);
        for (Slot slot : slots) {
            if (action.orElse(null) != ConfigDataNotFoundAction.IGNORE
                    && !slot.location().isOptional()) {
                Assert.state(
                        snapshot != null,
                        "Cannot import '" + slot.location() + "': " + outage + ". " + ConnectionSettings.HINT);
                mandatory.add(slot);
            }
        }
    }

    /**
     * Checks that each mandatory import has files. One import can reach both the application and its bootstrap
     * context, which look for different names, so either may find them.
     *
     * @throws ConfigDataLocationNotFoundException if one has none
     */
    void checkFound() {
        for (Slot slot : mandatory) {
            List<Optional<String>> missing = mandatory.stream()
                    .filter(other -> other.location().equals(slot.location()))
                    .map(other -> files.missing(other, sources.current()))
                    .toList();
            if (missing.stream().allMatch(Optional::isPresent)) {
                String message = "Cannot import '" + slot.location() + "': "
                        + missing.getLast().orElseThrow();
                throw new ConfigDataLocationNotFoundException(slot.location(), message, null);
            }
        }
    }

    private Connection connect(Environment environment) {
        disconnect();
        try {
            Connection opened = connector.apply(environment);
            connection = opened;
            return opened;
        } catch (RuntimeException invalid) {
            String reason = invalid.getMessage() + ". " + ConnectionSettings.HINT;
            throw new IllegalStateException("Cannot import the configuration: " + reason, invalid);
        }
    }

    private void disconnect() {
        Optional.ofNullable(watch).ifPresent(FileWatch::close);
        Optional.ofNullable(connection).ifPresent(open -> open.client.close());
    }

    /**
     * Adds an empty {@code decrypted} source to a refresh, which would keep the old one if no secret remains. Also wraps
     * the files for jasypt, which would do that only after readers have seen the ciphertext.
     */
    void prepareRefresh(ConfigurableEnvironment temporary) {
        MutablePropertySources all = temporary.getPropertySources();
        ConfigurableApplicationContext live = context;
        for (PropertySource<?> source : all) {
            if (live != null && source instanceof OriginTrackedMapPropertySource) {
                all.replace(source.getName(), Libraries.wrap(live, source));
            }
        }
        if (live != null
                && live.getEnvironment().getPropertySources().contains(Copies.DECRYPTED)
                && sources.current().sources().keySet().stream().allMatch(all::contains)) {
            all.addFirst(new MapPropertySource(Copies.DECRYPTED, Map.of()));
        }
    }

    /**
     * Connects the imports to the context that will receive their changes.
     *
     * @param created the context, which has no beans yet
     */
    public void attach(ConfigurableApplicationContext created) {
        context = created;
        if (Libraries.HAS_CLOUD) {
            CloudRefresh.retainLink(created);
        }
    }

    /**
     * Passes the reloads of the client's SSL bundle on to the client.
     *
     * @param reloaded the application's bundles
     */
    public void follow(SslBundles reloaded) {
        DefaultSslBundleRegistry own = Objects.requireNonNull(connection).bundles;
        for (String name : own.getBundleNames()) {
            reloaded.addBundleUpdateHandler(name, bundle -> own.updateBundle(name, bundle));
        }
    }

    /**
     * Starts applying changes, including those since the first load.
     *
     * @param started the attached context
     * @param target its part in each update
     */
    public void start(ConfigurableApplicationContext started, Target target) {
        Copies copies = new Copies(started, sources, derived, new HashSet<>());
        CloudRefresh cloud = Libraries.HAS_CLOUD ? CloudRefresh.of(copies, link, processed) : null;
        updates = new ConfigUpdates(Objects.requireNonNull(watch), files, copies, cloud, target, thread);
        updates.start();
    }

    /** {@return the health details, which contain no values} */
    public Map<String, Object> details() {
        Version version = sources.current();
        Map<String, Object> details = new LinkedHashMap<>(Map.of("revision", version.revision()));
        details.put("files", version.files());
        List<String> problems = updates == null ? List.of() : updates.problems().toList();
        if (!problems.isEmpty()) {
            details.put("problems", problems);
        }
        return details;
    }

    boolean isEmpty() {
        return connection == null;
    }

    boolean isAttached() {
        return context != null;
    }

    boolean isClosed() {
        return thread.isShutdown();
    }

    @Override
    public void close() {
        Optional.ofNullable(updates).ifPresent(ConfigUpdates::stop);
        thread.shutdown();
        disconnect();
    }
}
