/**
 * Locks. {@code Locks} runs a {@code LockAcquisition}, which queues a lease and yields a {@code HeldLock}. It waits with a
 * {@code SharedWait}, as does the {@code PrefixWait} of the recipes.
 */
@NullMarked
package io.balsa.client.internal.lock;

import org.jspecify.annotations.NullMarked;
