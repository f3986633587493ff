package io.balsa.client.internal.support;

/** What the JUnit support needs from a client, beyond its public interface. A {@code ClientObserver} may implement it. */
public interface LeaseObserver {
    /** Reports the ID of a lease that the client is about to renew, before the application gets it. Must not block. */
    void leaseStarted(long id);
}
