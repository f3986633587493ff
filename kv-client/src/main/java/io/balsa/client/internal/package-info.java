/**
 * The client's implementation. These packages are not API: the module does not export them, and they may change in any
 * release.
 *
 * <p>Each package depends only on those in later rows, which {@code ArchitectureTest} enforces:
 *
 * <pre>
 * recipe          elections, registrations, semaphores, read-write locks and barriers
 * assembly        connects and closes the parts of one client
 * lock, cache     the acquisition of locks; cached prefixes
 * lease, watch    the renewal of leases; the reconnection of watches
 * request         builds a call for each operation
 * call            admits, times and retries calls
 * batch           sends attempts, alone or together
 * routing         selects servers, and paces background work
 * write           decides what an attempt proves
 * protocol        encodes requests and parses responses
 * net             connections
 * pem, support    certificates; time, threads and text
 * </pre>
 *
 * <p>From {@code protocol} upward, they also use the public values, exceptions and interfaces, such as {@code Key} and
 * {@code Held}, but no public class that is built on a higher package. A public class passes its hidden state down as an
 * internal value: {@code CallOption} as {@code CallOptions}, {@code Txn} as {@code TxnRequest}, and {@code Watched} as
 * {@code WatchRequest}.
 *
 * <p>This package itself is above the public one. It holds only {@code JsonTxn}, for the {@code balsa} command.
 */
@NullMarked
package io.balsa.client.internal;

import org.jspecify.annotations.NullMarked;
