package io.balsa.client.internal.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/** Resolves host names on dedicated threads, because the JVM's resolver blocks. Thread-safe. */
public final class HostResolver {
    /** {@link InetAddress#getAllByName}, or what a test puts in its place. */
    public interface Resolver {
        InetAddress[] allByName(String host) throws UnknownHostException;
    }

    private final Resolver resolver;
    private final ExecutorService threads;
    /** One lookup for all who wait for it: a name that cannot be resolved must not occupy all threads. */
    private final Map<Question, CompletableFuture<List<InetAddress>>> underWay = new ConcurrentHashMap<>();

    private record Question(String host, boolean anew) {}

    HostResolver(Resolver resolver, ExecutorService threads) {
        this.resolver = resolver;
        this.threads = threads;
    }

    /**
     * All addresses of a host, or UnknownHostException.
     *
     * @param anew bypasses the JVM's cache
     */
    CompletableFuture<List<InetAddress>> lookUp(String host, boolean anew) {
        CompletableFuture<List<InetAddress>> begun = new CompletableFuture<>();
        Question question = new Question(host, anew);
        CompletableFuture<List<InetAddress>> earlier = underWay.putIfAbsent(question, begun);
        if (earlier != null) {
            return earlier;
        }
        try {
            String name = anew ? inOtherLetters(host, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime())) : host;
            threads.execute(() -> {
                try {
                    List<InetAddress> addresses = List.of(resolver.allByName(name));
                    underWay.remove(question, begun);
                    begun.complete(addresses);
                } catch (UnknownHostException | RuntimeException | Error unknown) {
                    underWay.remove(question, begun);
                    begun.completeExceptionally(unknown);
                }
            });
        } catch (RuntimeException | Error notStarted) {
            underWay.remove(question, begun);
            begun.completeExceptionally(notStarted);
        }
        return begun;
    }

    /**
     * The same name with some letters in the other case. Host names are case-insensitive, but the JVM caches the addresses of each
     * spelling separately, for 30 s by default, and offers no other way to bypass that cache.
     *
     * @param choice which letters; the next number gives another spelling, and none gives the name as it is
     */
    public static String inOtherLetters(String host, long choice) {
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
