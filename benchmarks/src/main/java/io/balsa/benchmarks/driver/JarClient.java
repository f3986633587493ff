package io.balsa.benchmarks.driver;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Values;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Drives Balsa through the Java client in a server's jar. Its classes are loaded separately, so it may be of another
 * release, and shares no compiler profile with other clients.
 */
public final class JarClient {
    /** How the client differs from its defaults. */
    public enum Setting {
        DEFAULTS,
        NO_SESSIONS,
        NO_BATCHING
    }

    private final Path jar;
    private final Setting setting;
    private @Nullable ClassLoader loader;

    public JarClient(Path jar, Setting setting) {
        this.jar = jar;
        this.setting = setting;
    }

    public Driver open(DriverKind.Route route, Values values) throws IOException {
        if (loader == null) {
            loader = new Loader(jar.toUri().toURL());
        }
        try {
            return (Driver) loader.loadClass(Factory.class.getName())
                    .getMethod("open", DriverKind.Route.class, Values.class, Setting.class)
                    .invoke(null, route, values, setting);
        } catch (ReflectiveOperationException incompatible) {
            throw new IOException("cannot use the client in " + jar + ": " + incompatible.getCause(), incompatible);
        }
    }

    /** The entry point inside the separate class loader. */
    public static final class Factory {
        private Factory() {}

        public static Driver open(DriverKind.Route route, Values values, Setting setting) {
            ClientBuilder builder = BalsaClient.builder()
                    .endpoints(route.all().stream().map(Address::clientUrl).toList());
            if (setting == Setting.NO_SESSIONS) {
                builder.writeSessions(false);
            } else if (setting == Setting.NO_BATCHING) {
                builder.batching(false);
            }
            return new BalsaDriver(builder, Duration.ofMillis(route.operationTimeoutMillis()), values);
        }
    }

    /** Defines the client and the classes that call it. Everything else is shared with the benchmark. */
    private static final class Loader extends URLClassLoader {
        private static final List<String> OWN_PREFIXES = List.of(
                "io.balsa.client.", Factory.class.getName(), BalsaDriver.class.getName(), Outcomes.class.getName());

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
            boolean isOwn = OWN_PREFIXES.stream().anyMatch(name::startsWith);
            return isOwn && findLoadedClass(name) == null ? findClass(name) : super.loadClass(name, resolve);
        }
    }
}
