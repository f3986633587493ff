package io.balsa.launch;

import io.netty.util.internal.logging.InternalLogger;
import io.netty.util.internal.logging.InternalLoggerFactory;
import java.lang.reflect.Proxy;

/** Turns off library features that a client command does not use, and whose initialization would dominate its run time. */
public final class FastStartup {
    private FastStartup() {}

    /** Must be called before Netty and picocli are first used. Properties that are already set keep their values. */
    public static void configure() {
        setDefault("io.netty.jfr.enabled", "false");
        // Netty would otherwise inspect every network interface, only to name its channels.
        setDefault("io.netty.machineId", "02:00:00:00:00:00");
        setDefault("io.netty.processId", "1");
        setDefault("io.netty.leakDetection.level", "disabled");
        setDefault("picocli.disable.closures", "true");
        setDefault("picocli.converters.excludes", "java.sql.*");
        if (System.getProperty("logback.configurationFile") == null) {
            InternalLoggerFactory.setDefaultFactory(new SilentLoggers());
        }
    }

    private static void setDefault(String property, String value) {
        System.getProperties().putIfAbsent(property, value);
    }

    /** Discards Netty's log without starting Logback, which most commands then never load. */
    private static final class SilentLoggers extends InternalLoggerFactory {
        private final InternalLogger silent = (InternalLogger) Proxy.newProxyInstance(
                InternalLogger.class.getClassLoader(),
                new Class<?>[] {InternalLogger.class},
                (proxy, method, arguments) -> method.getReturnType() == boolean.class ? false : null);

        @Override
        protected InternalLogger newInstance(String name) {
            return silent;
        }
    }
}
