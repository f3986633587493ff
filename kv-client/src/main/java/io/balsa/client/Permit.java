package io.balsa.client;

/**
 * A permit of a {@link Semaphore}, or the read lock of a {@link DistributedReadWriteLock}. The client renews it until it
 * is closed.
 */
public interface Permit extends Lease {
    /**
     * Returns the key that exists as long as this permit is held. A permit has no fencing token. To protect a write
     * against process pauses, make it conditional on this key with {@link Txn#present(Key)}.
     *
     * @return the permit's key
     */
    Key key();
}
