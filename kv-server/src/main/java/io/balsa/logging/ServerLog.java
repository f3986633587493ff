package io.balsa.logging;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The one name under which a server tells of itself, whichever of its parts has the news. */
public final class ServerLog {
    public static final Logger LOG = LoggerFactory.getLogger("io.balsa.Server");

    private ServerLog() {}
}
