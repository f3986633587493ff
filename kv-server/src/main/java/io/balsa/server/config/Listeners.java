package io.balsa.server.config;

import io.balsa.tls.TlsConfig;
import io.vertx.core.net.HostAndPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A server's listen and advertised addresses for clients and peers. For port 0, a free port is picked here, so that it
 * can be advertised, and a socket reserves it until just before the server listens on it.
 */
public final class Listeners implements AutoCloseable {
    /** Matches the wildcard addresses {@code 0.0.0.0} and {@code [::]}. */
    private static final Pattern WILDCARD = Pattern.compile("[0.]+|\\[[0:.]+]");

    private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\..*|\\[::1]");

    private static final Pattern URL_HOST = Pattern.compile("^(?:\\w+://)?(\\[[^]]*]|[^:/]*).*");

    private final List<Socket> reservations = new ArrayList<>();
    private final HostAndPort http;
    private final HostAndPort raft;
    private final HostAndPort raftAddress;
    private final String httpUrl;
    private final @Nullable HostAndPort etcd;

    public Listeners(ServerConfig config) throws IOException {
        try {
            http = reservePort(config.addresses().http());
            raft = reservePort(config.addresses().raft());
            HostAndPort etcdAddress = config.addresses().etcdAddress();
            etcd = etcdAddress == null ? null : reservePort(etcdAddress);
        } catch (IOException failure) {
            close();
            throw failure;
        }
        HostAndPort advertised = config.addresses().advertisedRaft();
        raftAddress = advertised.port() == 0 ? HostAndPort.create(advertised.host(), raft.port()) : advertised;
        httpUrl = httpUrl(config, http.port());
    }

    /**
     * Returns whether clients must use TLS. If TLS is only optional, the server advertises {@code http://} URLs,
     * because some clients may not support TLS.
     */
    public static boolean isHttpsOnly(ServerConfig config) {
        TlsConfig tls = config.tls().http();
        return tls != null && !tls.optional();
    }

    /** Replaces port 0 with a free port, and reserves it with a bound socket. */
    private HostAndPort reservePort(HostAndPort address) throws IOException {
        if (address.port() != 0) {
            return address;
        }
        Socket socket = new Socket();
        reservations.add(socket);
        try {
            socket.bind(new InetSocketAddress(address.host(), 0));
        } catch (IOException failure) {
            throw new IOException("cannot listen on " + address + ": " + failure.getMessage(), failure);
        }
        return HostAndPort.create(address.host(), socket.getLocalPort());
    }

    public static boolean isLoopback(HostAndPort address) {
        return LOOPBACK.matcher(address.host()).matches();
    }

    public static boolean isWildcard(HostAndPort address) {
        return WILDCARD.matcher(address.host()).matches();
    }

    public HostAndPort http() {
        return http;
    }

    public HostAndPort raft() {
        return raft;
    }

    /** Returns where etcd clients are served, or null if that port is off. */
    public @Nullable HostAndPort etcd() {
        return etcd;
    }

    /** Returns the address that is advertised to other servers. */
    public HostAndPort raftAddress() {
        return raftAddress;
    }

    /** Returns the URL that is advertised to clients, such as {@code http://10.0.0.4:8081}. */
    public String httpUrl() {
        return httpUrl;
    }

    /** Returns the URL to advertise to clients. A wildcard listen address is replaced by the advertised Raft host. */
    public static String httpUrl(ServerConfig config, int port) {
        ServerConfig.Addresses addresses = config.addresses();
        String url = addresses.httpUrl();
        String host = (isWildcard(addresses.http()) ? addresses.advertisedRaft() : addresses.http()).host();
        return url != null ? url : (isHttpsOnly(config) ? "https://" : "http://") + host + ":" + port;
    }

    /** Returns the URL for etcd clients. By default it has the host of the advertised HTTP URL. */
    public static String etcdUrl(ServerConfig config, int port) {
        String url = config.addresses().etcd().url();
        if (url != null) {
            return url;
        }
        String host = hostOf(httpUrl(config, port));
        return (isHttpsOnly(config) ? "https://" : "http://") + host + ":" + port;
    }

    /** Returns the host of a URL. An IPv6 address keeps its brackets. */
    public static String hostOf(String url) {
        return URL_HOST.matcher(url).replaceFirst("$1");
    }

    /** Releases any reservation of this port. Call it before listening, because an address can be bound only once. */
    public void release(HostAndPort address) throws IOException {
        for (Socket socket : reservations) {
            if (socket.getLocalPort() == address.port()) {
                socket.close();
            }
        }
    }

    /** Releases the reserved ports. */
    @Override
    public void close() throws IOException {
        for (Socket socket : reservations) {
            socket.close();
        }
        reservations.clear();
    }
}
