package io.balsa.http;

import io.balsa.admission.ClientLimits;
import io.balsa.admission.PortLimits;
import io.balsa.admission.ResponseMemory;

/**
 * How an {@link HttpServer} is set up.
 *
 * @param host the address to bind
 * @param port 0: any free one
 * @param connectionsMax further ones are closed at once
 * @param inFlightRequestsMax accepted and not yet answered; further ones are answered 429
 * @param inFlightBytesMax of the bodies of those requests
 * @param responseBytesMax of large responses that clients have not read yet; see {@link ResponseMemory}
 * @param headMillisMax from the first byte of a request to the end of its header
 * @param bodyMillisMax from the end of the header to the end of the body
 * @param idleMillisMax without any request
 * @param perClient what one of them may take of it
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
    /** The defaults, on this machine only. */
    public static HttpConfig localhost(int port) {
        return at("127.0.0.1", port, Runtime.getRuntime().maxMemory());
    }

    /** The defaults, at {@code host}, with buffer limits derived from a budget of {@code memoryBytes}. */
    public static HttpConfig at(String host, int port, long memoryBytes) {
        return new HttpConfig(
                host,
                port,
                12_000,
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

    public HttpConfig withPerClient(ClientLimits limits) {
        return new HttpConfig(
                host,
                port,
                connectionsMax,
                inFlightRequestsMax,
                inFlightBytesMax,
                responseBytesMax,
                headMillisMax,
                bodyMillisMax,
                idleMillisMax,
                limits);
    }
}
