/**
 * The Java client for Balsa. Start with {@link BalsaClient}.
 *
 * <p>The client makes three guarantees:
 *
 * <ol>
 *   <li><b>Failures state their outcome.</b> A failed write throws {@link NotAppliedException} if it certainly had no
 *       effect, and {@link UnknownOutcomeException} in every other case.
 *   <li><b>Every call has a deadline.</b> It is enforced even if all servers are down or unresponsive. The exception
 *       lists each endpoint that was tried, with its last error.
 *   <li><b>Retries never apply a write twice.</b> Reads are always retried. A write is retried only if it was certainly
 *       not applied, or if it has an idempotency key or a {@linkplain ClientBuilder#writeSessions write session}, as
 *       writes to keys do by default. A precondition alone is not sufficient, because a retried
 *       compare-and-set could fail on the revision written by its own first attempt.
 * </ol>
 *
 * <p>Concurrent single-key calls are batched automatically. Each keeps its own deadline, retries and outcome.
 *
 * <p>If the leader is unknown, the client queries all servers in parallel before it sends a write. If the leader
 * becomes unresponsive and a new one is elected, retryable calls move to the new leader. Other writes that were already
 * sent fail with an unknown outcome.
 *
 * <p>The client tries every address of a host name, and resolves the name again if none accepts a connection. It skips
 * endpoints that fail TLS verification or are not Balsa servers. Authentication and permission errors are not retried,
 * unless the token file contains a new token.
 *
 * <p>Watches, leases and locks survive server failures: see {@link BalsaClient#watch}, {@link Lease} and {@link Held}.
 *
 * <p>Unless a parameter is documented to accept null, passing null causes a {@link NullPointerException}.
 */
@NullMarked
package io.balsa.client;

import org.jspecify.annotations.NullMarked;
