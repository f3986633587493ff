/**
 * Delivers changes to watchers in order, exactly once and in complete revisions.
 *
 * <p>The Raft thread appends each change to the {@link io.balsa.kv.machine.ChangeLog} and, once per iteration of the
 * Raft loop, wakes the event loops through {@link io.balsa.port.watch.Watches}. On each of them, a
 * {@link io.balsa.port.watch.WatchLoop} reads the changes once for all up-to-date watches. A watch with a slow client keeps
 * only its position in the log and catches up separately. If that position has been overwritten,
 * {@link io.balsa.port.watch.HistoryReplays} serves the watch from the stored history until it reaches the log again. If
 * neither has the position, the watch reports this and restarts.
 */
@NullMarked
package io.balsa.port.watch;

import org.jspecify.annotations.NullMarked;
