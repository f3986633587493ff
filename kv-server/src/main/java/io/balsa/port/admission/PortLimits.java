package io.balsa.port.admission;

/**
 * The limits that apply to the native port and the etcd port together.
 *
 * @param connectionsMax further connections get only the {@link ConnectionReserve}
 * @param inFlightRequestsMax admitted requests that have no response yet
 * @param inFlightBytesMax the memory of those requests
 * @param responseBytesMax the memory of responses that clients have not read yet; see {@link ResponseMemory}
 * @param headMillisMax from the first byte of a request to the end of its headers
 * @param bodyMillisMax from the end of the headers to the end of the body
 * @param idleMillisMax how long an HTTP/1.1 connection may stay without a request
 * @param perClient the limits of one client address
 */
public record PortLimits(
        int connectionsMax,
        int inFlightRequestsMax,
        long inFlightBytesMax,
        long responseBytesMax,
        long headMillisMax,
        long bodyMillisMax,
        long idleMillisMax,
        ClientLimits perClient) {
    /** Returns the limits of a server, with buffer limits derived from a budget of {@code memoryBytes}. */
    public static PortLimits of(long memoryBytes, int connectionsMax, long idleMillisMax, ClientLimits perClient) {
        long inFlight = Math.min(64L << 20, memoryBytes / 3);
        long responses = Math.min(1L << 30, memoryBytes / 2);
        return new PortLimits(connectionsMax, 20_000, inFlight, responses, 10_000, 30_000, idleMillisMax, perClient);
    }
}
