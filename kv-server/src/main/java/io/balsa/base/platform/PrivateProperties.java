package io.balsa.base.platform;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The system properties as an embedded server sees them. The build of {@code balsa-embedded} redirects the server's and
 * its libraries' calls here. What they set stays private, and what the application sets for its own copies of these
 * libraries is hidden. Each method has the contract of the JDK's method with the same name.
 */
public final class PrivateProperties {
    private static final List<String> HIDDEN = List.of("io.netty.", "vertx.", "slf4j.", "picocli.");

    private static final Map<String, String> OWN = new ConcurrentHashMap<>();

    private PrivateProperties() {}

    public static @Nullable String getProperty(String name) {
        String own = OWN.get(name);
        return own != null || HIDDEN.stream().anyMatch(name::startsWith) ? own : System.getProperty(name);
    }

    public static @Nullable String getProperty(String name, @Nullable String otherwise) {
        String value = getProperty(name);
        return value == null ? otherwise : value;
    }

    public static @Nullable String setProperty(String name, String value) {
        return OWN.put(name, value);
    }

    public static @Nullable String clearProperty(String name) {
        return OWN.remove(name);
    }

    public static boolean getBoolean(String name) {
        return Boolean.parseBoolean(getProperty(name));
    }
}
