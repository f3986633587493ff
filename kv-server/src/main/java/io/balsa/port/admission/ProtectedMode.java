package io.balsa.port.admission;

import io.netty.util.AsciiString;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a server without authentication to the clients on its own machine. It rejects other addresses, requests
 * that a proxy has forwarded, and a foreign {@code Host}, which a local browser sends for a page whose name has come to
 * resolve to this server (DNS rebinding).
 *
 * <p>Authentication is replicated state and can be turned off at any time. The ports therefore check a request when it
 * begins, when its body or a further message arrives, and periodically while it lasts. They exempt probes. Thread-safe.
 */
public final class ProtectedMode {
    /** Rejects nothing. */
    public static final ProtectedMode OFF = new ProtectedMode(Clients.ALL, null, null, () -> true, () -> true);

    private static final int HOST_CHARS_MAX = 100;

    /** The headers that proxies add to a request, in lower case for HTTP/2. */
    private static final List<AsciiString> PROXY_HEADERS = Stream.of(
                    "forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip")
            .map(AsciiString::cached)
            .toList();

    /** The reason for a rejection. The texts are short, because the Java client cuts long ones. */
    public enum Rejection {
        REMOTE_CLIENT(
                "without authentication, this server serves only clients on loopback",
                "enable it with --auth or 'balsa access on', or give all clients full access with"
                        + " --allow-unauthenticated"),
        FOREIGN_HOST(
                "without authentication, this server rejects an unknown Host",
                "if your proxy sends that name, add it to --allowed-hosts, or use --auth"),
        FORWARDED(
                "without authentication, this server rejects requests that a proxy has forwarded",
                "use --auth, or trust all clients of the proxy by adding that Host to --allowed-hosts"),
        /** The server may lag behind a cluster that has authentication, so the client should try again. */
        NOT_READY(
                "this server serves only local clients until it knows that authentication is on",
                "try again later, or check its --auth, --allow-unauthenticated and --allowed-hosts");

        private final String reason;
        private final String remedy;

        Rejection(String reason, String remedy) {
            this.reason = reason;
            this.remedy = remedy;
        }

        /** Returns the error for a request with this {@code Host} header, which a proxy may have set. */
        public String message(@Nullable String host) {
            if ((this != FOREIGN_HOST && this != FORWARDED) || host == null || host.length() > HOST_CHARS_MAX) {
                return reason + "; " + remedy;
            }
            return reason + " (" + (this == FORWARDED ? "Host: " + nameOf(host) : host) + "); " + remedy;
        }

        /** Logs the rejection, unless it is transient. */
        public void logTo(RefusalLog log) {
            if (this != NOT_READY) {
                log.warn("rejected a request: " + reason, remedy);
            }
        }
    }

    /** Selects the connections that are served without authentication, by the addresses of their two ends. */
    @FunctionalInterface
    public interface Clients {
        Clients ALL = (client, server) -> true;
        Clients LOOPBACK = (client, server) -> client.isLoopbackAddress();

        /**
         * For a server that listens on a single address, which is also the source of its machine's own connections. This
         * does not suit a wildcard address: the port forwarder of a rootless container connects in the same way.
         */
        Clients SAME_MACHINE = (client, server) -> client.isLoopbackAddress() || client.equals(server);

        boolean includes(InetAddress client, InetAddress server);
    }

    private final Clients clients;
    private final @Nullable Set<String> hosts;
    private final @Nullable Set<String> proxyHosts;
    private final BooleanSupplier authenticatesClients;
    private final BooleanSupplier isReady;

    /**
     * Creates the check.
     *
     * @param names the host names that are served besides localhost and IP addresses, or null for all
     * @param proxyNames the names and addresses in {@code Host} for which forwarded requests are served, or null for all
     * @param authenticatesClients returns whether authentication is in effect, by this server's own state
     * @param isReady returns whether that state is current
     */
    public ProtectedMode(
            Clients clients,
            @Nullable Collection<String> names,
            @Nullable Collection<String> proxyNames,
            BooleanSupplier authenticatesClients,
            BooleanSupplier isReady) {
        this.clients = clients;
        this.hosts = normalized(names);
        this.proxyHosts = normalized(proxyNames);
        this.authenticatesClients = authenticatesClients;
        this.isReady = isReady;
    }

    private static @Nullable Set<String> normalized(@Nullable Collection<String> names) {
        return names == null ? null : names.stream().map(ProtectedMode::nameOf).collect(Collectors.toSet());
    }

    /** Returns whether a connection from {@code client} to {@code server} is served without authentication. */
    public boolean admits(@Nullable SocketAddress client, @Nullable SocketAddress server) {
        return client instanceof InetSocketAddress from
                && server instanceof InetSocketAddress to
                && clients.includes(from.getAddress(), to.getAddress());
    }

    /**
     * Returns why a request is rejected, or null if it is served.
     *
     * @param isAdmitted the result of {@link #admits} for its connection
     * @param host its {@code Host} header, or null if it has none, which a browser always sends
     * @param hasHeader returns whether it has a header
     */
    public @Nullable Rejection check(boolean isAdmitted, @Nullable String host, Predicate<CharSequence> hasHeader) {
        Rejection rejection = authenticatesClients.getAsBoolean() ? null : unauthenticated(isAdmitted, host, hasHeader);
        if (rejection == null) {
            return null;
        }
        if (!isReady.getAsBoolean()) {
            return Rejection.NOT_READY;
        }
        // The server may have caught up since the first check.
        return authenticatesClients.getAsBoolean() ? null : rejection;
    }

    private @Nullable Rejection unauthenticated(
            boolean isAdmitted, @Nullable String host, Predicate<CharSequence> hasHeader) {
        if (!isAdmitted) {
            return Rejection.REMOTE_CLIENT;
        }
        if (host != null && !isOwn(host)) {
            return Rejection.FOREIGN_HOST;
        }
        for (AsciiString name : PROXY_HEADERS) {
            if (hasHeader.test(name)) {
                return allowsProxy(host) ? null : Rejection.FORWARDED;
            }
        }
        return null;
    }

    /** A gRPC call has no {@code Host}, so any allowed name admits its proxy. */
    private boolean allowsProxy(@Nullable String host) {
        return proxyHosts == null || (host == null ? !proxyHosts.isEmpty() : proxyHosts.contains(nameOf(host)));
    }

    private boolean isOwn(String host) {
        if (hosts == null || isAddress(host)) {
            return true;
        }
        String name = nameOf(host);
        // Nobody can register a name below localhost (RFC 6761, section 6.3).
        return name.equals("localhost") || name.endsWith(".localhost") || hosts.contains(name);
    }

    /** Returns whether a browser would take the host for an IP address, which involves no DNS. */
    private static boolean isAddress(String host) {
        for (int i = 0; i < host.length() && host.charAt(i) != ':'; i++) {
            char c = host.charAt(i);
            if (c != '.' && (c < '0' || c > '9')) {
                return host.charAt(0) == '[';
            }
        }
        return true;
    }

    /** Returns the name in lower case, without a port and a final dot. */
    private static String nameOf(String host) {
        int port = host.indexOf(':', host.startsWith("[") ? host.indexOf(']') : 0);
        String name = (port < 0 ? host : host.substring(0, port)).toLowerCase(Locale.ROOT);
        return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    }
}
