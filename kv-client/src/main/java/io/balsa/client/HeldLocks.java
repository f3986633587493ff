package io.balsa.client;

import io.balsa.client.internal.lock.OrderedAcquisition;
import java.util.List;
import java.util.Objects;

/**
 * The locks that a {@link MultiLock} has acquired. Each has its own lease and fencing token, and can be lost separately.
 * This class is thread-safe.
 */
public final class HeldLocks implements AutoCloseable {
    private final List<Held> all;

    HeldLocks(List<Held> all) {
        this.all = all;
    }

    /**
     * Returns one of the locks, for its fencing token.
     *
     * @param name the lock name
     * @return the held lock
     * @throws IllegalArgumentException if that lock was not requested
     */
    public Held get(String name) {
        Objects.requireNonNull(name, "name is null");
        return all.stream()
                .filter(held -> held.name().equals(name))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("the lock " + name + " is not among " + this));
    }

    /** {@return all the locks, sorted by name, in an unmodifiable list} */
    public List<Held> all() {
        return all;
    }

    /** {@return true until one of the locks is lost or closed} */
    public boolean isAlive() {
        return all.stream().allMatch(Held::isAlive);
    }

    /** Releases all the locks in the background, as described for {@link Lease#close}. */
    @Override
    public void close() {
        OrderedAcquisition.release(all);
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return "the locks " + all.stream().map(Held::name).toList();
    }
}
