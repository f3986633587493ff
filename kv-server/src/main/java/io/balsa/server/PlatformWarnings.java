package io.balsa.server;

import io.balsa.base.platform.Platform;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/** Logs how the operating system restricts a server. */
final class PlatformWarnings {
    /** A test run starts many servers in one process, and one warning is enough. */
    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

    private PlatformWarnings() {}

    static void log() {
        String warning = Platform.CURRENT.productionWarning();
        if (warning != null && !HAS_WARNED.getAndSet(true)) {
            LoggerFactory.getLogger("io.balsa.platform.Platform").warn(warning);
        }
    }
}
