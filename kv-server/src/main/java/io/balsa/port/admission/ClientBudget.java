package io.balsa.port.admission;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One connection's share of the {@link Budgets}. */
public final class ClientBudget {
    private final Budgets budgets;
    private final ClientLimiter client;
    private final @Nullable ExceededLimit exceeded;
    private boolean enlarged;

    ClientBudget(Budgets budgets, ClientLimiter client, @Nullable ExceededLimit exceeded) {
        this.budgets = budgets;
        this.client = client;
        this.exceeded = exceeded;
    }

    /** Returns the limit that has put this connection into the {@link ConnectionReserve}, or null if it is admitted. */
    public @Nullable ExceededLimit exceededLimit() {
        return exceeded;
    }

    /** Protects a connection in the reserve from being displaced. */
    public void keepInReserve() {
        budgets.reserve.keep(this);
    }

    /** Records that a connection above a limit is closed, or that its request is rejected. */
    public void countRefusal() {
        budgets.countRefusal(Objects.requireNonNull(exceeded));
    }

    /** Returns the client's IP address, without a port. */
    public String address() {
        return client.address;
    }

    /** Returns the usage tracker for a new request, which has not been admitted yet. */
    public AdmittedRequest newRequest() {
        return new AdmittedRequest(budgets.admission, client);
    }

    /**
     * Counts one request of a gRPC stream against the client's rate limit. Returns false, and counts nothing, if the
     * limit is reached.
     */
    public boolean tryCountRequest() {
        try {
            client.countRequest();
            return true;
        } catch (OverloadException tooFast) {
            return false;
        }
    }

    /** Counts a message against the client's bandwidth limit. */
    public void countBytes(long bytes) {
        client.countBytes(bytes);
    }

    /**
     * Counts this connection as several until it closes, because it needs a larger buffer. Returns false if the server
     * has too many connections for that.
     */
    public boolean tryEnlarge() {
        enlarged = enlarged || budgets.tryEnlargeConnection();
        return enlarged;
    }

    /** Releases the connection. Call it once. */
    public void close() {
        if (enlarged) {
            budgets.releaseEnlargement();
        }
        if (exceeded == null) {
            budgets.releaseAdmission(client);
        } else {
            budgets.reserve.leave(this);
        }
        budgets.release(client);
    }
}
