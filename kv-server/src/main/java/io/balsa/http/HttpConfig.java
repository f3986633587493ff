package io.balsa.http;

import io.balsa.admission.ClientLimits;
import io.balsa.admission.ConnectionReserve;
import io.balsa.admission.PortLimits;
import io.balsa.admission.ResponseMemory;

/**
 * The configuration of an {@link HttpServer}.
 *
 * @param host the address to bind
 * @param port the port to bind, or 0 for any free port
 * @param connectionsMax the connection limit; further connections get only the {@link ConnectionReserve}
 * @param inFlightRequestsMax the limit on requests in flight; further requests get a 429
 * @param inFlightBytesMax the limit on the total body size of requests in flight
 * @param responseBytesMax the limit on large responses that clients have not read yet; see {@link ResponseMemory}
 * @param headMillisMax the timeout from the first byte of a request to the end of its headers
 * @param bodyMillisMax the additional time allowed for the body
 * @param idleMillisMax the timeout of an idle connection
 * @param perClient the limits for each client address
 */
public record HttpConfig(
        String host,
        int port,
        int connectionsMax,
        int inFlightRequestsMax,
        long inFlightBytesMax,
        long responseBytesMax,
        long headMillisMax,
        long bodyMillisMax,
        long idleMillisMax,
        ClientLimits perClient) {
    /** The connection limit, unless a server has the resources for a higher one. */
    public static final int CONNECTIONS_DEFAULT = 12_000;

    /** Returns the defaults for the loopback address. */
    public static HttpConfig localhost(int port) {
        return at("127.0.0.1", port, Runtime.getRuntime().maxMemory());
    }

    /** Returns the defaults for {@code host}, with buffer limits derived from a budget of {@code memoryBytes}. */
    public static HttpConfig at(String host, int port, long memoryBytes) {
        return new HttpConfig(
                host,
                port,
                CONNECTIONS_DEFAULT,
                20_000,
                Math.min(64L << 20, memoryBytes / 3),
                Math.min(1L << 30, memoryBytes / 2),
                10_000,
                30_000,
                60_000,
                ClientLimits.DEFAULT);
    }

    /** Returns the limits that apply to both client ports together. */
    public PortLimits limits() {
        return new PortLimits(
                connectionsMax,
                inFlightRequestsMax,
                inFlightBytesMax,
                responseBytesMax,
                headMillisMax,
                bodyMillisMax,
                idleMillisMax,
                perClient);
    }

    public HttpConfig withLimits(int connections, ClientLimits limits, long idleMillis) {
        return new HttpConfig(
                host,
                port,
                connections,
                inFlightRequestsMax,
                inFlightBytesMax,
                responseBytesMax,
                headMillisMax,
                bodyMillisMax,
                idleMillis,
                limits);
    }
}
