/**
 * Watches. A {@code WatchSession} reconnects one watch, its {@code WatchCursor} tracks the delivered revisions, and
 * {@code NetChanges} bridges its gaps.
 */
@NullMarked
package io.balsa.client.internal.watch;

import org.jspecify.annotations.NullMarked;
