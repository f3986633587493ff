package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientObserver;
import io.balsa.spring.internal.config.ConfigImport;
import io.balsa.spring.internal.config.PostProcessors;
import io.balsa.spring.internal.config.PostProcessors.Processor;
import io.balsa.spring.internal.config.Version;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * Loads the {@code balsa:} imports between the environment post-processors, with a dedicated client: no bean exists yet.
 *
 * <p>It loads them before the first one that follows the local files. A post-processor may provide or decrypt the client's
 * settings, or add a profile or an import, so it loads them again whenever one has done so. Only a failure with the final
 * settings stops the application.
 */
final class ConfigImportListener implements SmartApplicationListener {
    private static final Set<Class<?>> EVENTS = Set.of(
            ApplicationEnvironmentPreparedEvent.class,
            ApplicationContextInitializedEvent.class,
            ApplicationFailedEvent.class);
    /** The letters of the properties that determine whether and from where the files are loaded. */
    private static final Pattern CLIENT_SETTINGS =
            Pattern.compile("(balsa(config|deadline|embedded|endpoints|follow|tls|token)|springssl).*");
    /** Matches endpoints that start with a URL or a placeholder. */
    private static final Predicate<String> IS_UNENCRYPTED =
            Pattern.compile("^(?i:https?://|\\$\\{)").asPredicate();
    /** The source in which the files of Spring Cloud's bootstrap context reach the post-processors. */
    private static final String BOOTSTRAP_FILES = "springCloudDefaultProperties";

    private final AtomicBoolean isHooked = new AtomicBoolean();
    /** The start in progress, which only its own thread uses. */
    private volatile @Nullable Startup startup;

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return EVENTS.contains(type);
    }

    /** Returns a position directly after the environment post-processors. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 11;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        Startup current = startup;
        if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
            Startup last = startup(prepared.getEnvironment(), prepared.getSpringApplication());
            last.update(true);
            last.processors.finish();
        } else if (event instanceof ApplicationContextInitializedEvent initialized && current != null) {
            current.isOver = true;
            ConfigImportLifecycle.attach(initialized.getApplicationContext(), current.processors, current.lifecycle);
        } else if (event instanceof ApplicationFailedEvent failed && current != null) {
            current.isOver = true;
            // Spring Boot does not report an early failure to a listener that was just added.
            Optional.ofNullable(current.lifecycle).ifPresent(added -> added.failed(failed));
        }
    }

    /** Returns true only the first time, because an application keeps its listeners when it restarts. */
    boolean hook() {
        return !isHooked.getAndSet(true);
    }

    /** Returns whether an environment is that of the start in progress. */
    boolean isStarting(ConfigurableEnvironment environment) {
        Startup current = startup;
        return current != null && !current.isOver && current.environment.equals(environment);
    }

    /** Runs the post-processors that follow the loading of the local files. */
    void process(ConfigurableEnvironment environment, SpringApplication application, List<Processor> later) {
        Startup current = startup(environment, application);
        for (Processor processor : later) {
            current.update(false);
            if (current.lifecycle != null
                    || current.lacksFiles
                    || environment.getPropertySources().contains(BOOTSTRAP_FILES)) {
                current.processors.run(processor, current.lifecycle != null, current.lacksFiles);
            } else {
                processor.first().accept(environment);
            }
        }
    }

    private Startup startup(ConfigurableEnvironment environment, SpringApplication application) {
        if (!isStarting(environment)) {
            ConfigImport.removeClosed(environment);
            startup = new Startup(environment, application);
        }
        return Objects.requireNonNull(startup);
    }

    /** One start of the application. */
    private static final class Startup {
        final ConfigurableEnvironment environment;
        final SpringApplication application;
        final PostProcessors processors;
        volatile boolean isOver;
        boolean lacksFiles;

        @Nullable
        ConfigImportLifecycle lifecycle;

        private @Nullable ConfigImport imported;
        private Version loaded = Version.NONE;
        private List<?> settings = List.of();

        Startup(ConfigurableEnvironment environment, SpringApplication application) {
            this.environment = environment;
            this.application = application;
            processors = new PostProcessors(environment);
        }

        /** Loads the files, unless that has succeeded or failed with the same settings. The last failure is repeated. */
        void update(boolean isFinal) {
            if (ConfigImport.requested(environment).isEmpty() || (processors.hasPostponed() && !isFinal)) {
                return;
            }
            Version seen = loaded;
            List<?> now = settings();
            boolean hasOtherClient = !settings.isEmpty() && !now.get(0).equals(settings.get(0));
            // A postponed run needs the files as they were before its successors have wrapped them.
            if (processors.hasPostponed() || !now.equals(settings)) {
                discard();
            } else if (!lacksFiles || (imported == null && !isFinal)) {
                return;
            }
            lacksFiles = !tryToLoad(isFinal);
            String[] profiles = environment.getActiveProfiles();
            if (!lacksFiles) {
                processors.catchUp(seen, loaded, hasOtherClient);
            }
            boolean hasOtherProfiles = !Arrays.equals(profiles, environment.getActiveProfiles());
            settings = hasOtherProfiles ? List.of() : settings();
            if (hasOtherProfiles && isFinal) {
                update(true);
            }
        }

        /** Returns whether the environment now has the files, or needs none. */
        private boolean tryToLoad(boolean isFinal) {
            try {
                if (!isEnabled(environment)) {
                    return true;
                }
                if (!isFinal && hasTokenWithoutEndpoints(environment)) {
                    return false; // A post-processor may yet name the servers for which the token is meant.
                }
                Version version =
                        Objects.requireNonNullElseGet(imported, this::connect).load(isFinal);
                loaded = Objects.requireNonNullElse(version, Version.NONE);
                return version != null;
            } catch (RuntimeException failure) {
                discard();
                if (isFinal) {
                    throw failure;
                }
                return false;
            }
        }

        /**
         * Returns what the loading depends on, starting with the client's settings. The files cannot change that, so their
         * own properties are left out. The endpoints stay, because a post-processor may replace those of another cluster,
         * unless they are encrypted: decrypting them would look like such a replacement.
         */
        private List<?> settings() {
            Map<String, String> local = new HashMap<>();
            for (String prefix : List.of("balsa", "spring.ssl")) {
                Binder.get(environment)
                        .bind(prefix, Bindable.mapOf(String.class, String.class))
                        .ifBound(values -> values.forEach((name, value) -> local.put(letters(prefix + name), value)));
            }
            local.keySet().removeIf(CLIENT_SETTINGS.asMatchPredicate().negate());
            loaded.definitions().forEach((name, values) -> {
                if (!name.equals("balsa.endpoints") || !values.values().stream().allMatch(IS_UNENCRYPTED)) {
                    local.remove(letters(name));
                }
            });
            return List.of(
                    local,
                    ConfigImport.requested(environment),
                    List.of(environment.getActiveProfiles()),
                    List.of(environment.getDefaultProfiles()));
        }

        private static String letters(String name) {
            return name.replaceAll("[\\W_]", "").toLowerCase(Locale.ROOT);
        }

        private void discard() {
            if (lifecycle != null) {
                lifecycle.discard(environment);
            }
            lifecycle = null;
            imported = null;
            loaded = Version.NONE;
        }

        private ConfigImport connect() {
            Binder binder = Binder.get(environment);
            Assert.state(
                    !OnEmbeddedNode.isEnabled(binder),
                    "spring.config.import=balsa: cannot be used with an embedded node, which starts only after the"
                            + " configuration has been loaded. Remove the import, or set balsa.embedded.enabled=false"
                            + " and balsa.endpoints.");
            BalsaProperties properties = binder.bindOrCreate(
                    "balsa",
                    Bindable.of(BalsaProperties.class),
                    new BlankProperties(BindHandler.DEFAULT, new PropertySourcesPlaceholdersResolver(environment)));
            DefaultSslBundleRegistry bundles = bundles(binder, properties.tls().bundle());
            BalsaClient client = client(properties, bundles);
            try {
                imported = new ConfigImport(
                        environment, processors, client, properties.deadline(), application.getClassLoader());
            } catch (RuntimeException invalid) {
                client.close();
                throw invalid;
            }
            ConfigImportLifecycle added = new ConfigImportLifecycle(imported, bundles, environment);
            lifecycle = added;
            application.addListeners(added);
            return imported;
        }
    }

    private static boolean isEnabled(ConfigurableEnvironment environment) {
        String name = "balsa.config.enabled";
        return !isSet(environment, name)
                || Binder.get(environment).bind(name, Boolean.class).get();
    }

    static boolean hasTokenWithoutEndpoints(ConfigurableEnvironment environment) {
        return !isSet(environment, "balsa.endpoints")
                && (isSet(environment, "balsa.token") || isSet(environment, "balsa.token-file"));
    }

    private static boolean isSet(ConfigurableEnvironment environment, String name) {
        String[] values = Binder.get(environment).bind(name, String[].class).orElse(new String[0]);
        return Arrays.stream(values).anyMatch(StringUtils::hasText);
    }

    /** Loads only the client's bundle, because the others may depend on imported properties. */
    private static DefaultSslBundleRegistry bundles(Binder binder, @Nullable String name) {
        DefaultSslBundleRegistry registry = new DefaultSslBundleRegistry();
        if (name != null) {
            SslProperties.Bundles all =
                    binder.bindOrCreate("spring.ssl", SslProperties.class).getBundle();
            Optional.ofNullable(all.getPem().get(name))
                    .map(PropertiesSslBundle::get)
                    .or(() -> Optional.ofNullable(all.getJks().get(name)).map(PropertiesSslBundle::get))
                    .ifPresent(bundle -> registry.registerBundle(name, bundle));
        }
        return registry;
    }

    private static BalsaClient client(BalsaProperties properties, SslBundles bundles) {
        StaticListableBeanFactory beans = new StaticListableBeanFactory(Map.of("bundles", bundles));
        ClientSettings settings = new ClientSettings(
                properties,
                beans.getBeanProvider(SslBundles.class),
                beans.getBeanProvider(ClientObserver.class),
                beans.getBeanProvider(BalsaClientCustomizer.class));
        ClientBuilder builder = BalsaClient.builder().endpoints(properties.endpoints());
        settings.applyTo(builder);
        return builder.build();
    }
}
