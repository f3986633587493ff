package io.balsa.http;

/** One connection's share of the limits of an {@link HttpServer}, for a connection to another port of the same server. */
public final class ClientBudget {
    private final HttpServer server;
    private final ClientLimiter client;

    ClientBudget(HttpServer server, ClientLimiter client) {
        this.server = server;
        this.client = client;
    }

    /**
     * Returns the client's address.
     *
     * @return the IP address, without a port
     */
    public String address() {
        return client.address;
    }

    /**
     * Prepares the accounting of one request.
     *
     * @return a request that has not been admitted yet
     */
    public AdmittedRequest newRequest() {
        return new AdmittedRequest(server.admission, client);
    }

    /** Counts a request against the client's rate limit, without rejecting it. */
    public void countRequest() {
        client.hasMore(1);
    }

    /**
     * Counts a response against the client's bandwidth limit.
     *
     * @param bytes its size
     */
    public void countBytes(long bytes) {
        client.transfers(bytes);
    }

    /** Releases the connection. Call it once. */
    public void close() {
        server.connections.decrementAndGet();
        server.clients.leaves(client);
    }
}
