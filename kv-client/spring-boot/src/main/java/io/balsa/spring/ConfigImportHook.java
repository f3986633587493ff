package io.balsa.spring;

import io.balsa.spring.internal.config.PostProcessors.Processor;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringApplicationRunListener;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.logging.DeferredLogs;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.NativeDetector;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.ResourceLoader;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Passes the environment post-processors that follow Spring Boot's loading of files to {@link ConfigImportListener}.
 *
 * <p>Spring Boot has no callback between two post-processors, but its listener accepts a factory of them. This class
 * replaces that listener with one whose factory returns the same post-processors in the same order. It is a run listener
 * only because those are created before the first event. It calls public methods by reflection, because Spring Boot 4 has
 * moved their types.
 */
final class ConfigImportHook implements SpringApplicationRunListener {
    private static final String LISTENER =
            "org\\.springframework\\.boot\\.(env|support)\\.EnvironmentPostProcessorApplicationListener";

    ConfigImportHook(SpringApplication application) {
        List<ApplicationListener<?>> listeners = new ArrayList<>(application.getListeners());
        for (Object listener : application.getListeners()) {
            if (listener instanceof ConfigImportListener imports && !NativeDetector.inNativeImage() && imports.hook()) {
                listeners.replaceAll(
                        other -> isDefault(other) ? new Factory(application, other, imports).listener() : other);
                application.setListeners(listeners);
            }
        }
    }

    /**
     * Returns whether a listener runs the post-processors of {@code spring.factories}. That one finds none with an empty
     * class path, whereas one with the application's own factory fails for lack of an environment.
     */
    private static boolean isDefault(ApplicationListener<?> listener) {
        if (!listener.getClass().getName().matches(LISTENER)) {
            return false;
        }
        try {
            var empty = new SpringApplication(new DefaultResourceLoader(ClassLoader.getPlatformClassLoader()));
            empty.setMainApplicationClass(ConfigImportHook.class);
            ((SmartApplicationListener) listener)
                    .onApplicationEvent((ApplicationEnvironmentPreparedEvent) BeanUtils.instantiateClass(
                            ApplicationEnvironmentPreparedEvent.class.getConstructors()[0],
                            null,
                            empty,
                            new String[0],
                            null));
            return true;
        } catch (RuntimeException custom) {
            return false;
        }
    }

    /** Spring Boot's factory of post-processors, in the types of the running version. */
    private static final class Factory {
        private final SpringApplication application;
        private final ConfigImportListener imports;
        private final Method with;
        private final Method create;
        private final Method postProcess;

        Factory(SpringApplication application, Object listener, ConfigImportListener imports) {
            this.application = application;
            this.imports = imports;
            with = method(listener.getClass(), "with");
            create = method(with.getParameterTypes()[0], "getEnvironmentPostProcessors");
            postProcess = method(
                    ResolvableType.forMethodReturnType(create).getGeneric().toClass(), "postProcessEnvironment");
        }

        ApplicationListener<?> listener() {
            return (ApplicationListener<?>) call(with, null, implement(create, given -> intercept(given[0], given[1])));
        }

        /** Returns the post-processors up to the loading of files, and one that stands for all others. */
        private List<Object> intercept(Object logs, Object registry) {
            List<?> all = load(logs, registry);
            Supplier<List<String>> names = SingletonSupplier.of(() -> names(all, registry));
            List<Object> earlier = new ArrayList<>();
            List<Processor> later = new ArrayList<>();
            for (Object processor : all) {
                int index = earlier.size() + later.size();
                if (earlier.stream().noneMatch(ConfigDataEnvironmentPostProcessor.class::isInstance)) {
                    earlier.add(processor);
                    continue;
                }
                List<Object> added = new ArrayList<>();
                later.add(new Processor(
                        () -> names.get().get(index),
                        environment -> run(processor, environment, added),
                        environment -> {
                            Object view = overlay(registry, imports.isStarting(environment));
                            run(load(new DeferredLogs(), view).get(index), environment, added);
                        }));
            }
            earlier.add(implement(postProcess, given -> {
                imports.process((ConfigurableEnvironment) given[0], application, later);
                return null;
            }));
            return earlier;
        }

        private List<?> load(Object logs, Object registry) {
            Object factory = call(method(create.getDeclaringClass(), "fromSpringFactories"), null, classLoader());
            return (List<?>) call(create, factory, logs, registry);
        }

        private @Nullable ClassLoader classLoader() {
            ResourceLoader resources = application.getResourceLoader();
            return resources == null ? null : resources.getClassLoader();
        }

        /**
         * With a trial environment, it passes a substitute application, so that the real one is not affected.
         *
         * @param added the initializers and listeners of its previous run at startup, which those of this one replace
         */
        private void run(Object processor, ConfigurableEnvironment environment, List<Object> added) {
            if (!imports.isStarting(environment)) {
                SpringApplication substitute = new SpringApplication(application.getResourceLoader());
                substitute.setMainApplicationClass(application.getMainApplicationClass());
                Optional.ofNullable(application.getWebApplicationType()).ifPresent(substitute::setWebApplicationType);
                ReflectionUtils.invokeMethod(postProcess, processor, environment, substitute);
                return;
            }
            if (!added.isEmpty()) {
                application.setInitializers(without(added, application.getInitializers()));
                application.setListeners(without(added, application.getListeners()));
            }
            List<Object> before = callbacks();
            ReflectionUtils.invokeMethod(postProcess, processor, environment, application);
            added.addAll(without(before, callbacks()));
        }

        private List<Object> callbacks() {
            return Stream.<Object>concat(application.getInitializers().stream(), application.getListeners().stream())
                    .toList();
        }

        private static <T> List<T> without(List<Object> unwanted, Collection<T> all) {
            return all.stream().filter(one -> !unwanted.contains(one)).toList();
        }

        /** Returns the class names. Spring Boot 4.0 hides each post-processor of Boot 3's kind in an adapter. */
        private List<String> names(List<?> all, Object registry) {
            List<String> names = new ArrayList<>();
            Supplier<Iterator<?>> adapted = SingletonSupplier.of(() -> loadBoot3(overlay(registry, false)));
            for (Object processor : all) {
                boolean isAdapter = processor.getClass().getName().endsWith("EnvironmentPostProcessorsFactory$Adapter");
                names.add((isAdapter ? adapted.get().next() : processor)
                        .getClass()
                        .getName());
            }
            return names;
        }

        private Iterator<?> loadBoot3(Object registry) {
            return SpringFactoriesLoader.forDefaultResourceLocation(classLoader())
                    .load(
                            bootClass("org.springframework.boot.env.EnvironmentPostProcessor"),
                            SpringFactoriesLoader.ArgumentResolver.from(type -> Stream.of(new DeferredLogs(), registry)
                                    .filter(type::isInstance)
                                    .findFirst()
                                    .orElse(null)))
                    .iterator();
        }

        /**
         * Returns a bootstrap registry that shows the application's objects, but keeps new ones to itself. At startup, it
         * also replaces those of the first run, and becomes the real one if that run has not registered the type.
         */
        private Object overlay(Object real, boolean isStarting) {
            Class<?> type = create.getParameterTypes()[1];
            Object own = BeanUtils.instantiateClass(bootClass(type.getPackageName() + ".DefaultBootstrapContext"));
            Method isRegistered = method(own.getClass(), "isRegistered");
            AtomicBoolean isReal = new AtomicBoolean();
            return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                boolean registers = method.getName().startsWith("register");
                boolean isInherited = false;
                if (arguments != null && arguments[0] instanceof Class<?> wanted) {
                    boolean isAbsent =
                            call(isRegistered, registers ? real : own, wanted).equals(false);
                    isReal.compareAndSet(false, isStarting && registers && isAbsent);
                    isInherited = !registers && isAbsent;
                }
                if (isStarting && !isReal.get() && method.getName().equals("register")) {
                    try {
                        ReflectionUtils.invokeMethod(method, real, arguments);
                    } catch (IllegalStateException created) {
                        // The first run's object is in use, and cannot be replaced.
                    }
                }
                return ReflectionUtils.invokeMethod(method, isReal.get() || isInherited ? real : own, arguments);
            });
        }
    }

    /** Implements the interface whose only abstract method this is. */
    private static Object implement(Method method, Function<Object[], @Nullable Object> body) {
        Class<?> type = method.getDeclaringClass();
        return Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, called, arguments) ->
                        called.equals(method) ? body.apply(arguments) : called.invoke(body, arguments));
    }

    private static Class<?> bootClass(String name) {
        return ClassUtils.resolveClassName(name, SpringApplication.class.getClassLoader());
    }

    private static Method method(Class<?> type, String name) {
        return Objects.requireNonNull(BeanUtils.findMethodWithMinimalParameters(type.getMethods(), name));
    }

    private static Object call(Method method, @Nullable Object target, @Nullable Object... arguments) {
        return Objects.requireNonNull(ReflectionUtils.invokeMethod(method, target, arguments));
    }
}
