/** The state machine's data on disk: memtables, checkpoints, segments, the key index and snapshots. */
@NullMarked
package io.balsa.storage.state;

import org.jspecify.annotations.NullMarked;
