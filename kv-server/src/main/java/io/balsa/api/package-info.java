/**
 * What Balsa serves over HTTP, one service a feature: {@link io.balsa.api.Api} names them all.
 *
 * <p>A service registers its routes, each with its parameters, and answers their requests. It is made anew for each event loop, so
 * it needs no locks. To add a route, add it to its service's {@code register}, to {@code openapi.yaml}, and to a contract test;
 * counting, timing, limits of the connection and errors come from {@link io.balsa.http}.
 *
 * <p>Rules that hold for all of them:
 *
 * <ul>
 *   <li>Nothing is proposed before the whole request has arrived and was found good.
 *   <li>What is not understood is refused, never ignored: it might be a safeguard that the caller relies on.
 *   <li>Every error says whether the write took place: not applied, or unknown. Their codes are in {@link io.balsa.api.support.Problems}.
 *   <li>A service does not block. The node replies on Raft's thread; {@link io.balsa.http.Exchange#resume} continues on the event
 *       loop.
 * </ul>
 */
@NullMarked
package io.balsa.api;

import org.jspecify.annotations.NullMarked;
