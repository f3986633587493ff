package io.balsa.testkit.compatibility;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;

/** Loads the test classes again, together with the Java client of another build. */
public final class ClientLoader {
    private ClientLoader() {}

    /** Returns a loader for the client in a {@code kv-server.jar}. It has only the JDK and {@code shared} in common with the caller. */
    public static ClassLoader of(Path jar, Class<?>... shared) throws IOException {
        List<Class<?>> common = List.of(shared);
        ClassLoader parent = new ClassLoader(ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                return common.stream()
                        .filter(type -> type.getName().equals(name))
                        .findFirst()
                        .orElseThrow(() -> new ClassNotFoundException(name));
            }
        };
        URL tests = ClientLoader.class.getProtectionDomain().getCodeSource().getLocation();
        return new URLClassLoader(new URL[] {jar.toUri().toURL(), tests}, parent);
    }
}
