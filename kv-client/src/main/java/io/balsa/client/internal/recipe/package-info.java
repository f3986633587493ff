/**
 * The coordination patterns that are built from locks, leases and watches.
 *
 * <p>{@code Campaign} implements an application's election, and {@code RegisteredKey} a registration; each has a thread.
 * {@code SemaphoreQueue}, {@code ReadWriteQueue} and {@code BarrierParty} run on the caller's thread. In all of them, a
 * {@code Waiter} blocks the thread and retries the requests.
 */
@NullMarked
package io.balsa.client.internal.recipe;

import org.jspecify.annotations.NullMarked;
