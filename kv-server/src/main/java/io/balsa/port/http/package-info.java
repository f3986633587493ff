/**
 * The HTTP API. Each feature has a service in a subpackage, and {@link io.balsa.port.http.Api} registers them all.
 *
 * <p>A service declares its routes with their permissions and parameters. Its handler parses the request, builds a
 * command or query, and passes it to {@link io.balsa.port.http.support.NodeGateway} together with a responder. Each event
 * loop has its own service instances, so they need no locks. A new route also belongs in {@code openapi.yaml}, a
 * contract test and the limits suite.
 *
 * <ul>
 *   <li>Nothing is proposed until the complete request has been received and validated.
 *   <li>Unknown input is rejected, never ignored, because the caller may rely on it as a safeguard.
 *   <li>Every error states whether the write was not applied or has an unknown outcome; see
 *       {@link io.balsa.port.http.support.Problems}.
 *   <li>Services never block. The node replies on the Raft thread, and {@link io.balsa.port.http.server.Exchange#resume}
 *       continues on the event loop.
 * </ul>
 */
@NullMarked
package io.balsa.port.http;

import org.jspecify.annotations.NullMarked;
