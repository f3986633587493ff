package io.balsa.server;

import io.balsa.base.logging.ServerLog;
import io.balsa.base.platform.Platform;
import io.balsa.server.config.ServerConfig;
import io.balsa.storage.Store;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/** Logs how the operating system restricts a server that has opened its store. */
final class PlatformWarnings {
    /** A test run starts many servers in one process, and one warning is enough. */
    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

    private PlatformWarnings() {}

    static void log(ServerConfig config, Store.MapBytes maps) {
        String warning = Platform.CURRENT.productionWarning();
        if (warning != null && !HAS_WARNED.getAndSet(true)) {
            LoggerFactory.getLogger("io.balsa.platform.Platform").warn(warning);
        }
        Store.MapBytes wanted = config.store().mapBytes();
        if (maps.log() < wanted.log() || maps.state() < wanted.state()) {
            ServerLog.LOG.warn(
                    "{} has too little address space for its maps, and halts if the log reaches {} MiB or the state {} MiB."
                            + " Raise the limit (ulimit -v, or LimitAS under systemd), or lower --log-map-gb and --state-map-gb",
                    config.id(),
                    maps.log() >> 20,
                    maps.state() >> 20);
        }
    }
}
