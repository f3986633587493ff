/**
 * The peer transport: binary frames over TCP, with one connection per direction.
 *
 * <p>Each server sends on the connections that it opens ({@link PeerConnection}) and receives on those that it accepts
 * ({@link Acceptor}). Each connection therefore has one owner that reconnects it, and there are no duplicates to
 * resolve.
 *
 * <pre>
 *   n1                                                         n2
 *   PeerConnection(n2) ── hello, messages, pings, requests ──▶ Acceptor
 *                      ◀─ hello, pongs, responses ────────────
 *   Acceptor           ◀─ hello, messages, pings, requests ─── PeerConnection(n1)
 *                      ── hello, pongs, responses ───────────▶
 * </pre>
 *
 * <p>Both ends first send a {@link Hello}, which checks the cluster id, protocol version and server id, and identifies
 * the process ({@link IdentityClaims}). Raft messages follow in {@link Frame}s ({@link MessageCodec}). Raft handles
 * retransmission, so a message that cannot be sent is dropped and counted ({@link TransportStats}). A slow or
 * unreachable peer never delays Raft or other peers: {@link TcpTransport#send} writes what the sockets accept and keeps
 * the rest in bounded queues ({@link Outbox}). One event loop runs both the transport and Raft, and owns all mutable
 * state unless noted otherwise.
 *
 * <p>TCP takes minutes to detect a partition and backs off exponentially. The connecting side therefore sends pings and
 * reconnects if they time out, so servers communicate again within two seconds after a partition heals.
 */
@NullMarked
package io.balsa.peer.transport;

import org.jspecify.annotations.NullMarked;
