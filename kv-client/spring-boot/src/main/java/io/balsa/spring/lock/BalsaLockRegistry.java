package io.balsa.spring.lock;

import io.balsa.client.BalsaClient;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.util.CheckedCallable;
import org.springframework.integration.util.CheckedRunnable;

/**
 * Keeps Spring Integration's locks in Balsa. This class is thread-safe. It works with Spring Integration 6 and 7; in
 * version 7, inject it as a {@code LockRegistry<?>} or a {@code LockRegistry<Lock>}.
 */
public final class BalsaLockRegistry implements ExpirableLockRegistry {
    private static final int NAME_BYTES_MAX = 255;

    private final BalsaClient client;
    private final String prefix;
    private final Duration ttl;
    private final Map<Owner, BalsaLock.Hold> holds = new ConcurrentHashMap<>();

    /**
     * Creates a registry.
     *
     * @param client the client, whose user needs the {@code lock} permission on the prefix
     * @param prefix the prefix of the lock names, to which the lock keys are appended
     * @param ttl the time after which the lock of a crashed or unreachable holder is released
     * @throws IllegalArgumentException if the TTL is not between 1 second and 365 days
     */
    public BalsaLockRegistry(BalsaClient client, String prefix, Duration ttl) {
        this.client = Objects.requireNonNull(client, "client is null");
        this.prefix = Objects.requireNonNull(prefix, "prefix is null");
        this.ttl = ttl;
        var _ = client.lock(prefix + "ttl").ttl(ttl); // Validates the TTL.
    }

    /**
     * Returns a lock without acquiring it. All results for the same key are equal and interchangeable.
     *
     * @param key an object, such as a string or UUID, whose {@code toString()} is the same on all instances; it is
     *     hashed if it is too long for a lock name
     * @return the lock
     * @throws IllegalArgumentException if the key does not override {@code toString()}, as with an array
     */
    @Override
    public BalsaLock obtain(Object key) {
        String name = name(Objects.requireNonNull(key, "key is null"));
        return new BalsaLock(client, client.lock(name).ttl(ttl).value(Owner.PROCESS), holds);
    }

    private String name(Object key) {
        String text = key.toString();
        if (text.equals(key.getClass().getName() + "@" + Integer.toHexString(key.hashCode()))) {
            throw new IllegalArgumentException("A lock key must be a string or override toString(), but is a "
                    + key.getClass().getTypeName());
        }
        String name = prefix + text;
        return name.getBytes(StandardCharsets.UTF_8).length <= NAME_BYTES_MAX
                ? name
                : prefix + "sha256:" + sha256(text);
    }

    private static String sha256(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    // With Spring Integration 7, the supertype is raw. These overrides keep the methods generic for callers.

    @Override
    public <E extends Throwable> void executeLocked(Object key, CheckedRunnable<E> task)
            throws E, InterruptedException {
        ExpirableLockRegistry.super.executeLocked(key, task);
    }

    @Override
    public <E extends Throwable> void executeLocked(Object key, Duration wait, CheckedRunnable<E> task)
            throws E, InterruptedException, TimeoutException {
        ExpirableLockRegistry.super.executeLocked(key, wait, task);
    }

    @Override
    public <T, E extends Throwable> T executeLocked(Object key, CheckedCallable<T, E> task)
            throws E, InterruptedException {
        return ExpirableLockRegistry.super.executeLocked(key, task);
    }

    @Override
    public <T, E extends Throwable> T executeLocked(Object key, Duration wait, CheckedCallable<T, E> task)
            throws E, InterruptedException, TimeoutException {
        return ExpirableLockRegistry.super.executeLocked(key, wait, task);
    }

    /** Does nothing, because the registry keeps no state for locks that are not held. */
    @Override
    public void expireUnusedOlderThan(long age) {}
}
