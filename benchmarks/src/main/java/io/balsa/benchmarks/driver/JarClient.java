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
    private final Path jar;
    private final boolean disablesSessions;
    private @Nullable ClassLoader loader;

    public JarClient(Path jar, boolean disablesSessions) {
        this.jar = jar;
        this.disablesSessions = disablesSessions;
    }

    public Driver open(DriverKind.Route route, Values values) throws IOException {
        if (loader == null) {
            loader = new Loader(jar.toUri().toURL());
        }
        try {
            return (Driver) loader.loadClass(Factory.class.getName())
                    .getMethod("open", DriverKind.Route.class, Values.class, boolean.class)
                    .invoke(null, route, values, disablesSessions);
        } catch (ReflectiveOperationException incompatible) {
            throw new IOException("cannot use the client in " + jar + ": " + incompatible.getCause(), incompatible);
        }
    }

    /** The entry point inside the separate class loader. */
    public static final class Factory {
        private Factory() {}

        public static Driver open(DriverKind.Route route, Values values, boolean disablesSessions) {
            ClientBuilder builder = BalsaClient.builder()
                    .endpoints(route.all().stream().map(Address::clientUrl).toList());
            return new BalsaDriver(
                    disablesSessions ? builder.writeSessions(false) : builder,
                    Duration.ofMillis(route.operationTimeoutMillis()),
                    values);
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
