package io.balsa.admission;

/** One connection's share of the {@link Budgets}. */
public final class ClientBudget {
    private final Budgets budgets;
    private final ClientLimiter client;

    ClientBudget(Budgets budgets, ClientLimiter client) {
        this.budgets = budgets;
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
        return new AdmittedRequest(budgets.admission, client);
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
        budgets.release(client);
    }
}
