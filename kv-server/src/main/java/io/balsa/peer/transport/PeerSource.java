package io.balsa.peer.transport;

import io.vertx.core.net.HostAndPort;
import org.jspecify.annotations.Nullable;

/**
 * The origin of a peer's accepted connection. It stands in for the peer's host name while DNS still has an old address,
 * or none.
 *
 * @param ip the connection's source address
 * @param hello identifies the only process that may respond at that address
 */
record PeerSource(String ip, Hello hello) {
    /**
     * Returns the address to dial instead of {@code address}, or null unless that is a host name which the peer
     * advertises. Any other address may be that of a proxy, which must not be bypassed.
     */
    @Nullable
    HostAndPort substituteFor(HostAndPort address) {
        return !Dialler.isIpAddress(address.host()) && address.equals(TransportConfig.parse(hello.raftAddress()))
                ? HostAndPort.create(ip, address.port())
                : null;
    }
}
