/**
 * TLS 1.2 and 1.3 for both ports of a server. A {@link io.balsa.tls.TlsPort} belongs to one port, and puts TLS in front of the
 * connections that the port accepts and opens; what is behind it notices nothing.
 *
 * <pre>
 *   PEM files ─▶ PemFile ─▶ Credentials ─▶ Contexts ─▶ TlsPort ─▶ TlsDetector, then Netty's SslHandler
 *               (as read)   (checked)      (for new      (which is which)
 *                  ▲                        handshakes)
 *                  └── Renewal looks every two seconds
 * </pre>
 *
 * <ul>
 *   <li>The files are read again and again, and not watched: that also notices a rename, and a symbolic link to another
 *       directory, as Kubernetes changes them. What cannot be used is said once, and what is in use stays.
 *   <li>Connections that stand keep the keys that they have agreed on. Only new handshakes see the new certificates.
 *   <li>Who the other end may be is decided by {@link io.balsa.tls.PeerTrust}, whose refusals name the certificate and the cause.
 *       The other end is only told that it was refused.
 *   <li>The first byte tells a handshake, {@value io.balsa.tls.TlsDetector#HANDSHAKE}, from a request of HTTP, which begins with a letter, and from a
 *       frame of a server, which begins with a zero.
 *   <li>The slow parts of a handshake, to sign and to check, are done on threads of their own: an event loop that waited for them would
 *       keep heartbeats waiting.
 * </ul>
 */
@NullMarked
package io.balsa.tls;

import org.jspecify.annotations.NullMarked;
