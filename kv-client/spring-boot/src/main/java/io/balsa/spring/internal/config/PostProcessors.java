package io.balsa.spring.internal.config;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.logging.DeferredLogs;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The environment post-processors that follow the loading of an application's files. They can be repeated on a trial
 * environment, with a substitute application and without their log, so that the real ones are not affected.
 */
public final class PostProcessors {
    /** Marks the post-processor that adds the imported files. */
    public interface Hook {}

    /** An environment for repeating the post-processors. */
    static final class Trial extends StandardEnvironment {
        /** The failure of each post-processor that has thrown one, by its class name. */
        final Map<String, RuntimeException> failures = new LinkedHashMap<>();

        @Override
        protected void customizePropertySources(MutablePropertySources sources) {}

        /** Returns the sources by name, highest precedence first. */
        Map<String, PropertySource<?>> sources() {
            return byName(this);
        }
    }

    /** A copy of a source's map. The original reads the unchanged values, because it may decrypt or unwrap them. */
    private static final class Copy extends MapPropertySource {
        private final MapPropertySource original;

        Copy(MapPropertySource copied) {
            super(copied.getName(), new LinkedHashMap<>(copied.getSource()));
            original = copied instanceof Copy copy ? copy.original : copied;
        }

        @Override
        public @Nullable Object getProperty(String name) {
            Object value = super.getProperty(name);
            return Objects.equals(value, original.getSource().get(name)) ? original.getProperty(name) : value;
        }
    }

    /** The property that lists the classes of the post-processors that trials skip. */
    static final String RUN_ONCE = "balsa.config.run-once";

    private static final String DEFAULTS = "defaultProperties";

    /** Saves trials for the names of sources that no post-processor adds. */
    private static final Pattern SPRINGS_SOURCES = Pattern.compile(
            "system(Properties|Environment)|commandLineArgs|defaultProperties|random|servlet.*|Config .*|balsa.*");

    private final SpringApplication application;
    private final ConfigurableEnvironment environment;
    private final @Nullable ApplicationStartingEvent starting;
    private final Set<String> added = ConcurrentHashMap.newKeySet();
    private volatile Set<String> inputs;
    private volatile Map<String, PropertySource<?>> unprocessed = Map.of();
    private volatile Map<String, PropertySource<?>> previewed = Map.of();
    private volatile Set<String> failedWithoutFiles = Set.of();

    /**
     * Starts recording what the post-processors add.
     *
     * @param application the starting application
     * @param environment its environment, when the {@link Hook} runs
     * @param starting the event that has its bootstrap registry, or null in a refresh
     */
    public PostProcessors(
            SpringApplication application,
            ConfigurableEnvironment environment,
            @Nullable ApplicationStartingEvent starting) {
        this.starting = starting;
        this.application = application;
        this.environment = environment;
        inputs = byName(environment).keySet();
    }

    /**
     * {@return whether an environment exists only to repeat the post-processors}
     *
     * @param environment any environment
     */
    public static boolean isTrial(ConfigurableEnvironment environment) {
        return environment instanceof Trial;
    }

    /** Returns the sources of an environment, without Spring Boot's adapter of them. */
    static Map<String, PropertySource<?>> byName(ConfigurableEnvironment environment) {
        Map<String, PropertySource<?>> sources = new LinkedHashMap<>();
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
                sources.put(source.getName(), source);
            }
        }
        return sources;
    }

    /**
     * Returns the environment as it would end up without imported files. It ignores failures, because a post-processor
     * may need those files.
     *
     * @return a trial environment
     */
    public ConfigurableEnvironment preview() {
        unprocessed = isolate(byName(environment));
        Trial trial = runWithoutFiles();
        previewed = trial.sources();
        failedWithoutFiles = Set.copyOf(trial.failures.keySet());
        if (!defaults(previewed).equals(defaults(unprocessed))) {
            // Later post-processors may need the values of one that acts only once in a JVM.
            addDefaults(defaultsMissingIn(runWithoutFiles().sources()));
            unprocessed = isolate(byName(environment));
        }
        return trial;
    }

    private Trial runWithoutFiles() {
        return run(later(create()), isolate(unprocessed).values());
    }

    /**
     * Adds the remedy to a failure of the startup, if a post-processor worked in the preview but does not any more.
     *
     * @param failure what has stopped the application
     */
    public void explain(Throwable failure) {
        if (previewed.isEmpty()) {
            return;
        }
        for (String name : runAll(unprocessed).failures.keySet()) {
            if (!failedWithoutFiles.contains(name)) {
                failure.addSuppressed(new IllegalStateException(
                        name + " fails when it runs again, as it does with a 'balsa:' import. Add it to " + RUN_ONCE));
            }
        }
    }

    /**
     * Records that the imported files are in the environment. If a post-processor has the hook's order, it may have run
     * already, and is repeated. The hook cannot have a lower order, which would be that of Spring Boot's own loading.
     */
    void imported() {
        Set<String> withoutFiles = inputs;
        inputs = byName(environment).keySet();
        if (inputs.equals(withoutFiles) || earlier(create()).isEmpty()) {
            return;
        }
        MutablePropertySources sources = environment.getPropertySources();
        List<String> premature = withoutFiles.stream()
                .filter(name -> isFromEarlier(name, withoutFiles))
                .toList();
        premature.forEach(sources::remove);
        inputs = byName(environment).keySet();
        Map<String, PropertySource<?>> local = byName(environment);
        local.keySet().retainAll(withoutFiles);
        Map<String, Object> control = local.containsKey(DEFAULTS)
                ? defaults(run(earlier(create()), isolate(local).values()).sources())
                : Map.of();
        Trial trial = run(earlier(create()), isolate(byName(environment)).values());
        trial.failures.values().stream().findFirst().ifPresent(failure -> {
            throw failure;
        });
        copy(trial.sources().values(), name -> premature.contains(name) || !withoutFiles.contains(name));
        Map<String, Object> fromFiles = defaults(trial.sources());
        fromFiles.entrySet().removeAll(control.entrySet());
        addDefaults(fromFiles);
    }

    /** Returns whether a post-processor before the hook adds a source when it is missing. */
    private boolean isFromEarlier(String name, Set<String> withoutFiles) {
        Map<String, PropertySource<?>> others = byName(environment);
        others.keySet().retainAll(withoutFiles);
        return !SPRINGS_SOURCES.matcher(name).matches()
                && others.remove(name) != null
                && run(earlier(create()), isolate(others).values())
                        .getPropertySources()
                        .contains(name);
    }

    /** Puts some sources of a trial into the real environment, in the same order. */
    private void copy(Collection<PropertySource<?>> ordered, Predicate<String> isCopied) {
        MutablePropertySources sources = environment.getPropertySources();
        String previous = null;
        for (PropertySource<?> source : ordered) {
            String name = source.getName();
            if (isCopied.test(name) && previous == null) {
                sources.addFirst(source);
            } else if (isCopied.test(name) && previous != null) {
                sources.addAfter(previous, source);
            }
            previous = sources.contains(name) ? name : previous;
        }
    }

    /** Records that the post-processors have run on the real environment. */
    public void finished() {
        MutablePropertySources sources = environment.getPropertySources();
        if (!previewed.keySet().stream().allMatch(sources::contains)) {
            restoreSingleRuns(sources);
        }
        unprocessed = Map.of();
        previewed = Map.of();
        byName(environment).keySet().stream()
                .filter(name -> !inputs.contains(name))
                .forEach(added::add);
    }

    /** Adds the results of post-processors that act only once in a JVM, and have done so in the preview. */
    private void restoreSingleRuns(MutablePropertySources sources) {
        Map<String, PropertySource<?>> repeated = runWithoutFiles().sources();
        copy(previewed.values(), name -> !sources.contains(name) && !repeated.containsKey(name));
    }

    private void addDefaults(Map<String, Object> values) {
        if (!values.isEmpty()) {
            MapPropertySource merged = byName(environment).get(DEFAULTS) instanceof MapPropertySource source
                    ? new Copy(source)
                    : new MapPropertySource(DEFAULTS, new LinkedHashMap<>());
            merged.getSource().putAll(values);
            environment.getPropertySources().addLast(merged);
        }
    }

    /** Returns the default properties that the preview has written, and another run has not. */
    private Map<String, Object> defaultsMissingIn(Map<String, PropertySource<?>> other) {
        Map<String, Object> before = defaults(unprocessed);
        Map<String, Object> after = defaults(other);
        Map<String, Object> written = defaults(previewed);
        written.entrySet().removeIf(entry -> Objects.equals(entry.getValue(), before.get(entry.getKey())));
        written.keySet().removeIf(name -> !Objects.equals(after.get(name), before.get(name)));
        return written;
    }

    private static Map<String, Object> defaults(Map<String, PropertySource<?>> sources) {
        return new LinkedHashMap<>(
                sources.get(DEFAULTS) instanceof MapPropertySource defaults ? defaults.getSource() : Map.of());
    }

    /** Returns the sources with a copy of the default properties, into whose map post-processors often write. */
    private static Map<String, PropertySource<?>> isolate(Map<String, PropertySource<?>> sources) {
        Map<String, PropertySource<?>> isolated = new LinkedHashMap<>(sources);
        if (sources.get(DEFAULTS) instanceof MapPropertySource source) {
            isolated.put(DEFAULTS, new Copy(source));
        }
        return isolated;
    }

    /** Takes over the records of a bootstrap context, whose sources this environment has received. */
    void inherit(PostProcessors other) {
        added.addAll(other.added);
        Set<String> failed = new HashSet<>(failedWithoutFiles);
        failed.addAll(other.failedWithoutFiles);
        failedWithoutFiles = failed;
    }

    /** Returns the names of the sources that post-processors have added. Callers add those of later runs. */
    Set<String> added() {
        return added;
    }

    boolean hasFailedWithoutFiles(String className) {
        return failedWithoutFiles.contains(className);
    }

    Trial runAll(Map<String, PropertySource<?>> sources) {
        return run(create(), isolate(sources).values());
    }

    private static List<Object> earlier(List<Object> all) {
        return all.stream().takeWhile(processor -> !(processor instanceof Hook)).toList();
    }

    private static List<Object> later(List<Object> all) {
        return all.stream().dropWhile(processor -> !(processor instanceof Hook)).toList();
    }

    private Trial run(List<Object> processors, Iterable<PropertySource<?>> sources) {
        Trial trial = new Trial();
        sources.forEach(trial.getPropertySources()::addLast);
        trial.setDefaultProfiles(environment.getDefaultProfiles());
        trial.setActiveProfiles(environment.getActiveProfiles());
        trial.setConversionService(environment.getConversionService());
        ConfigurationPropertySources.attach(trial);
        SpringApplication substitute = new SpringApplication(application.getResourceLoader());
        substitute.setMainApplicationClass(application.getMainApplicationClass());
        Optional.ofNullable(application.getWebApplicationType()).ifPresent(substitute::setWebApplicationType);
        for (Object processor : processors) {
            try {
                Method method = ClassUtils.getMethod(
                        processor.getClass(),
                        "postProcessEnvironment",
                        ConfigurableEnvironment.class,
                        SpringApplication.class);
                ReflectionUtils.makeAccessible(method);
                ReflectionUtils.invokeMethod(method, processor, trial, substitute);
            } catch (RuntimeException failure) {
                trial.failures.put(className(processor), failure);
            }
        }
        return trial;
    }

    /** Creates the post-processors by reflection, because Spring Boot 4 has moved the types. */
    private List<Object> create() {
        boolean isBoot4 = Libraries.has("org.springframework.boot.EnvironmentPostProcessor");
        Class<?> factories = bootClass((isBoot4 ? "support" : "env") + ".EnvironmentPostProcessorsFactory");
        Object registry = registry(isBoot4 ? "bootstrap." : "");
        Object factory = call(factories, null, "fromSpringFactories", application.getClassLoader());
        Object all = call(factories, factory, "getEnvironmentPostProcessors", new DeferredLogs(), registry);
        Set<String> skipped = Objects.requireNonNull(Binder.get(environment)
                .bind(RUN_ONCE, Bindable.setOf(String.class))
                .orElse(Set.of()));
        return ((List<?>) Objects.requireNonNull(all))
                .stream()
                        .<Object>map(Object.class::cast)
                        .dropWhile(processor -> !(processor instanceof ConfigDataEnvironmentPostProcessor))
                        .skip(1)
                        .filter(processor -> !skipped.contains(className(processor)))
                        .toList();
    }

    /** Spring Boot 4.0 wraps a post-processor that implements the interface of Boot 3. */
    private static String className(Object processor) {
        String name = processor.getClass().getName();
        return name.endsWith("EnvironmentPostProcessorsFactory$Adapter")
                ? Objects.requireNonNull(new DirectFieldAccessor(processor).getPropertyValue("postProcessor"))
                        .getClass()
                        .getName()
                : name;
    }

    /** Returns a bootstrap registry that shows the application's objects, but keeps new ones to itself. */
    private Object registry(String subpackage) {
        Object own = BeanUtils.instantiateClass(bootClass(subpackage + "DefaultBootstrapContext"));
        if (starting == null) {
            return own;
        }
        Object real = call(ApplicationStartingEvent.class, starting, "getBootstrapContext");
        Class<?> type = bootClass(subpackage + "ConfigurableBootstrapContext");
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            boolean isInherited = !method.getName().startsWith("register")
                    && arguments != null
                    && arguments[0] instanceof Class<?> wanted
                    && Boolean.FALSE.equals(call(own.getClass(), own, "isRegistered", wanted));
            return ReflectionUtils.invokeMethod(method, isInherited ? real : own, arguments);
        });
    }

    private static Class<?> bootClass(String name) {
        return ClassUtils.resolveClassName(
                "org.springframework.boot." + name, SpringApplication.class.getClassLoader());
    }

    private static @Nullable Object call(
            Class<?> type, @Nullable Object target, String name, @Nullable Object... arguments) {
        Method method = Objects.requireNonNull(BeanUtils.findMethodWithMinimalParameters(type, name));
        return ReflectionUtils.invokeMethod(method, target, arguments);
    }
}
