package io.balsa.peer.transport;

import io.balsa.raft.Member;
import io.balsa.raft.NodeId;
import io.vertx.core.net.HostAndPort;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a transport.
 *
 * @param clusterId the ID that all servers of the cluster share; peers with another ID are rejected
 * @param dataDirectoryId the random ID of this server's data directory
 * @param raftAddress the host and port at which peers reach this server
 * @param httpUrl the URL of this server's HTTP API, which is sent to peers
 * @param bind the listen address; port 0 picks a free port
 * @param peers the configured addresses of the other servers; host names are resolved at each connection attempt, and
 *     an entry for {@code self} is ignored
 * @param initialAddresses the addresses in the cluster's initial membership, or empty if that is unknown
 * @param commandVersion the newest command version that this server supports, which is sent to peers
 */
public record TransportConfig(
        NodeId self,
        String clusterId,
        String dataDirectoryId,
        String raftAddress,
        String httpUrl,
        HostAndPort bind,
        SortedMap<NodeId, HostAndPort> peers,
        Map<NodeId, String> initialAddresses,
        int commandVersion) {
    /** The wildcard addresses, which can be listened on but not dialled. */
    private static final Set<String> WILDCARD_HOSTS = Set.of("0.0.0.0", "::", "[::]");

    /**
     * Returns the addresses to dial for a member, in order.
     *
     * <p>An address configured in {@link #peers} is normally used instead of the one in the Raft membership. The reason
     * is that this data directory may be a copy, whose membership still points to the servers of the original cluster.
     * There are two exceptions, in which the membership's address is tried first: the configured address is just the
     * one with which the cluster was formed, or the member is known to have left it.
     *
     * <p>The address that the member itself advertises comes last, because it may be reachable only from its own
     * machine.
     *
     * @param advertised the address in the member's last handshake, or null if none has arrived
     * @param isOutdated whether this server has seen the member leave its address in {@link #peers}
     */
    List<HostAndPort> addressesToDial(Member member, @Nullable String advertised, boolean isOutdated) {
        Set<HostAndPort> addresses = new LinkedHashSet<>();
        HostAndPort configured = peers.get(member.id());
        String first = initialAddresses.get(member.id());
        if (configured == null || isOutdated || configured.toString().equals(first)) {
            add(addresses, parse(member.address()));
        }
        add(addresses, configured);
        // Skip the advertised address if it is still the member's address from the initial membership. In that case,
        // --peers may name another address on purpose, such as that of a proxy.
        if (advertised != null && !(advertised.equals(first) && advertised.equals(member.address()))) {
            add(addresses, parse(advertised));
        }
        return List.copyOf(addresses);
    }

    private static void add(Set<HostAndPort> addresses, @Nullable HostAndPort address) {
        if (address != null) {
            addresses.add(address);
        }
    }

    /** Parses a host and port. Returns null if the address is invalid or a wildcard, and so cannot be dialled. */
    static @Nullable HostAndPort parse(String authority) {
        HostAndPort address = HostAndPort.parseAuthority(authority, -1);
        return address == null || address.port() <= 0 || WILDCARD_HOSTS.contains(address.host()) ? null : address;
    }

    public TransportConfig {
        TreeMap<NodeId, HostAndPort> others = new TreeMap<>(peers);
        others.remove(self);
        peers = Collections.unmodifiableSortedMap(others);
        initialAddresses = Collections.unmodifiableSortedMap(new TreeMap<>(initialAddresses));
    }
}
