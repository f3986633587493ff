package io.balsa.client.internal.net;

import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Remembers which of a host name's addresses to use. All connections to one endpoint share it. Thread-safe. */
final class HostAddresses {
    /** How long the address of the last connection is reused, and how long the JVM caches a lookup by default. */
    private static final long REUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private List<InetAddress> resolved = List.of();
    /** The addresses to try last, in the order of their failures. */
    private final List<InetAddress> avoided = new ArrayList<>();

    private @Nullable InetAddress current;
    private long connectedAtNanos;
    private boolean hasSeveral;
    private long cacheDistrustedUntilNanos = System.nanoTime();

    /** The last result from the JVM's DNS cache. */
    private Set<InetAddress> cached = Set.of();
    /** A result from that cache that a lookup past the cache has contradicted. */
    private Set<InetAddress> contradicted = Set.of();

    /** The UUID in the last response from the client's cluster, or null. */
    private volatile @Nullable String cluster;

    /** Returns the addresses to try before a lookup. */
    synchronized List<InetAddress> reusable() {
        boolean isRecent = System.nanoTime() - connectedAtNanos < REUSE_NANOS_MAX;
        return current != null && isRecent && !isUnlisted(current) ? List.of(current) : List.of();
    }

    void servedBy(String uuid) {
        cluster = uuid;
    }

    /** Returns whether a response comes from Balsa, and from the same cluster as any earlier one. */
    boolean isSameCluster(HttpHeaders response) {
        String known = cluster;
        return response.contains("Raft-Node") && (known == null || known.equals(response.get(ExpectedCluster.HEADER)));
    }

    /**
     * Records where a lookup's result came from. Returns false if the JVM's cache repeats a result that is known to be
     * outdated, which must not replace the working addresses.
     */
    synchronized boolean acceptLookup(List<InetAddress> addresses, boolean bypassedCache) {
        Set<InetAddress> found = Set.copyOf(addresses);
        if (bypassedCache) {
            contradicted = found.equals(cached) ? Set.of() : cached;
            return true;
        }
        cached = found;
        return !found.equals(contradicted);
    }

    /** Records the result of a lookup, and returns the addresses in the order in which to try them. */
    synchronized List<InetAddress> resolved(List<InetAddress> addresses) {
        resolved = addresses;
        hasSeveral = addresses.size() > 1;
        avoided.retainAll(addresses);
        return lastResolved();
    }

    synchronized List<InetAddress> lastResolved() {
        return resolved.stream()
                .sorted(Comparator.comparingInt(avoided::indexOf))
                .toList();
    }

    synchronized void connected(InetAddress address) {
        avoided.remove(address);
        current = address;
        connectedAtNanos = System.nanoTime();
    }

    /** Prefers the name's other addresses, if it has any, to one that has left a request without a response. */
    synchronized void unresponsive(InetAddress address) {
        if (hasSeveral) {
            avoid(address);
        }
    }

    /** Drops an address at which another cluster has responded, until a new lookup lists it again. */
    synchronized void wrongCluster(InetAddress address) {
        avoid(address);
        resolved = resolved.stream().filter(other -> !other.equals(address)).toList();
        cacheDistrustedUntilNanos = System.nanoTime() + REUSE_NANOS_MAX;
    }

    synchronized boolean mustBypassCache() {
        return System.nanoTime() - cacheDistrustedUntilNanos < 0;
    }

    private void avoid(InetAddress address) {
        avoided.remove(address);
        avoided.add(address);
        current = address.equals(current) ? null : current;
    }

    /** Returns whether connections to this address must not be reused. */
    synchronized boolean isAvoided(InetAddress address) {
        return isUnlisted(address) || (hasSeveral && avoided.contains(address));
    }

    private boolean isUnlisted(InetAddress address) {
        return !resolved.isEmpty() && !resolved.contains(address);
    }
}
