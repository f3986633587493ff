package io.balsa.base.logging;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@code io.balsa.Server} logger, shared by the server's components. */
public final class ServerLog {
    public static final Logger LOG = LoggerFactory.getLogger("io.balsa.Server");

    private ServerLog() {}
}
