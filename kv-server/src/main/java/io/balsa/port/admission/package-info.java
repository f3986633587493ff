/**
 * The rules that the native port and the etcd port share: who is admitted, how much memory clients may occupy, how long
 * they may stall, which requests {@link io.balsa.port.admission.ProtectedMode} and the cross-site check reject, and what is
 * audited. Start with
 * {@link io.balsa.port.admission.Budgets}.
 *
 * <p>Everything that a server holds for a client has an owner. It is either cut to a small bound where it enters, or
 * charged to a budget until it is released. While a budget is scarce, clients that hold a part of it without making
 * progress lose it. {@code docs/internals/flow-control.md} lists every stage with its test.
 */
@NullMarked
package io.balsa.port.admission;

import org.jspecify.annotations.NullMarked;
