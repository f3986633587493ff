package io.balsa.benchmarks.client;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Balsa's Java client in a server's jar. Its classes are loaded separately, so it may be of another release, and shares
 * no compiler profile with other clients.
 */
public final class JarClient {
    private final Path jar;
    private @Nullable ClassLoader loader;

    public JarClient(Path jar) {
        this.jar = jar;
    }

    /** Does the same as {@link Target#connectForLoad}, with the jar's client. */
    public KeyValues connectForLoad(Target target, Duration deadline) throws IOException {
        if (loader == null) {
            loader = new Loader(jar.toUri().toURL());
        }
        try {
            Constructor<? extends KeyValues> constructor = loader.loadClass(BalsaStore.class.getName())
                    .asSubclass(KeyValues.class)
                    .getDeclaredConstructor(Target.class, Duration.class);
            constructor.setAccessible(true); // Another loader's package is not this one.
            return constructor.newInstance(target, deadline);
        } catch (ReflectiveOperationException | LinkageError incompatible) {
            throw new IOException("cannot use the client in " + jar + ": " + incompatible.getCause(), incompatible);
        }
    }

    /** Defines the client and its adapter. Everything else is shared with the benchmark. */
    private static final class Loader extends URLClassLoader {
        Loader(URL jar) {
            super(
                    new URL[] {
                        jar,
                        JarClient.class.getProtectionDomain().getCodeSource().getLocation()
                    },
                    JarClient.class.getClassLoader());
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            boolean isOwn = name.startsWith("io.balsa.client.") || name.startsWith(BalsaStore.class.getName());
            return isOwn && findLoadedClass(name) == null ? findClass(name) : super.loadClass(name, resolve);
        }
    }
}
