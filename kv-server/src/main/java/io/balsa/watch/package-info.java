/**
 * Watches: who wants to hear of changes gets them in order, once, complete, and never a torn revision.
 *
 * <p>Raft's thread writes each change into the {@link io.balsa.kv.machine.ChangeLog} and wakes the event loops that have watches, once a turn,
 * through {@link io.balsa.watch.Watches}. All else happens there, in a {@link io.balsa.watch.WatchLoop}: it reads the changes once for all
 * watches that are up to date, finds who wants them, and tells them. A watch whose client does not take what it is told
 * stands still and keeps nothing but its place in the log. Once the client takes more it reads on from there, by itself, until it has
 * caught up. Where the log has forgotten that place it says so, and begins anew.
 */
@NullMarked
package io.balsa.watch;

import org.jspecify.annotations.NullMarked;
