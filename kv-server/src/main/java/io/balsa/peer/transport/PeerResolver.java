package io.balsa.peer.transport;

import io.balsa.base.platform.Daemons;
import io.balsa.client.internal.net.HostResolver;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Resolves the names of peers with the system's resolver. That blocks, so each lookup has its own thread. Thread-safe.
 *
 * <p>The JVM caches an address for 30 s and a failure for 10 s, which is too long to wait for a restarted container. An
 * embedded node must not change that policy, and a Java agent can freeze it before {@link #shortenJvmCache} runs.
 * Repeated lookups therefore cycle through {@linkplain HostResolver#withVariedCase spellings} of the name.
 */
public final class PeerResolver {
    /** Long enough for a spelling to leave the JVM's cache before its next use. */
    private static final int CYCLE_SECONDS = 40;

    private static final long CYCLE_NANOS = TimeUnit.SECONDS.toNanos(CYCLE_SECONDS);

    private final HostResolver.Resolver system;
    private final LongSupplier nanoClock;
    private final Map<String, CompletableFuture<String>> inFlight = new HashMap<>();
    private final Map<String, Long> cycleStartNanos = new HashMap<>();

    PeerResolver() {
        this(InetAddress::getAllByName, System::nanoTime);
    }

    PeerResolver(HostResolver.Resolver system, LongSupplier nanoClock) {
        this.system = system;
        this.nanoClock = nanoClock;
    }

    /**
     * Shortens the cache of the entire JVM, which helps names with few spellings, such as {@code n1}. It has no effect
     * after the JVM's first lookup.
     */
    public static void shortenJvmCache() {
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }

    /** Completes with the first IP address of {@code host}. Concurrent callers share one lookup. */
    synchronized CompletableFuture<String> resolve(String host) {
        inFlight.values().removeIf(CompletableFuture::isDone);
        return inFlight.computeIfAbsent(host, this::startLookup);
    }

    private CompletableFuture<String> startLookup(String host) {
        String spelling = currentSpelling(host);
        CompletableFuture<String> address = new CompletableFuture<>();
        Runnable lookup = () -> {
            try {
                address.complete(lookUp(host, spelling)[0].getHostAddress());
            } catch (UnknownHostException | RuntimeException | Error failure) {
                address.completeExceptionally(failure);
            }
        };
        try {
            Daemons.start("resolve-" + host, lookup);
        } catch (OutOfMemoryError threadLimit) {
            address.completeExceptionally(threadLimit);
        }
        return address;
    }

    /** Spreads the spellings evenly over a cycle, at most one per second, beginning with the original. */
    private String currentSpelling(String host) {
        long now = nanoClock.getAsLong();
        cycleStartNanos.values().removeIf(start -> now - start >= CYCLE_NANOS);
        long elapsed = now - cycleStartNanos.computeIfAbsent(host, first -> now);
        int letters = (int) host.chars().filter(Character::isLetter).count();
        long spellings = (long) Math.min(Math.pow(2, letters), CYCLE_SECONDS);
        long index = elapsed * spellings / CYCLE_NANOS;
        return index == 0 ? host : HostResolver.withVariedCase(host, index - 1);
    }

    private InetAddress[] lookUp(String host, String spelling) throws UnknownHostException {
        try {
            return system.allByName(spelling);
        } catch (UnknownHostException unknown) {
            if (spelling.equals(host)) {
                throw unknown;
            }
            return system.allByName(host); // Some resolvers match their hosts file case-sensitively.
        }
    }
}
