package io.balsa.port.http.server;

import io.balsa.port.admission.ClientLimits;
import io.balsa.port.admission.PortLimits;

/**
 * The configuration of an {@link HttpServer}.
 *
 * @param host the address to bind
 * @param port the port to bind, or 0 for any free port
 */
public record HttpConfig(String host, int port, PortLimits limits) {
    /** The connection limit, unless a server has the resources for a higher one. */
    public static final int CONNECTIONS_DEFAULT = 12_000;

    /** Returns the defaults for the loopback address. */
    public static HttpConfig localhost(int port) {
        long memoryBytes = Runtime.getRuntime().maxMemory();
        return new HttpConfig(
                "127.0.0.1", port, PortLimits.of(memoryBytes, CONNECTIONS_DEFAULT, 60_000, ClientLimits.DEFAULT));
    }
}
