package io.balsa.junit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The server's classes, with all their libraries in versions of their own: they see nothing of the test's class path, and it sees nothing of
 * them. Loaded once for all clusters of a process.
 */
final class ServerLoader {
    private static final String LOG_LEVEL = "BALSA_LOG_LEVEL";
    private static final String JAR = "kv-server.jar";
    /** Where libraries put what the system loads. Else the first server would name its own directory, which goes with its cluster. */
    private static final List<String> NATIVE =
            List.of("lmdbjava.extract.dir", "jffi.extract.dir", "io.netty.native.workdir");

    private static @Nullable ServerLoader loaded;

    private final ClassLoader loader;
    private final Method start;

    static synchronized ServerLoader get() {
        if (loaded == null) {
            loaded = new ServerLoader();
        }
        return loaded;
    }

    private ServerLoader() {
        try (InputStream jar = ServerLoader.class.getResourceAsStream(JAR)) {
            if (jar == null) {
                throw new IllegalStateException(JAR + " is not in this artifact");
            }
            Path directory = Files.createTempDirectory("balsa-junit");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> Directories.delete(directory)));
            NATIVE.stream()
                    .filter(property -> System.getProperty(property) == null)
                    .forEach(property -> System.setProperty(property, directory.toString()));
            if (System.getenv(LOG_LEVEL) == null && System.getProperty(LOG_LEVEL) == null) {
                System.setProperty(LOG_LEVEL, "ERROR"); // Warnings tell of what a test does to its cluster.
            }
            Path copy = directory.resolve(JAR);
            Files.copy(jar, copy);
            loader =
                    new URLClassLoader("balsa", new URL[] {copy.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
            openBuffers();
            start = loader.loadClass("io.balsa.InProcess").getMethod("start", String[].class);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Starts a server with the arguments of {@code balsa server}. */
    Object start(String... arguments) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // Libraries find their resources by it, and the server's threads take it over.
        thread.setContextClassLoader(loader);
        try {
            return start.invoke(null, (Object) arguments);
        } catch (InvocationTargetException failed) {
            throw new IllegalStateException("a test server failed to start", failed.getCause());
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /**
     * LMDB's binding reaches into buffers, for which a JVM wants {@code --add-opens}. A test's JVM is started by others, so this does the same
     * from within.
     */
    private static void openBuffers() {
        try {
            Class<?> type = Class.forName("sun.misc.Unsafe");
            Field instance = type.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            Object unsafe = instance.get(null);
            Field all = MethodHandles.Lookup.class.getDeclaredField("IMPL_LOOKUP");
            Object base = type.getMethod("staticFieldBase", Field.class).invoke(unsafe, all);
            Object offset = type.getMethod("staticFieldOffset", Field.class).invoke(unsafe, all);
            MethodHandles.Lookup trusted = (MethodHandles.Lookup)
                    type.getMethod("getObject", Object.class, long.class).invoke(unsafe, base, offset);
            MethodHandle open = trusted.findVirtual(
                    Module.class, "implAddOpensToAllUnnamed", MethodType.methodType(void.class, String.class));
            for (String opened : new String[] {"java.nio", "sun.nio.ch"}) {
                open.invoke(Object.class.getModule(), opened);
            }
        } catch (Throwable refused) {
            throw new IllegalStateException(
                    "run the tests with --add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                    refused);
        }
    }
}
