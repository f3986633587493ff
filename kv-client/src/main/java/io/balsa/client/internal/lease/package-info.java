/**
 * Leases. {@code Leases} grants and tracks them, each {@code RenewingLease} renews itself and detects its loss, and
 * {@code LeaseRevoker} revokes it after it is closed. A {@code Waiter} blocks a thread that requests or uses one.
 */
@NullMarked
package io.balsa.client.internal.lease;

import org.jspecify.annotations.NullMarked;
