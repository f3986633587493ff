package io.balsa.recipes;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The Java client of release 3fc103a, in a separate class loader. */
final class ReleasedClient implements AutoCloseable {
    private static final Path JARS = Path.of("../kv-client/src/released");
    private static final String PACKAGE = "io.balsa.client.";

    private final URLClassLoader loader;
    private final Object client;

    ReleasedClient(RecipeServer server) throws Exception {
        ClassLoader libraries = new ClassLoader(ReleasedClient.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith(PACKAGE)) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        URL[] jars = {
            JARS.resolve("3fc103a.jar").toUri().toURL(),
            JARS.resolve("3fc103a-internal.jar").toUri().toURL()
        };
        loader = new URLClassLoader(jars, libraries);
        Object builder =
                loader.loadClass(PACKAGE + "BalsaClient").getMethod("builder").invoke(null);
        call(builder, "endpoints", List.of(server.url));
        call(builder, "token", server.operatorToken);
        call(builder, "deadline", RecipeServer.LONG);
        client = call(builder, "build");
    }

    AutoCloseable lock(String name, Duration wait) {
        return (AutoCloseable) call(call(client, "lock", name), "acquire", wait);
    }

    AutoCloseable permit(String name, int permits, Duration wait) {
        return (AutoCloseable) call(call(client, "semaphore", name, permits), "acquire", wait);
    }

    void barrier(String name, int parties, Duration wait) {
        call(call(client, "barrier", name, parties), "await", wait);
    }

    private static Object call(Object target, String name, Object... arguments) {
        Method method = Stream.of(target.getClass().getMethods())
                .filter(found -> found.getName().equals(name) && !found.isVarArgs())
                .findFirst()
                .orElseThrow();
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException failed) {
            throw new IllegalStateException(failed.getCause());
        } catch (IllegalAccessException notPublic) {
            throw new IllegalStateException(notPublic);
        }
    }

    @Override
    public void close() throws IOException {
        call(client, "close");
        loader.close();
    }
}
