/**
 * The replicated state machine: keys, revisions, conditions. Pure: no clock, thread, disk, network or randomness.
 *
 * <p><b>A write.</b> The edge makes a {@link io.balsa.kv.Command}; {@link io.balsa.kv.codec.CommandCodec} makes it bytes, which
 * travel in the log. On every server {@link io.balsa.kv.machine.KvStateMachine#apply} reads them back, in the log's order, changes
 * the {@link io.balsa.kv.State} and answers with an {@link io.balsa.kv.Outcome}. All that a command decides on (a
 * condition, an idempotency key, the size of a range) is looked at then and not before, so that every server decides
 * alike.
 *
 * <p><b>Revisions.</b> One counter for the whole store, one more for each entry that changes a key; all keys that a
 * range delete removes go at one revision. A delete of nothing, a failed condition and a refused command leave it where
 * it is. A key carries the revision that created it, the one that last changed it, and its version: how often it was put
 * since it was created.
 *
 * <p><b>Transactions.</b> The operations of a {@link io.balsa.kv.Command.Txn} work on a draft. It becomes the state when all of them
 * have gone well, at one revision ({@link io.balsa.kv.machine.Transactions}).
 *
 * <p><b>Leases and locks.</b> A lease ends after its time to live, and its keys with it ({@link io.balsa.kv.machine.LeaseTable}). A lock is a
 * queue of leases ({@link io.balsa.kv.machine.LockTable}). No clock is read for that: the leader says in the log how much time has passed.
 *
 * <p><b>Exactly once.</b> A {@link io.balsa.kv.Command.Once} leaves a record with its outcome. A second one with the same
 * id and the same bytes gets that outcome and nothing is applied; with other bytes it is refused. Failures are outcomes,
 * too: a retry does not get a second chance at its condition. The records are bounded, and the oldest are forgotten
 * first ({@link io.balsa.kv.machine.IdempotencyTable}).
 *
 * <p><b>A read.</b> A {@link io.balsa.kv.Query} is not in the log. It is answered from the state as it is; that this is
 * recent enough is the concern of whoever asks.
 *
 * <p><b>Where things are.</b> The state is an ordered map of bytes; {@link io.balsa.kv.machine.Tables} draws what is laid out in
 * it, {@link io.balsa.kv.machine.PageReader} walks it. It holds nothing that does not follow from the log, so
 * {@link io.balsa.kv.machine.KvStateMachine#stateHash} is the same on all servers that have applied the same entries.
 *
 * <p><b>Caveats.</b> Servers of two versions must agree on every command they apply: a new kind of command, or another
 * limit in this package, needs all servers upgraded before the first one is proposed. A forgotten idempotency key is as
 * good as new: a retry must come while its record is among the newest {@value
 * io.balsa.kv.machine.KvStateMachine#IDEMPOTENCY_RECORDS_MAX}.
 */
@NullMarked
package io.balsa.kv;

import org.jspecify.annotations.NullMarked;
