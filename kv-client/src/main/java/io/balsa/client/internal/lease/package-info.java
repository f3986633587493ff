/**
 * Leases. {@code Leases} grants and tracks them, each {@code RenewingLease} renews itself and detects its loss, and
 * {@code LeaseRevoker} revokes it after it is closed.
 */
@NullMarked
package io.balsa.client.internal.lease;

import org.jspecify.annotations.NullMarked;
