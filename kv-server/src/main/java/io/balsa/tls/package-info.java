/**
 * TLS 1.2 and 1.3 for the client and peer ports. A {@link io.balsa.tls.TlsPort} transparently encrypts one port's
 * inbound and outbound connections.
 *
 * <ul>
 *   <li>{@code CertificateReloader} polls the PEM files every two seconds, which also detects renames and the symbolic
 *       link swaps of Kubernetes. Invalid files are logged once, and the current certificates stay in use.
 *   <li>Without PEM files, {@code RaftKey} derives the peer port's certificate from the operator token.
 *   <li>New certificates affect only new handshakes.
 *   <li>{@code PeerTrust} verifies the remote certificate. Its errors name the certificate and the cause; the remote
 *       end learns only that it was rejected.
 *   <li>{@code TlsDetector} distinguishes a handshake from HTTP (a letter) and peer frames (a zero) by the first byte.
 *   <li>Signing and verification run on dedicated threads, so that they do not delay heartbeats.
 * </ul>
 */
@NullMarked
package io.balsa.tls;

import org.jspecify.annotations.NullMarked;
