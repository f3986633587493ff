package io.balsa.transport;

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
 * What a transport needs to know.
 *
 * @param clusterId the name that all servers of the cluster share; another one is refused
 * @param dataDirectoryId drawn when this server's data directory was created
 * @param raftAddress where the peers reach this server, host and port
 * @param httpUrl where this server's HTTP API is reached; told to the peers
 * @param bind where to listen; port 0 picks a free one
 * @param peers where the other servers listen that are to be met before the membership is known; host names are resolved at each attempt to connect. An entry for {@code
 *     self} is ignored
 * @param firstAddresses what the cluster's first membership said of them; empty when it is not known
 * @param commandVersion the newest version of commands that this server knows; told to the peers
 */
public record TransportConfig(
        NodeId self,
        String clusterId,
        String dataDirectoryId,
        String raftAddress,
        String httpUrl,
        HostAndPort bind,
        SortedMap<NodeId, HostAndPort> peers,
        Map<NodeId, String> firstAddresses,
        int commandVersion) {
    /** Hosts to listen on, not to dial. */
    private static final Set<String> EVERYWHERE = Set.of("0.0.0.0", "::", "[::]");

    /**
     * Returns the addresses to dial for a member, in order. An address in {@link #peers} replaces the one in the
     * membership: this data directory may be a copy, whose membership leads to the original cluster. Only if the member
     * is known to have moved away from that address does the membership come first.
     *
     * <p>The address that the member itself reports comes last, because it may be reachable only from its own machine.
     *
     * @param heard as the member's last hello says; null: it was not heard from
     * @param isOutdated whether this server has seen the member leave its address in {@link #peers}
     */
    List<HostAndPort> dialled(Member member, @Nullable String heard, boolean isOutdated) {
        Set<HostAndPort> places = new LinkedHashSet<>();
        HostAndPort told = peers.get(member.id());
        String first = firstAddresses.get(member.id());
        if (told == null || isOutdated || told.toString().equals(first)) {
            add(places, parse(member.address()));
        }
        add(places, told);
        // If a founder never moved, the operator has overridden its address on purpose, for example with a proxy.
        if (heard != null && !(heard.equals(first) && heard.equals(member.address()))) {
            add(places, parse(heard));
        }
        return List.copyOf(places);
    }

    private static void add(Set<HostAndPort> places, @Nullable HostAndPort place) {
        if (place != null) {
            places.add(place);
        }
    }

    /** Null: nobody can be reached there. */
    static @Nullable HostAndPort parse(String authority) {
        HostAndPort address = HostAndPort.parseAuthority(authority, -1);
        return address == null || address.port() <= 0 || EVERYWHERE.contains(address.host()) ? null : address;
    }

    public TransportConfig {
        TreeMap<NodeId, HostAndPort> others = new TreeMap<>(peers);
        others.remove(self);
        peers = Collections.unmodifiableSortedMap(others);
        firstAddresses = Collections.unmodifiableSortedMap(new TreeMap<>(firstAddresses));
    }
}
