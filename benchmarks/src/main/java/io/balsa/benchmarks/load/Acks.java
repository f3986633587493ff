package io.balsa.benchmarks.load;

/** Receives every success, even after a timeout, on the driver's threads. Used to find gaps between them. */
public interface Acks {
    Acks IGNORED = (client, nanos) -> {};

    /**
     * Records that an operation of this client succeeded.
     *
     * @param nanos the {@link System#nanoTime} of the response
     */
    void acknowledged(int client, long nanos);
}
