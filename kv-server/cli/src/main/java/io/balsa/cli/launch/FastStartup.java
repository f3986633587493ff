package io.balsa.cli.launch;

import io.balsa.client.BalsaClient;
import io.netty.util.internal.logging.InternalLogger;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.util.Set;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import tools.jackson.core.json.JsonFactory;

/** Shortens the initialization of libraries, which dominates the run time of a client command. */
public final class FastStartup {
    /** The commands that usually send a few requests and exit. */
    private static final Set<String> ONE_SHOT_COMMANDS =
            Set.of("get", "put", "del", "list", "count", "txn", "versions", "diff", "status", "leader");

    private FastStartup() {}

    /**
     * Turns off library features that commands do not use, and then calls {@code parser}. For a one-shot command,
     * another thread initializes the client's classes meanwhile. Must be called before Netty and picocli are first used.
     * Properties that are already set keep their values.
     *
     * @param parser must not use the client or Netty, because two threads that initialize mutually dependent classes
     *     can deadlock
     */
    public static <T> T prepare(String[] arguments, Supplier<T> parser) {
        configure();
        if (arguments.length == 0 || !ONE_SHOT_COMMANDS.contains(arguments[0])) {
            return parser.get();
        }
        setDefault("io.netty.allocator.type", "unpooled");
        Thread loader = new Thread(FastStartup::loadClient, "balsa-class-loader");
        loader.setDaemon(true);
        loader.start();
        T result = parser.get();
        var _ = new JsonFactory(); // This thread usually finishes first.
        try {
            loader.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return result;
    }

    private static void configure() {
        setDefault("io.netty.jfr.enabled", "false");
        // Netty would otherwise inspect every network interface, only to name its channels.
        setDefault("io.netty.machineId", "02:00:00:00:00:00");
        setDefault("io.netty.processId", "1");
        setDefault("io.netty.leakDetection.level", "disabled");
        setDefault("picocli.disable.closures", "true");
        // Options with a time name their own converter.
        setDefault("picocli.converters.excludes", "java.sql.*,java.time.*");
        if (System.getProperty("logback.configurationFile") == null) {
            InternalLoggerFactory.setDefaultFactory(new SilentLoggers());
        }
    }

    private static void loadClient() {
        // A client that makes no call opens no connection.
        BalsaClient.builder().endpoints("http://unused.invalid").build().close();
    }

    private static void setDefault(String property, String value) {
        System.getProperties().putIfAbsent(property, value);
    }

    /** Discards Netty's log without starting Logback, which most commands then never load. */
    private static final class SilentLoggers extends InternalLoggerFactory {
        @Override
        protected InternalLogger newInstance(String name) {
            Logger silent = Logger.getLogger("io.netty.silent");
            silent.setLevel(Level.OFF);
            return ((JdkLoggerFactory) JdkLoggerFactory.INSTANCE).newInstance(silent.getName());
        }
    }
}
