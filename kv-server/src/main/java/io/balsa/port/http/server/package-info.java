/**
 * Routing, validation and budgets on Vert.x's HTTP/1.1 server, independent of the API. An {@link io.balsa.port.http.server.HttpServer} serves a
 * {@link io.balsa.port.http.server.Service}, which registers {@link io.balsa.port.http.server.Routes}.
 *
 * <p>Each request is an {@link io.balsa.port.http.server.Exchange} with a {@link io.balsa.port.http.server.Response}, handled on the event loop
 * of its connection:
 *
 * <pre>
 * Vert.x ─▶ Connection ─▶ Dispatcher ─▶ Exchange.route ─▶ the route's handler ─▶ others, on any thread
 *           (budgets)     (reserve,     (headers, path,                                │
 *                          shutdown)     query: or 400,                                │ Exchange.resume
 *                                        404, 405)                                     ▼
 * Vert.x ◀─ Connection ◀─ Response.send ◀─ JsonBuffer ◀─ what was given to resume ◀─ ReplyQueue
 * </pre>
 *
 * <ul>
 *   <li>Unknown input is rejected, never ignored, because the caller may rely on it as a safeguard.
 *   <li>Every error is a {@link io.balsa.port.http.server.Problem} that states whether the write was not applied or has an unknown
 *       outcome.
 *   <li>Every buffer, connection and wait is bounded by {@link io.balsa.port.http.server.HttpConfig} or
 *       {@link io.balsa.port.http.server.Limits}.
 *   <li>Paths and queries are decoded from the raw bytes, because path normalization would merge different keys.
 *   <li>{@code RequestFilter}, {@code PacedWrites} and {@code DeferredFlush} are Netty handlers, for what Vert.x's API
 *       does not offer.
 *   <li>{@code ReplyQueue} passes all replies of one Raft turn to an event loop with a single wake-up.
 * </ul>
 */
@NullMarked
package io.balsa.port.http.server;

import org.jspecify.annotations.NullMarked;
