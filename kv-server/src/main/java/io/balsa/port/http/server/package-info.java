/**
 * An HTTP/1.1 server that is independent of the API. An {@link io.balsa.port.http.server.HttpServer} serves a
 * {@link io.balsa.port.http.server.Service}, which registers {@link io.balsa.port.http.server.Routes}.
 *
 * <p>Each request is an {@link io.balsa.port.http.server.Exchange} with a {@link io.balsa.port.http.server.Response}, handled on the event loop
 * of its connection:
 *
 * <pre>
 * bytes ─▶ StrictDecoder ─▶ Connection ─▶ Exchange.route ─▶ the route's handler ─▶ others, on any thread
 *          (folds, lengths)  (what may     (header, path,                                │
 *                             go on side    query: or 400,                               │ Exchange.resume
 *                             by side)      404, 405)                                    ▼
 * bytes ◀─ Connection ◀─ Response.send ◀─ JsonBuffer ◀─ what was given to resume ◀─ ReplyQueue
 *          (in order)
 * </pre>
 *
 * <ul>
 *   <li>Unknown input is rejected, never ignored, because the caller may rely on it as a safeguard.
 *   <li>Every error is a {@link io.balsa.port.http.server.Problem} that states whether the write was not applied or has an unknown
 *       outcome.
 *   <li>Every buffer, connection and wait is bounded by {@link io.balsa.port.http.server.HttpConfig} or
 *       {@link io.balsa.port.http.server.Limits}.
 *   <li>Paths and queries are decoded from the raw bytes, because path normalization would merge different keys.
 *   <li>Only {@code VertxCodec} uses internal Vert.x classes directly.
 *   <li>{@code ReplyQueue} passes all replies of one Raft turn to an event loop with a single wake-up.
 * </ul>
 */
@NullMarked
package io.balsa.port.http.server;

import org.jspecify.annotations.NullMarked;
