/**
 * The Java client of Balsa: HTTP and JSON, on Netty and Jackson's streaming parser.
 *
 * <p>Three promises, in the order of their weight:
 *
 * <ol>
 *   <li><b>It says what may be concluded.</b> A write that failed ends as {@link NotAppliedException} (it did not and
 *       will not happen) or as {@link UnknownOutcomeException} (it may have, or may yet). The two are never confused:
 *       whatever is not certain counts as unknown.
 *   <li><b>It ends.</b> Every call has a deadline, kept also when every server is down or swallows packets; the
 *       exception then names each endpoint that was tried and what it said last.
 *   <li><b>It never applies a write twice behind your back.</b> Reads are repeated freely. A write is repeated when the
 *       answer or the failure proves that it was not applied; after an unknown outcome only when the call carries an
 *       {@code Idempotency-Key}, by which the servers recognise it. A condition alone is no licence: a repeated
 *       compare-and-set may fail on the revision that its own first try wrote.
 * </ol>
 *
 * <p>Calls on single keys that are started while a request is under way go together in the next one. Each keeps its own
 * deadline, repetition and outcome.
 *
 * <p>A paused or partitioned server keeps its connections and answers nothing. So a client that knows no leader asks all servers
 * at once who leads before it sends a write. When a server falls silent later, the client stops waiting for it as soon as another
 * server says that it leads: calls that may be repeated go there, a plain write ends as unknown.
 *
 * <p>All addresses of a host name are tried. When none accepts a connection, the name is looked up again.
 *
 * <p>With {@code https} endpoints the client speaks TLS. A server with which there can be none, since its certificate is bad for example, is
 * passed over like one that is no Balsa server, and the exception says why.
 *
 * <p>A client shows its token with every request, and nowhere else. Servers that do not know it, or forbid something, are taken at their word:
 * the call, watch or lease ends, unless the token's file has a new one by then.
 *
 * <p>A watch is no call: it has no deadline and goes from server to server until it is closed. Nothing it tells is missed, repeated or
 * torn, or {@link WatchListener#reset} says so.
 *
 * <p>A lease is no call either: it is renewed whatever fails, until it is closed, or until so much of its time has passed that it counts as
 * lost. That is final.
 *
 * <p>A lock is a place in a queue, and that place is a lease: it is kept alive while the client waits, and whoever gives up ends it.
 *
 * <p>Reading order: {@link BalsaClient} is the door, and inherits what is about keys from {@code KeysClient}. {@code Invocation} is one call on its way through attempts,
 * redirects and back-off, and decides in one place what may be repeated; {@code Outcome} turns one answer into what it
 * proves. {@code Endpoints} remembers who leads, {@code LeaderSearch} finds the leader, {@code LeaderMonitor} notices when it falls silent.
 * {@code RequestTarget} writes keys into URLs, {@code Responses} reads the JSON. {@code BatchLane} decides what goes
 * together, {@code BatchedExchange} is one call's part in that. {@code HttpTransport} is the seam below:
 * {@code NettyTransport} implements it, with {@code ConnectionPool} to each server that a {@code Connector} makes, by a {@code TlsHandshake} with what {@code Tls} knows if they are to be safe;
 * {@code TokenTransport} puts the token of {@code TokenSource} on top. Of watches, {@code
 * WatchCursor} knows what was told, {@code WatchSession} finds servers, and {@code NettyStream} reads no faster than the listener takes.
 */
@NullMarked
package io.balsa.client;

import org.jspecify.annotations.NullMarked;
