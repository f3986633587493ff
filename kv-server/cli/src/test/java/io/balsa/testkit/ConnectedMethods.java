package io.balsa.testkit;

import io.balsa.client.TypedCache;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the Java client's public methods that may reach a server, for tests that must cover all of them. */
public final class ConnectedMethods {
    /** A class can reach the servers only if it has a field of one of these types. */
    private static final Pattern CONNECTED =
            Pattern.compile("Calls|ClientParts|BalsaClient|DistributedLock|PrefixCache|RegisteredKey|\\w+Queue");

    private ConnectedMethods() {}

    public static List<Method> all() throws IOException, ClassNotFoundException {
        List<Class<?>> types = new ArrayList<>();
        try (var files =
                Files.newDirectoryStream(Path.of("../kv-client/src/main/java/io/balsa/client"), "[A-Z]*.java")) {
            for (Path file : files) {
                types.add(Class.forName(
                        "io.balsa.client." + file.getFileName().toString().replace(".java", "")));
            }
        }
        return types.stream()
                .filter(type -> Modifier.isPublic(type.getModifiers()))
                .filter(type -> type != TypedCache.class) // It only decodes what CachedPrefix also reads.
                .filter(type -> Stream.of(type.getDeclaredFields())
                        .anyMatch(field -> CONNECTED
                                .matcher(field.getType().getSimpleName())
                                .matches()))
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()))
                .sorted(Comparator.comparing(Method::toString))
                .toList();
    }
}
