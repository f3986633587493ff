/**
 * The Java client for Balsa. Start with {@link BalsaClient}.
 *
 * <h2>Index by subject</h2>
 *
 * <dl>
 *   <dt>Connecting
 *   <dd>{@link BalsaClient}, {@link ClientBuilder}, {@link CallOption}, {@link Consistency}
 *   <dt>Keys and values
 *   <dd>{@link Key}, {@link KeyValue}, {@link PutResult}, {@link AppendResult}, {@link ListQuery}, {@link Page},
 *       {@link KeyCount}, {@link Counter}
 *   <dt>Locks
 *   <dd>{@link DistributedLock}, {@link Held}, {@link Holder}, {@link LockInfo}, {@link LockPage},
 *       {@link DistributedReadWriteLock}
 *   <dt>Leader election
 *   <dd>{@link LeaderElection}, {@link Leadership}, {@link HealthCheck}
 *   <dt>Watches and caches
 *   <dd>{@link Watched}, {@link Watch}, {@link WatchListener}, {@link Changes}, {@link Change}, {@link CachedPrefix}
 *   <dt>Leases
 *   <dd>{@link Lease}, {@link LeaseInfo}, {@link LeasePage}, {@link Registration}
 *   <dt>Transactions
 *   <dd>{@link Txn}, {@link TxnCondition}, {@link TxnOperation}, {@link TxnResult}, {@link TxnList}
 *   <dt>Objects as values
 *   <dd>{@link Codec}, {@link TypedKeys}, {@link TypedValue}, {@link TypedCache}, {@link TypedListener},
 *       {@link TypedChange}
 *   <dt>Semaphores and barriers
 *   <dd>{@link Semaphore}, {@link Permit}, {@link Barrier}
 *   <dt>History
 *   <dd>{@link History}, {@link HistoryLimits}, {@link HistoryStatus}, {@link RevisionView}, {@link KeyVersion},
 *       {@link VersionPage}, {@link TimedVersion}, {@link TimedVersionPage}
 *   <dt>Errors
 *   <dd>{@link BalsaException}, {@link NotAppliedException}, {@link UnknownOutcomeException},
 *       {@link PreconditionFailedException}, {@link FenceLostException}, {@link CompactedException},
 *       {@link SpaceQuotaException}, {@link UnauthenticatedException}, {@link ForbiddenException},
 *       {@link UndecodableException}, {@link Attempt}
 *   <dt>Users and permissions
 *   <dd>{@link Access}, {@link AccessStatus}, {@link User}, {@link Role}, {@link Right}, {@link ClusterRight},
 *       {@link NewToken}, {@link TokenInfo}
 *   <dt>Cluster administration
 *   <dd>{@link ClusterStatus}, {@link ServerStatus}, {@link NewMember}, {@link Elections}, {@link ElectionInfo}
 *   <dt>Metrics and tracing
 *   <dd>{@link ClientObserver}, {@link CallObserver}, {@link CallInfo}, {@link LeaseLoss}
 * </dl>
 *
 * <h2>Guarantees</h2>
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
 * <h2>General behavior</h2>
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
