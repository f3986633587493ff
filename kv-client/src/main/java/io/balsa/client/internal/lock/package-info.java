/** Locks. {@code Locks} starts a {@code LockAcquisition}, which queues a lease and yields a {@code HeldLock}. */
@NullMarked
package io.balsa.client.internal.lock;

import org.jspecify.annotations.NullMarked;
