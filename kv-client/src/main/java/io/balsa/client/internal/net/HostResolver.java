package io.balsa.client.internal.net;

import io.netty.resolver.HostsFileEntriesProvider;
import java.io.File;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/** Resolves host names on dedicated threads, because the JVM's resolver blocks. Thread-safe. */
public final class HostResolver {
    /** Resolves a name: {@link InetAddress#getAllByName} or a test double. */
    public interface Resolver {
        InetAddress[] allByName(String host) throws UnknownHostException;
    }

    private final Resolver resolver;
    private final ExecutorService threads;
    /** The in-flight lookups, shared between callers so that one unresolvable name cannot occupy all threads. */
    private final Map<Lookup, CompletableFuture<List<InetAddress>>> inFlight = new ConcurrentHashMap<>();

    private record Lookup(String host, boolean bypassCache) {}

    HostResolver(Resolver resolver, ExecutorService threads) {
        this.resolver = resolver;
        this.threads = threads;
    }

    /**
     * Resolves all addresses of a host. The future fails with {@link UnknownHostException} if there are none.
     *
     * @param bypassCache whether to bypass the JVM's DNS cache
     */
    CompletableFuture<List<InetAddress>> lookUp(String host, boolean bypassCache) {
        CompletableFuture<List<InetAddress>> begun = new CompletableFuture<>();
        Lookup lookup = new Lookup(host, bypassCache);
        CompletableFuture<List<InetAddress>> earlier = inFlight.putIfAbsent(lookup, begun);
        if (earlier != null) {
            return earlier;
        }
        try {
            threads.execute(() -> {
                try {
                    List<InetAddress> addresses = bypassCache ? uncached(host) : List.of(resolver.allByName(host));
                    inFlight.remove(lookup, begun);
                    begun.complete(addresses);
                } catch (UnknownHostException | RuntimeException | Error unknown) {
                    inFlight.remove(lookup, begun);
                    begun.completeExceptionally(unknown);
                }
            });
        } catch (RuntimeException | Error notStarted) {
            inFlight.remove(lookup, begun);
            begun.completeExceptionally(notStarted);
        }
        return begun;
    }

    private List<InetAddress> uncached(String host) throws UnknownHostException {
        String hostsFile = System.getProperty("jdk.net.hosts.file");
        if (hostsFile == null) {
            return List.of(resolver.allByName(withVariedCase(host, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime()))));
        }
        // Unlike DNS, the JDK's reader of a custom hosts file can be case-sensitive, so another spelling would fail.
        HostsFileEntriesProvider entries =
                HostsFileEntriesProvider.parser().parseSilently(new File(hostsFile), StandardCharsets.UTF_8);
        List<InetAddress> listed = new ArrayList<>(entries.ipv4Entries().getOrDefault(host, List.of()));
        listed.addAll(entries.ipv6Entries().getOrDefault(host, List.of()));
        if (listed.isEmpty()) {
            throw new UnknownHostException(host + " is not in " + hostsFile);
        }
        return listed;
    }

    /**
     * Returns the name with the case of some letters flipped. Host names are case-insensitive, but the JVM caches each
     * spelling separately, for 30 s by default, and offers no other way to bypass that cache.
     *
     * @param choice selects the letters; consecutive numbers give different spellings, and none gives the original
     */
    public static String withVariedCase(String host, long choice) {
        long letters = host.chars().filter(HostResolver::isLetter).count();
        if (letters == 0) {
            return host;
        }
        long spellings = (1L << Math.min(letters, 32)) - 1;
        long bits = 1 + Math.floorMod(choice, spellings);
        StringBuilder other = new StringBuilder(host);
        for (int i = 0; i < host.length(); i++) {
            if (isLetter(host.charAt(i))) {
                other.setCharAt(i, (char) (host.charAt(i) ^ ((bits & 1) << 5)));
                bits >>= 1;
            }
        }
        return other.toString();
    }

    private static boolean isLetter(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    public void close() {
        threads.shutdownNow();
    }
}
