package io.balsa.testkit;

import io.balsa.process.Ports;
import io.balsa.process.TcpProxy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The Raft addresses of a {@link ProcessCluster}, and the proxies between its servers. */
public final class RaftNetwork {
    /** How the initial members reach each other. */
    public enum Layout {
        DIRECT,
        /** Each server has its own loopback address, and so appears to be on its own host. */
        SEPARATE_HOSTS,
        /** Each connection from one server to another passes through the proxy of that pair. */
        PROXY_PER_LINK,
        /** All connections to a server pass through its proxy, whose address it advertises. */
        PROXY_PER_SERVER
    }

    private record Address(String host, int port) {
        static Address local(int port) {
            return new Address("127.0.0.1", port);
        }

        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    private final Layout layout;
    private final List<String> members;
    private final Map<String, Address> addresses = new HashMap<>();

    /** Keyed by the destination, or by source and destination, as in {@code n1>n2}. */
    private final Map<String, TcpProxy> proxies = new HashMap<>();

    RaftNetwork(Layout layout, List<String> members) throws IOException {
        this.layout = layout;
        this.members = members;
        int sharedPort = layout == Layout.SEPARATE_HOSTS ? Ports.free() : 0;
        for (String to : members) {
            Address address = layout == Layout.SEPARATE_HOSTS
                    ? new Address("127.0.0." + (addresses.size() + 1), sharedPort)
                    : Address.local(Ports.free());
            addresses.put(to, address);
            if (layout == Layout.PROXY_PER_SERVER) {
                proxies.put(to, new TcpProxy(Ports.free(), address.port()));
            }
            for (String from : members) {
                if (layout == Layout.PROXY_PER_LINK && !from.equals(to)) {
                    proxies.put(from + ">" + to, new TcpProxy(Ports.free(), address.port()));
                }
            }
        }
    }

    /** Returns the options with which an initial member finds the others, and they find it. */
    List<String> memberOptions(String id) throws IOException {
        List<String> peers =
                members.stream().map(peer -> peer + "=" + dialled(id, peer)).toList();
        List<String> options = new ArrayList<>(List.of("--peers", String.join(",", peers)));
        switch (layout) {
            case DIRECT, SEPARATE_HOSTS -> {}
            // An unused port, so that peers cannot bypass the proxies.
            case PROXY_PER_LINK -> options.add("--advertise-raft=" + Address.local(Ports.free()));
            case PROXY_PER_SERVER -> options.add("--advertise-raft=" + dialled(id, id));
        }
        return options;
    }

    private String dialled(String from, String to) {
        TcpProxy proxy = proxies.getOrDefault(from + ">" + to, proxies.get(to));
        return proxy == null ? address(to) : Address.local(proxy.port()).toString();
    }

    /** Returns the address on which a server listens. */
    public String address(String id) {
        return Objects.requireNonNull(addresses.get(id), id).toString();
    }

    /** Assigns an address to a server that has none. */
    void add(String id) throws IOException {
        if (!addresses.containsKey(id)) {
            move(id);
        }
    }

    /** Assigns a new address, which the next {@link ProcessCluster#startAnother} with this ID uses. */
    public void move(String id) throws IOException {
        addresses.put(id, Address.local(Ports.free()));
    }

    /** Blocks traffic from {@code from} to {@code to}. Transport-level replies on that connection still arrive. */
    public void cut(ServerProcess from, ServerProcess to) {
        proxy(from.id() + ">" + to.id()).cut(TcpProxy.Direction.FORWARD);
    }

    /** Delays each block of data on the connections to a server. */
    public void delay(ServerProcess to, long millis) {
        proxy(to.id()).delay(millis);
    }

    /** Ends every {@link #cut}. */
    public void heal() {
        proxies.values().forEach(TcpProxy::heal);
    }

    private TcpProxy proxy(String key) {
        return Objects.requireNonNull(proxies.get(key), () -> layout + " has no proxy for " + key);
    }

    void close() {
        proxies.values().forEach(TcpProxy::close);
    }
}
