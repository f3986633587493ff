package io.balsa.cli.support;

import java.lang.reflect.Proxy;

/**
 * Installs signal handlers. Java has no API for this except {@code sun.misc}, which the compiler rejects, so this class
 * uses reflection.
 */
public final class Signals {
    private Signals() {}

    /**
     * Runs {@code task} on a new thread for each such signal, unless the JVM reserves the signal or the system lacks it.
     *
     * @return the action that restores the previous handler
     */
    public static Runnable on(String name, Runnable task) {
        try {
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object run = Proxy.newProxyInstance(
                    handler.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        task.run();
                        return null;
                    });
            return install(name, handler, run);
        } catch (ClassNotFoundException leftToTheJvm) {
            return () -> {};
        }
    }

    private static Runnable install(String name, Class<?> type, Object handler) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Object previous = signal.getMethod("handle", signal, type)
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), handler);
            return () -> install(name, type, previous);
        } catch (ReflectiveOperationException leftToTheJvm) {
            return () -> {}; // With -Xrs, for example.
        }
    }
}
