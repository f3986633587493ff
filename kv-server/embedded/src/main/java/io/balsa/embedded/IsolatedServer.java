package io.balsa.embedded;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Calls {@code io.balsa.InProcess} across the class loader boundary. That class documents the methods. */
final class IsolatedServer {
    private final Object server;

    private IsolatedServer(Object server) {
        this.server = server;
    }

    static IsolatedServer start(String id, long memoryBytes, List<String> arguments) {
        JvmRequirements.checkModules(id);
        Thread thread = Thread.currentThread();
        ClassLoader application = thread.getContextClassLoader();
        try {
            ServerLoader loader = ServerLoader.get();
            thread.setContextClassLoader(loader);
            return new IsolatedServer(loader.loadClass("io.balsa.InProcess")
                    .getMethod("start", long.class, String[].class)
                    .invoke(null, memoryBytes, arguments.toArray(String[]::new)));
        } catch (IOException | ReflectiveOperationException failed) {
            if (failed.getCause() instanceof IllegalArgumentException invalid) {
                throw invalid;
            }
            throw JvmRequirements.explain(id, failed);
        } finally {
            thread.setContextClassLoader(application);
        }
    }

    static void limitLog(System.Logger.Level level) {
        try {
            ServerLoader.get()
                    .loadClass("io.balsa.base.logging.SystemLogProvider")
                    .getMethod("limit", System.Logger.Level.class)
                    .invoke(null, level);
        } catch (IOException | ReflectiveOperationException failed) {
            throw NodeFailedException.of("the server cannot be loaded", failed);
        }
    }

    String url() {
        return (String) call("url");
    }

    String token() {
        return (String) call("token");
    }

    String etcdUrl() {
        return (String) call("etcdUrl");
    }

    boolean isReady() {
        return (Boolean) call("isReady");
    }

    boolean awaitReady() {
        return (Boolean) call("awaitReady");
    }

    CompletableFuture<?> ended() {
        return (CompletableFuture<?>) call("ended");
    }

    void close() {
        call("close");
    }

    void kill() {
        call("kill");
    }

    void pause() {
        call("pause");
    }

    void resume() {
        call("resume");
    }

    private Object call(String method) {
        try {
            return server.getClass().getMethod(method).invoke(server);
        } catch (InvocationTargetException failed) {
            throw new IllegalStateException(failed.getCause());
        } catch (ReflectiveOperationException mismatch) {
            throw new LinkageError(method, mismatch);
        }
    }
}
