/**
 * How HTTP/1.1 is spoken, whatever is served: a {@link io.balsa.http.HttpServer} serves a {@link io.balsa.http.Service}, which
 * registers {@link io.balsa.http.Routes}.
 *
 * <p>One request is one {@link io.balsa.http.Exchange}. Its life, on the event loop that owns its connection:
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
 * <p>Rules that hold everywhere here:
 *
 * <ul>
 *   <li>What is not understood is refused, never ignored: an unknown parameter might be a safeguard that the caller relies on.
 *   <li>Every error is a {@link io.balsa.http.Problem} and says whether the write took place: not applied, or unknown.
 *   <li>Every buffer, connection and wait has a bound, in {@link io.balsa.http.HttpConfig} or {@link io.balsa.http.Limits}.
 *   <li>What HTTP itself asks for, as proxies, caches and libraries rely on it, has a file each: {@link io.balsa.http.RequestTarget},
 *       {@link io.balsa.http.Accept} and {@link io.balsa.http.CacheControl}.
 *   <li>The path and the query are decoded here, from the bytes as they came: a proxy's or a library's idea of a normal
 *       path would merge different keys.
 *   <li>Only {@link io.balsa.http.VertxInternals} uses Vert.x' internal classes.
 * </ul>
 *
 * <p>Replies come on the Raft thread, many in one turn. {@link io.balsa.http.ReplyQueue} hands all of them to an event
 * loop with one wake-up.
 */
@NullMarked
package io.balsa.http;

import org.jspecify.annotations.NullMarked;
